/** `--tls-san`, the further names in the certificates that a member issues for itself. */
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { canonicalAddress } from '../../base/stdx/index.ts';
import { ConfigError } from './config-error.ts';

/** The last label has a letter, so that a mistyped IP address is no name. */
const NAME = /^(\*\.)?([\w-]{1,63}\.)*(?=[\w-]*[a-z])[\w-]{1,63}$/;

/** Returns each name once, in the form that a URL has. Throws {@link ConfigError}. */
export function parseTlsSan(texts: readonly string[]): string[] {
  const names = texts.map((text) => {
    const host = text.trim().replace(/^\[(.*)\]$|\.$/, '$1');
    if (isIP(host) !== 0) return canonicalAddress(host.toLowerCase());
    const name = /[/?#\\]/.test(host) ? '' : domainToASCII(host);
    if (NAME.test(name)) return name;
    throw new ConfigError(
      `--tls-san must be a name or an IP address, without a scheme or a port, and not ${JSON.stringify(text)}`,
      1,
    );
  });
  return [...new Set(names)].sort();
}
