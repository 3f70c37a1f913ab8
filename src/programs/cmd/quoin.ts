/**
 * The entry point of `quoin`, the server program. It runs a member (`run-member.ts`, then `run-server.ts`) or a proxy
 * (`proxy/run-proxy.ts`), or sets a host up (`setup/run-setup.ts`). `quoin --version` loads none of them. This folder also has the entry points of the other programs,
 * and the server's help text, signal handling and heap sizing.
 */
import { printVersion } from './print-version.ts';

const PROXIES = ['gateway', 'grpc-proxy'];

const words = process.argv.slice(2);
if (words.length === 1 && words[0] === '--version') printVersion();
else if (PROXIES.includes(words[0] ?? ''))
  void import('./proxy/run-proxy.ts').then(({ runProxy }) => runProxy(words));
else if (['init', 'join', 'rotate'].includes(words[0] ?? ''))
  void import('./setup/run-setup.ts').then(({ runSetup }) => runSetup(words));
else void import('./run-member.ts').then(({ runMember }) => runMember());
