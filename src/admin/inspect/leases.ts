/** Reads leases through etcd's API, in which each one costs a request. */
import type { CallOptions } from '../../clients/client/index.ts';
import type { LeaseTimeToLiveResponse } from '../../rpc/wire/index.ts';
import type { InspectedRpcs } from './ports.ts';

const LEASES_AT_ONCE = 50;

export interface LeaseSelection {
  readonly limit: number;
  /** These come before all others. */
  readonly first?: ReadonlySet<bigint>;
  readonly except?: ReadonlySet<bigint>;
}

/**
 * Passes the first leases to `onLease` with their keys, and resolves with the number of all leases. They are taken in
 * the order of their IDs, because a server's own order changes with every renewal.
 */
export async function readLeases(
  rpc: InspectedRpcs,
  { limit, first, except }: LeaseSelection,
  options: CallOptions,
  onLease: (lease: LeaseTimeToLiveResponse) => void,
): Promise<number> {
  const all = BigInt64Array.from((await rpc.lease.leases({}, options)).leases, ({ id }) => id).sort();
  const others = all.filter((id) => !first?.has(id) && !except?.has(id)).subarray(0, limit);
  const ids = [...all.filter((id) => first?.has(id)), ...others].slice(0, limit);
  let ended = 0;
  for (let at = 0; at < ids.length; at += LEASES_AT_ONCE) {
    const asked = ids
      .slice(at, at + LEASES_AT_ONCE)
      .map((id) => rpc.lease.timeToLive({ id, keys: true }, options));
    for (const lease of await Promise.all(asked)) {
      if (lease.grantedTtl === 0) ended++;
      else onLease(lease);
    }
  }
  return all.length - ended;
}
