/**
 * Compares a range with an earlier state of it, and plans the guarded transactions that restore that state. It writes
 * nothing.
 */
import { copyOf, equalBytes } from '../../base/stdx/index.ts';
import type { KeyValue } from '../../rpc/wire/index.ts';
import { BATCH_ITEMS_DEFAULT, batchesOf } from '../key-file/index.ts';
import { leaseChecker } from '../transfer/index.ts';
import { CHANGE_OVERHEAD_BYTES, PAGE_KEYS, PLAN_BYTES_DEFAULT, PLAN_TRIES } from './limits.ts';
import { isCompacted, type KeyRange, type Past, sideBySide, storedPast, type UndoClient } from './past.ts';

/** The undo cannot be planned. `message` is for the user. */
export class UndoError extends Error {
  override readonly name = 'UndoError';
  readonly reason: 'FUTURE_REVISION' | 'TOO_MANY_CHANGES' | undefined;

  constructor(message: string, reason?: UndoError['reason']) {
    super(message);
    this.reason = reason;
  }
}

/**
 * What to do with a key whose lease has ended. `skip` leaves the key as it is now, because a lock or a registration
 * without a lease would never expire. `detach` restores it without that lease. As in an import, a key that has
 * another lease by now keeps it.
 */
export type GoneLeases = 'skip' | 'detach';

export interface UndoOptions {
  readonly goneLeases: GoneLeases;
  /** Plans nothing but the creation of keys that were deleted. */
  readonly onlyDeleted?: boolean;
  /** The cluster's `--max-txn-ops`. */
  readonly operationsMax?: number;
  /** The most memory that the plan may take. */
  readonly bytesMax?: number;
  /** Is told now and then how many keys the plan has compared. */
  readonly onCompared?: (keys: number) => void;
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
  /** The changes that are left out because someone wrote the key after the mistake. The user must hear of them. */
  readonly changedSince: readonly UndoChange[];
  /** The changes, by transaction. With more than one, clients can see the undo half done. */
  readonly transactions: readonly (readonly UndoChange[])[];
}

/** Plans to restore the whole range to its earlier state. Rejects with {@link UndoError}, or with the error of a call. */
export function planUndo(
  client: UndoClient,
  range: KeyRange,
  past: Past,
  options: UndoOptions,
): Promise<UndoPlan> {
  return planBetween(client, range, past, undefined, options);
}

/** The changes to undo are all those between `past` and `after`, or between `past` and the present. */
export async function planBetween(
  client: UndoClient,
  range: KeyRange,
  past: Past,
  after: Past | undefined,
  options: UndoOptions,
): Promise<UndoPlan> {
  for (let tries = 1; ; tries++) {
    try {
      return await planOnce(client, range, past, after, options);
    } catch (error) {
      // A compaction can overtake the present while it is read. A newer present then does as well.
      if (!isCompacted(error) || tries === PLAN_TRIES) throw error;
    }
  }
}

/** Resolves with the cluster's revision. Rejects with {@link UndoError} if that is below `revision`. */
export async function revisionFrom(client: UndoClient, range: KeyRange, revision: number): Promise<number> {
  const current = (await client.kv.range({ ...range, countOnly: true })).header!.revision;
  if (revision > current)
    throw new UndoError(
      `revision ${revision} is in the future: the cluster is at ${current}`,
      'FUTURE_REVISION',
    );
  return current;
}

