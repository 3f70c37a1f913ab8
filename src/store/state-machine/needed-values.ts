/**
 * Starts to load the stored values that operations on single keys will read. A change cannot be interrupted halfway, so it begins
 * only when they are cached. Intervals load their records as they go.
 */
import type { Loading } from '../../base/stdx/index.ts';
import { type Compare, CompareTarget, type RequestOp } from '../../rpc/wire/index.ts';
import { Loads, type Store } from '../mvcc/index.ts';

export function loadKey(
  store: Store,
  buf: Uint8Array,
  keyStart: number,
  keyEnd: number,
  revision = 0,
): Loading {
  const loads = new Loads();
  store.load(loads, buf, keyStart, keyEnd, revision);
  return loads.loading;
}

/** `revision` is that of the transaction's view. */
export function loadCompared(
  store: Store,
  compares: readonly Compare[],
  revision: number,
  loads = new Loads(),
): Loading {
  for (const { target, key, rangeEnd } of compares) {
    // The index has the numbers of the newest record only.
    const isRead = target === CompareTarget.VALUE || (revision > 0 && revision < store.revision);
    if (isRead && rangeEnd.length === 0) store.load(loads, key, 0, key.length, revision);
  }
  return loads.loading;
}

/** Only the member that responds reads ranges and previous values. */
export function loadOperands(
  store: Store,
  ops: readonly RequestOp[],
  revision: number,
  responds: boolean,
  loads = new Loads(),
): Loading {
  for (const { requestRange: range, requestPut: put, requestDeleteRange: deletion } of ops) {
    if (put !== undefined) {
      if (put.ignoreValue || (responds && put.prevKv)) store.load(loads, put.key, 0, put.key.length);
    } else if (responds && deletion?.prevKv === true && deletion.rangeEnd.length === 0) {
      store.load(loads, deletion.key, 0, deletion.key.length);
    } else if (responds && range?.rangeEnd.length === 0) {
      const at = range.revision > 0 ? range.revision : revision;
      const isRead = !(range.keysOnly || range.countOnly) || (at > 0 && at < store.revision);
      if (isRead) store.load(loads, range.key, 0, range.key.length, at);
    }
  }
  return loads.loading;
}
