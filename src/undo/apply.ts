/** Carries out a plan. Each key is written only if it has not changed since the plan was made. */
import type { Draft } from '../client/index.js';
import { type Compare, CompareResult, CompareTarget, type RequestOp } from '../wire/index.js';
import type { UndoClient } from './past.js';
import type { UndoChange, UndoPlan } from './plan.js';

interface Progress {
  /** The number of changes that were made, from the start of the plan. */
  readonly applied: number;
  /** The cluster's revision after the last of them. */
  readonly revision: number;
}

/** After a conflict or a failure the earlier transactions stay in effect. A new plan covers the rest. */
export type UndoResult = Progress &
  (
    | { readonly outcome: 'done' }
    /** `keys` were written by someone else since the plan was made. */
    | { readonly outcome: 'conflict'; readonly keys: readonly Uint8Array[] }
    /** A call failed. Its error says whether that transaction may have been applied. */
    | { readonly outcome: 'failed'; readonly error: unknown }
  );

/** `onProgress` receives the number of changes made so far. */
export async function applyUndo(
  client: UndoClient,
  plan: UndoPlan,
  onProgress: (applied: number) => void = () => {},
): Promise<UndoResult> {
  let applied = 0;
  let revision = plan.currentRevision;
  try {
    for (const changes of plan.transactions) {
      const response = await client.kv.txn({ compare: changes.map(guardOf), success: changes.map(writeOf) });
      if (!response.succeeded) {
        return { outcome: 'conflict', applied, revision, keys: await changedAmong(client, changes) };
      }
      applied += changes.length;
      revision = response.header!.revision;
      onProgress(applied);
    }
  } catch (error) {
    return { outcome: 'failed', applied, revision, error };
  }
  return { outcome: 'done', applied, revision };
}

function guardOf({ key, current }: UndoChange): Draft<Compare> {
  const modRevision = current?.modRevision ?? 0;
  return { key, target: CompareTarget.MOD, result: CompareResult.EQUAL, modRevision };
}

function writeOf({ key, past, isLeaseGone }: UndoChange): Draft<RequestOp> {
  if (past === undefined) return { requestDeleteRange: { key } };
  return { requestPut: { key, value: past.value, lease: isLeaseGone ? 0n : past.lease } };
}

async function changedAmong(client: UndoClient, changes: readonly UndoChange[]): Promise<Uint8Array[]> {
  const keys: Uint8Array[] = [];
  for (const { key, current } of changes) {
    const { kvs } = await client.kv.range({ key, keysOnly: true });
    if (kvs[0]?.modRevision !== current?.modRevision) keys.push(key);
  }
  return keys;
}
