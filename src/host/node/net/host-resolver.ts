/** Host names to addresses, and back, by the system's resolver. */
import { lookup, lookupService, Resolver } from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';
import { canonicalAddress } from '../../../base/stdx/index.ts';
import { threadPool } from '../thread-pool.ts';
import { SharedLookups } from './shared-lookups.ts';

const REVERSE_TIMEOUT_MS = 1000;

/** The resolver and its threads belong to the process, so its members share this. */
const lookups = new SharedLookups(threadPool);

/** All addresses of a host, as the system prefers them. Rejects if there are none. */
export function addressesOf(host: string): Promise<readonly string[]> {
  return isIP(host) === 0 ? lookups.get(host, () => findAddresses(host)) : findAddresses(host);
}

/** {@link addressesOf} as the option `lookup` of Node.js's sockets. */
export const lookUpForSocket: LookupFunction = (host, { all }, done) => {
  addressesOf(host).then(
    (addresses) => {
      const found = addresses.map((address) => ({ address, family: isIP(address) }));
      if (all === true) done(null, found);
      else done(null, found[0]!.address, found[0]!.family);
    },
    (error) => done(error, []),
  );
};

async function findAddresses(host: string): Promise<readonly string[]> {
  const find = async (name: string): Promise<string[]> =>
    (await lookup(name, { all: true })).map(({ address }) => canonicalAddress(address));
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
export function namesOf(address: string): Promise<readonly string[]> {
  return lookups.get(`names of ${address}`, () => findNames(address)).catch(() => []);
}

async function findNames(address: string): Promise<readonly string[]> {
  const resolver = new Resolver({ timeout: REVERSE_TIMEOUT_MS, tries: 2 });
  const names: string[] = await resolver.reverse(address).catch(() => []);
  // If a hosts file lists several names, the reverse lookup above omits the first.
  const first = await lookupService(address, 0).catch((error) => {
    if (names.length === 0) throw error;
    return undefined;
  });
  if (first !== undefined && isIP(first.hostname) === 0) names.unshift(first.hostname);
  return names.map((name) => name.replace(/\.$/, ''));
}
