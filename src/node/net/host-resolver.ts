/** Host names to addresses, and back, by the system's resolver. */
import { lookup, lookupService, Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';

const REVERSE_TIMEOUT_MS = 1000;

/** All addresses of a host, as the system prefers them. Rejects if there are none. */
export async function addressesOf(host: string): Promise<readonly string[]> {
  const find = async (name: string): Promise<string[]> =>
    (await lookup(name, { all: true })).map(({ address }) => address);
  try {
    return await find(host);
  } catch (error) {
    // A hosts file lists names without the trailing dot.
    if (!host.endsWith('.')) throw error;
    return await find(host.slice(0, -1));
  }
}

/**
 * Resolves a host to a single address as Go does: the first IPv4 address, or else the first address. Most
 * hosts files list both for `localhost`, in either order. Rejects if there is none.
 */
export async function resolveHost(host: string): Promise<string> {
  const found = await addressesOf(host);
  return found.find((address) => isIP(address) === 4) ?? found[0]!;
}

/** All names of an address, without a dot at their end; none if it has none, or the resolver fails. */
export async function namesOf(address: string): Promise<readonly string[]> {
  const resolver = new Resolver({ timeout: REVERSE_TIMEOUT_MS, tries: 2 });
  const names: string[] = await resolver.reverse(address).catch(() => []);
  // If a hosts file lists several names, the reverse lookup above omits the first.
  const first = await lookupService(address, 0).catch(() => undefined);
  if (first !== undefined && isIP(first.hostname) === 0) names.unshift(first.hostname);
  return names.map((name) => name.replace(/\.$/, ''));
}
