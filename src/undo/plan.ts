/** Compares a range with its past, and plans the guarded transactions that bring the past back. It writes nothing. */
import { compareBytes, equalBytes } from '../stdx/index.js';
import type { KeyValue } from '../wire/index.js';
import {
  CHANGE_OVERHEAD_BYTES,
  OPERATION_OVERHEAD_BYTES,
  PLAN_BYTES_DEFAULT,
  TXN_BYTES_MAX,
  TXN_OPERATIONS_DEFAULT,
} from './limits.js';
import { type KeyRange, type Past, storedPast, type UndoClient } from './past.js';

/** The undo cannot be planned. `message` is for the user. */
export class UndoError extends Error {
  override readonly name = 'UndoError';
}

/**
 * What to do with a key whose lease has ended. `skip` leaves the key as it is now, because a lock or a registration
 * without a lease would never expire. `detach` restores it without a lease.
 */
export type GoneLeases = 'skip' | 'detach';

export interface UndoOptions {
  readonly goneLeases: GoneLeases;
  /** The cluster's `--max-txn-ops`. */
  readonly operationsMax?: number;
  /** The most memory that the plan may take. */
  readonly bytesMax?: number;
}

export interface UndoChange {
  readonly kind: 'create' | 'change' | 'delete';
  readonly key: Uint8Array;
  /** Undefined if the key does not exist now. */
  readonly current: KeyValue | undefined;
  /** Undefined if the key did not exist then. */
  readonly past: KeyValue | undefined;
  readonly isLeaseGone: boolean;
}

export interface UndoPlan {
  readonly pastRevision: number;
  /** The revision at which the current keys were read. Going back to it undoes the undo. */
  readonly currentRevision: number;
  /** In key order. */
  readonly changes: readonly UndoChange[];
  /** The changes that are left out because their lease has ended. */
  readonly skipped: readonly UndoChange[];
  /** The changes, by transaction. With more than one, clients can see the undo half done. */
  readonly transactions: readonly (readonly UndoChange[])[];
}

/** Rejects with {@link UndoError}, or with the error of a call. */
export async function planUndo(
  client: UndoClient,
  range: KeyRange,
  past: Past,
  options: UndoOptions,
): Promise<UndoPlan> {
  const currentRevision = (await client.kv.range({ ...range, countOnly: true })).header!.revision;
  if (past.revision > currentRevision) {
    throw new UndoError(`revision ${past.revision} is in the future: the cluster is at ${currentRevision}`);
  }
  const isAlive = leaseChecker(client);
  const changes: UndoChange[] = [];
  const skipped: UndoChange[] = [];
  let bytes = 0;
  for await (const [then, now] of pairs(past.keys(range), storedPast(client, currentRevision).keys(range))) {
    checkDescent(then, now, past.revision);
    if (then !== undefined && now !== undefined && isSame(now, then.value, then.lease)) continue;
    const isLeaseGone = then !== undefined && then.lease !== 0n && !(await isAlive(then.lease));
    if (isLeaseGone && now !== undefined && isSame(now, then.value, 0n)) continue;
    const kind = then === undefined ? 'delete' : now === undefined ? 'create' : 'change';
    const change: UndoChange = { kind, key: (then ?? now)!.key, current: now, past: then, isLeaseGone };
    (isLeaseGone && options.goneLeases === 'skip' ? skipped : changes).push(change);
    bytes += CHANGE_OVERHEAD_BYTES + requestBytesOf(change) + (now?.value.length ?? 0);
    if (bytes > (options.bytesMax ?? PLAN_BYTES_DEFAULT)) {
      throw new UndoError('too many keys have changed for one undo: undo longer prefixes one by one');
    }
  }
  const transactions = transactionsOf(changes, options.operationsMax ?? TXN_OPERATIONS_DEFAULT);
  return { pastRevision: past.revision, currentRevision, changes, skipped, transactions };
}

function isSame(kv: KeyValue, value: Uint8Array, lease: bigint): boolean {
  return kv.lease === lease && equalBytes(kv.value, value);
}

/** A key that is older than the past revision must be in that past, or else the past is another cluster's. */
function checkDescent(then: KeyValue | undefined, now: KeyValue | undefined, revision: number): void {
  if (now === undefined || now.createRevision > revision) return;
  const isSameKey = then?.createRevision === now.createRevision;
  if (isSameKey && (now.modRevision > revision || isSame(now, then.value, then.lease))) return;
  throw new UndoError(`the keys of revision ${revision} do not belong to this cluster's history`);
}

function leaseChecker(client: UndoClient): (id: bigint) => Promise<boolean> {
  const known = new Map<bigint, boolean>();
  return async (id) => {
    if (!known.has(id)) known.set(id, (await client.lease.timeToLive({ id })).ttl >= 0);
    return known.get(id)!;
  };
}

/** Merges two sequences in key order. */
async function* pairs(
  left: AsyncIterable<KeyValue>,
  right: AsyncIterable<KeyValue>,
): AsyncGenerator<readonly [KeyValue | undefined, KeyValue | undefined]> {
  const lefts = left[Symbol.asyncIterator]();
  const rights = right[Symbol.asyncIterator]();
  let a: KeyValue | undefined = (await lefts.next()).value;
  let b: KeyValue | undefined = (await rights.next()).value;
  while (a !== undefined || b !== undefined) {
    const order = a === undefined ? 1 : b === undefined ? -1 : compareBytes(a.key, b.key);
    yield [order <= 0 ? a : undefined, order >= 0 ? b : undefined];
    if (order <= 0) a = (await lefts.next()).value;
    if (order >= 0) b = (await rights.next()).value;
  }
}

function requestBytesOf({ key, past }: UndoChange): number {
  return OPERATION_OVERHEAD_BYTES + 2 * key.length + (past?.value.length ?? 0);
}

function transactionsOf(changes: readonly UndoChange[], operationsMax: number): UndoChange[][] {
  const transactions: UndoChange[][] = [];
  let bytes = 0;
  for (const change of changes) {
    const last = transactions.at(-1);
    bytes += requestBytesOf(change);
    if (last !== undefined && last.length < operationsMax && bytes <= TXN_BYTES_MAX) {
      last.push(change);
    } else {
      transactions.push([change]);
      bytes = requestBytesOf(change);
    }
  }
  return transactions;
}