async function planOnce(
  client: UndoClient,
  range: KeyRange,
  past: Past,
  after: Past | undefined,
  options: UndoOptions,
): Promise<UndoPlan> {
  const currentRevision = await revisionFrom(client, range, (after ?? past).revision);
  const states = [past, storedPast(client, currentRevision), ...(after === undefined ? [] : [after])];
  const isAlive = leaseChecker(client);
  const changes: UndoChange[] = [];
  const skipped: UndoChange[] = [];
  const changedSince: UndoChange[] = [];
  let [bytes, compared] = [0, 0];
  for await (const [then, now, later] of sideBySide(states.map((state) => state.keys(range)))) {
    if (++compared % PAGE_KEYS === 0) options.onCompared?.(compared);
    checkDescent(then, now, past.revision);
    if (after !== undefined) checkDescent(later, now, after.revision);
    const mistaken = after === undefined ? now : later;
    if (isEqual(then, mistaken) || isEqual(then, now)) continue;
    if (options.onlyDeleted && (then === undefined || then.createRevision === mistaken?.createRevision))
      continue;
    const isLeaseGone = then !== undefined && then.lease !== 0n && !(await isAlive(then.lease));
    const change = changeOf(then, now, isLeaseGone);
    if (isMade(change, now)) continue;
    const isChanged =
      now?.modRevision !== mistaken?.modRevision || (options.onlyDeleted && now !== undefined);
    (isLeaseGone && options.goneLeases === 'skip' ? skipped : isChanged ? changedSince : changes).push(
      change,
    );
    bytes += plannedBytesOf(change.key, (then?.value.length ?? 0) + (now?.value.length ?? 0));
    if (bytes > (options.bytesMax ?? PLAN_BYTES_DEFAULT)) {
      throw new UndoError(
        'too many keys have changed for one undo: undo longer prefixes one by one',
        'TOO_MANY_CHANGES',
      );
    }
  }
  const transactions = transactionsOf(changes, options);
  return { pastRevision: past.revision, currentRevision, changes, skipped, changedSince, transactions };
}

/** Keys and values are views of their whole page, which a plan would keep in memory if it did not copy them. */
function changeOf(then: KeyValue | undefined, now: KeyValue | undefined, isLeaseGone: boolean): UndoChange {
  const kind = then === undefined ? 'delete' : now === undefined ? 'create' : 'change';
  const key = copyOf((then ?? now)!.key);
  const copy = (kv: KeyValue | undefined) => kv && { ...kv, key, value: copyOf(kv.value) };
  return { kind, key, current: copy(now), past: copy(then), isLeaseGone };
}

/** True if a key that is `kv` is already as the change would leave it. */
export function isMade({ past, isLeaseGone }: UndoChange, kv: KeyValue | undefined): boolean {
  return isEqual(isLeaseGone ? { ...past!, lease: kv?.lease ?? 0n } : past, kv);
}

/** True if the key has a lease now, and had none then. The user must hear that it will no longer expire. */
export function dropsLease({ current, past }: UndoChange): boolean {
  return past?.lease === 0n && current !== undefined && current.lease !== 0n;
}

/** Compares what a client can write, so revisions do not count. */
function isEqual(a: KeyValue | undefined, b: KeyValue | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.lease === b.lease && equalBytes(a.value, b.value);
}

/**
 * A key that was created before the target revision must exist in the earlier state. Otherwise that state belongs to
 * another cluster.
 */
function checkDescent(then: KeyValue | undefined, now: KeyValue | undefined, revision: number): void {
  if (now === undefined || now.createRevision > revision) return;
  const isSameKey = then?.createRevision === now.createRevision;
  if (isSameKey && (now.modRevision > revision || isEqual(now, then))) return;
  throw new UndoError(`the keys of revision ${revision} do not belong to this cluster's history`);
}

/** The memory that a plan takes for a key whose old and current values have `valueBytes` together. */
export function plannedBytesOf(key: Uint8Array, valueBytes: number): number {
  return CHANGE_OVERHEAD_BYTES + 2 * key.length + valueBytes;
}

export function transactionsOf(changes: readonly UndoChange[], options: UndoOptions): UndoChange[][] {
  const { operationsMax = BATCH_ITEMS_DEFAULT } = options;
  return batchesOf(changes, operationsMax, ({ key, past }) => 2 * key.length + (past?.value.length ?? 0));
}
