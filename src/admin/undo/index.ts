/**
 * Reads the history of keys and undoes changes to them, over the client API of any etcd cluster. Start with `plan.ts`,
 * which compares the keys with an earlier state (`past.ts`) and plans the transactions that `apply.ts` runs.
 * `history.ts` lists the changes. To undo:
 *
 *     const plan = await planUndo(rpc, range, storedPast(rpc, revision), { goneLeases: 'skip' });
 *     // Show plan.changes, plan.skipped and plan.transactions.length, and ask.
 *     const result = await applyUndo(rpc, plan);
 *
 * `planRevert` undoes only the given revisions. Its preview must also show `plan.changedSince`. Every preview must
 * show what `findLeftOut` finds.
 */
export { type ApplyOptions, applyUndo, type UndoResult } from './apply.ts';
export { type HistoryClient, type KeyChange, type StoredHistory, storedHistory } from './history.ts';
export { findLeftOut, type LeftOut, type Revisions, revisionsText, spansOf, spanText } from './left-out.ts';
export { CHECK_TIMEOUT_MS } from './limits.ts';
export { isCompacted, type KeyRange, type Past, storedPast, type UndoClient } from './past.ts';
export {
  dropsLease,
  type GoneLeases,
  plannedBytesOf,
  planUndo,
  type UndoChange,
  UndoError,
  type UndoOptions,
  type UndoPlan,
} from './plan.ts';
export { type Mistake, planRevert, planRevertOf, type RevertPlan } from './revert.ts';
export { approximateTime, isStored } from './stored-revision.ts';
