/** Bounded lists of a member's watchers and clients, and of the leases. */

import { decodeLatin1, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import type {
  ClientLoad,
  LeaseSummary,
  LeasesResponse,
  WatchedRange,
  WatchesResponse,
} from '../../../rpc/wire/index.ts';
import type { WatchableStore } from '../../../store/mvcc/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import type { Shares } from '../fairness/shares.ts';
import { LISTED_MAX } from './limits.ts';
import type { Page, Sliced } from './scan.ts';

const ITEMS_PER_STEP = 64;

/** Inserts an item into a sorted list of at most `limit` items. */
function keepFirst<T>(list: T[], item: T, limit: number, compare: (a: T, b: T) => number): void {
  const at = list.findLastIndex((other) => compare(other, item) <= 0) + 1;
  if (at === limit) return;
  list.splice(at, 0, item);
  list.length = Math.min(list.length, limit);
}

export function* listWatches(watchable: WatchableStore, limit: number): Sliced<Page<WatchesResponse>> {
  const byRange = new Map<string, WatchedRange>();
  let watchers = 0;
  // The set changes between slices. The bound ends the walk even if watchers keep arriving.
  const bound = watchable.watcherCount;
  for (const watcher of watchable.watchers()) {
    const { key, rangeEnd } = watcher.spec;
    const name = `${key.length} ${decodeLatin1(key)}${decodeLatin1(rangeEnd)}`;
    const known = byRange.get(name);
    const own = { behind: watchable.lagOf(watcher), address: watcher.sink.reader.remoteAddress ?? '' };
    const { behind, address } = known !== undefined && known.behind >= own.behind ? known : own;
    byRange.set(name, { key, rangeEnd, watchers: (known?.watchers ?? 0) + 1, behind, address });
    if (++watchers === bound) break;
    if (watchers % ITEMS_PER_STEP === 0) yield;
  }
  const ranges: WatchedRange[] = [];
  let seen = 0;
  for (const range of byRange.values()) {
    keepFirst(
      ranges,
      range,
      limit > 0 ? limit : LISTED_MAX,
      (a, b) => b.behind - a.behind || b.watchers - a.watchers,
    );
    if (++seen % ITEMS_PER_STEP === 0) yield;
  }
  return { ranges, watchers, rangeCount: byRange.size };
}

export function* listLeases({ lessor, store }: StateMachine): Sliced<Page<LeasesResponse>> {
  const largest: Omit<LeaseSummary, 'key'>[] = [];
  const total = lessor.count;
  let seen = 0;
  for (const { id, ttl, items } of lessor.all()) {
    keepFirst(largest, { id, grantedTtl: ttl, keys: items.size }, LISTED_MAX, (a, b) => b.keys - a.keys);
    if (++seen === total) break;
    if (seen % ITEMS_PER_STEP === 0) yield;
  }
  // A large change in progress may have deleted keys that its leases still list.
  while (store.isSuspended) yield;
  const leases = largest.map((lease) => {
    const [item] = lessor.get(lease.id)?.items ?? [];
    return { ...lease, key: item === undefined ? EMPTY_BYTES : store.copyKey(item) };
  });
  return { leases, total };
}

export function listClients({ listed }: Shares): ClientLoad[] {
  return listed.map(({ address, user, requests, cost, delayed, refused }) => ({
    address,
    user,
    requests,
    costMicroseconds: Math.round(cost),
    delayed,
    refused,
  }));
}
