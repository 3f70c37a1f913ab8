/**
 * Compares two lists of peer URLs, first in canonical form and then with their hosts resolved to addresses. Like etcd, it retries
 * for a while when a host name does not resolve yet (a pod that is not registered).
 */
import type { Clock } from '../../../base/platform/index.ts';
import { canonicalUrl } from '../../../base/stdx/index.ts';

/** Resolves a host to its address, or rejects. */
export type HostResolver = (host: string) => Promise<string>;

const RETRY_MS = 1000;

const HOST = /^(https?:\/\/)(\[[^\]]*\]|[^:/]*)(:\d+)$/;
const ADDRESS = /^(?:\d{1,3}\.){3}\d{1,3}$|^\[/;

/** A host resolver and its deadline. Without one, URLs are compared as text only. */
export interface HostLookup {
  readonly resolve: HostResolver;
  readonly clock: Clock;
  readonly deadline: number;
}

/** Returns undefined if the lists are equivalent, and otherwise etcd's description of the difference. */
export async function differenceOfUrls(
  left: readonly string[],
  right: readonly string[],
  hosts: HostLookup | undefined,
): Promise<string | undefined> {
  if (left.length !== right.length) return `len(${quoted(left)}) != len(${quoted(right)})`;
  const [a, b] = [left.map(canonicalUrl).sort(), right.map(canonicalUrl).sort()];
  if (a.every((url, i) => url === b[i])) return undefined;
  const addressOf = (url: string): Promise<string> => withAddress(url, hosts);
  const resolvedA = (await Promise.all(a.map(addressOf))).sort();
  const resolvedB = (await Promise.all(b.map(addressOf))).sort();
  const at = resolvedA.findIndex((url, i) => url !== resolvedB[i]);
  return at < 0 ? undefined : `resolved urls: "${resolvedA[at]}" != "${resolvedB[at]}"`;
}

function quoted(urls: readonly string[]): string {
  return `[${urls.map((url) => `"${url}"`).join(' ')}]`;
}

/** Replaces the URL's host with its address, if it resolves. `localhost` is left alone, as in etcd. */
async function withAddress(url: string, hosts: HostLookup | undefined): Promise<string> {
  const match = HOST.exec(url);
  if (match === null || hosts === undefined) return url;
  const { resolve, clock, deadline } = hosts;
  const [, scheme, host, port] = match as unknown as [string, string, string, string];
  if (host === 'localhost' || ADDRESS.test(host)) return url;
  for (;;) {
    const address = await resolve(host).catch(() => undefined);
    if (address !== undefined) return `${scheme}${address.includes(':') ? `[${address}]` : address}${port}`;
    if (clock.now() + RETRY_MS > deadline) return url;
    await new Promise<void>((wake) => void clock.setTimer(RETRY_MS, wake));
  }
}
