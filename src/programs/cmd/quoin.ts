/** The server program: a member or a proxy. A probe for the version loads neither. */
import { printVersion } from './print-version.js';

const PROXIES = ['gateway', 'grpc-proxy'];

const words = process.argv.slice(2);
if (words.length === 1 && words[0] === '--version') printVersion();
else if (PROXIES.includes(words[0] ?? ''))
  void import('./proxy/run-proxy.js').then(({ runProxy }) => runProxy(words));
else void import('./run-member.js').then(({ runMember }) => runMember());
