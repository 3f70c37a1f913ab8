/** The console's flags. */
import { hasCertificate, type TlsSettings } from '../node/tls/settings.ts';
import { ConfigError } from './config-error.ts';
import type { ResolvedFlags } from './resolved-flags.ts';
import { checkBindable, isSecure, type MemberUrl, parseMemberUrls } from './urls.ts';

export interface ConsoleConfig {
  /** Empty if the console is off. */
  readonly urls: readonly MemberUrl[];
  readonly mayWrite: boolean;
  readonly masks: readonly string[];
  readonly hosts: readonly string[];
}

export function isLoopbackUrl({ host }: MemberUrl): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host);
}

/** Throws {@link ConfigError}. */
export function readConsole(flags: ResolvedFlags, clientTls: TlsSettings): ConsoleConfig {
  const list = (name: string): string[] =>
    (flags.value(name) as readonly string[]).filter((item) => item !== '');
  const urls = parseMemberUrls(list('listen-console-urls'));
  checkBindable(urls);
  for (const url of urls) {
    const problem = problemOf(url, clientTls);
    if (problem !== undefined) throw new ConfigError(`--listen-console-urls ${url.text}: ${problem}`, 1);
  }
  const hosts = list('console-hosts').map((host) => host.toLowerCase());
  return { urls, mayWrite: flags.value('console-write') as boolean, masks: list('console-mask'), hosts };
}

function problemOf(url: MemberUrl, clientTls: TlsSettings): string | undefined {
  if (url.path !== '') return 'a browser cannot open a Unix socket';
  if (isSecure(url)) return hasCertificate(clientTls) ? undefined : 'https needs --cert-file and --key-file';
  return isLoopbackUrl(url)
    ? undefined
    : 'the console needs https on an address other than loopback. Use an https URL, or run "quoinctl console"';
}
