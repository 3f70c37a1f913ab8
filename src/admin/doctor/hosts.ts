/** The reach of an address by its host: this machine, a private network, or the internet. */
import { BlockList, isIP } from 'node:net';
import { canonicalUrl } from '../../base/stdx/index.ts';

const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8, 'ipv4');
LOOPBACK.addAddress('::1', 'ipv6');

/** Networks that the internet does not route (RFC 1918, 3927, 4193, 4291, 6598). */
const PRIVATE = new BlockList();
for (const [net, bits] of [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.168.0.0', 16],
] as const) {
  PRIVATE.addSubnet(net, bits, 'ipv4');
}
PRIVATE.addSubnet('fc00::', 7, 'ipv6');
PRIVATE.addSubnet('fe80::', 10, 'ipv6');
PRIVATE.addAddress('::', 'ipv6');

/** Returns '' for a Unix socket or an invalid URL. */
export function hostOf(url: string): string {
  return URL.canParse(url) ? canonicalUrl(new URL(url).hostname).replace(/^\[|\]$/g, '') : '';
}

export function isLoopback(url: string): boolean {
  const host = hostOf(url);
  return host === 'localhost' || isIn(LOOPBACK, host);
}

/** True for an address of the internet; false for a name, which may stand for any address. */
export function isPublic(url: string): boolean {
  const host = hostOf(url);
  return isIP(host) !== 0 && !isIn(LOOPBACK, host) && !isIn(PRIVATE, host);
}

function isIn(list: BlockList, host: string): boolean {
  const family = isIP(host);
  return family !== 0 && list.check(host, family === 4 ? 'ipv4' : 'ipv6');
}

/** The URL for a command line that is offered to the user, who may add credentials to it. */
export function preferredUrl(urls: readonly string[]): string | undefined {
  return urls.find((url) => url.startsWith('https:')) ?? urls[0];
}

/** The same text for the same address, however it is written. */
export function addressKey(endpoint: string): string {
  const withoutScheme = endpoint.replace(/^https?:\/\//, '').replace(/\/$/, '');
  return canonicalUrl(withoutScheme).toLowerCase();
}
