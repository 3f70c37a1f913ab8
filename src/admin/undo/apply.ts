/** Carries out a plan. Each key is written only if it has not changed since the plan was made. */
import { decodeLossless } from '../../base/stdx/index.ts';
import { sendInParts } from '../key-file/index.ts';
import { commitWrites, type Write } from '../transfer/index.ts';
import { UNEXPLAINED_FAILURES_MAX } from './limits.ts';
import type { UndoClient } from './past.ts';
import { type GoneLeases, isMade, type UndoChange, type UndoPlan } from './plan.ts';

export interface ApplyOptions {
  /** Leaves out the keys that were written since the plan was made, instead of stopping at them. */
  readonly skipChanged?: boolean;
  /** For leases that have ended since the plan was made. Without it, such a lease is a failure. */
  readonly goneLeases?: GoneLeases;
  /** Receives the number of changes made so far. */
  readonly onProgress?: (applied: number) => void;
}

interface Progress {
  /** The number of changes that were made, or that someone else had made already. */
  applied: number;
  /** The number of deletions among them. */
  deleted: number;
  /** The cluster's revision after the last of them. */
  revision: number;
  /** The revision of each transaction. Other clients may have written between them. */
  readonly revisions: number[];
  /** The keys that `skipChanged` left out. */
  readonly changed: Uint8Array[];
  /** The keys that were skipped or detached because their lease has ended since the plan was made. */
  readonly leaseless: Uint8Array[];
}

/** After a conflict or a failure the earlier transactions stay in effect. A new plan covers the rest. */
export type UndoResult = Readonly<Progress> &
  (
    | { readonly outcome: 'done' }
    /** `keys` were written by someone else since the plan was made. */
    | { readonly outcome: 'conflict'; readonly keys: readonly Uint8Array[] }
    /** A call failed. Its error says whether that transaction may have been applied. */
    | { readonly outcome: 'failed'; readonly error: unknown }
  );

export async function applyUndo(
  client: UndoClient,
  plan: UndoPlan,
  options: ApplyOptions = {},
): Promise<UndoResult> {
  const progress: Progress = {
    applied: 0,
    deleted: 0,
    revision: plan.currentRevision,
    revisions: [],
    changed: [],
    leaseless: [],
  };
  try {
    for (const changes of plan.transactions) {
      const keys = await sendInParts(
        changes,
        ({ key }) => decodeLossless(key),
        (part) => commit(client, part, options, progress),
      );
      if (keys !== undefined) return { outcome: 'conflict', ...progress, keys };
      options.onProgress?.(progress.applied);
    }
  } catch (error) {
    return { outcome: 'failed', ...progress, error };
  }
  return { outcome: 'done', ...progress };
}

/** Repeats one transaction without the changes that may be left out. Resolves with the keys that stop it, if any do. */
async function commit(
  client: UndoClient,
  planned: readonly UndoChange[],
  { skipChanged, goneLeases }: ApplyOptions,
  progress: Progress,
): Promise<Uint8Array[] | undefined> {
  let changes = planned;
  for (let unexplained = 0; changes.length > 0;) {
    const result = await commitWrites(client, changes.map(writeOf));
    if (result.outcome === 'done') {
      countMade(changes, progress);
      progress.revision = result.revision;
      progress.revisions.push(progress.revision);
      return undefined;
    }
    if (result.outcome === 'lease-ended') {
      if (!goneLeases) throw result.error;
      for (const at of result.ended) progress.leaseless.push(changes[at]!.key);
      changes = changes.flatMap((change, at) =>
        !result.ended.has(at) ? [change] : goneLeases === 'skip' ? [] : [{ ...change, isLeaseGone: true }],
      );
      continue;
    }
    const states = await Promise.all(changes.map((change) => stateOf(client, change)));
    const inState = (state: State): UndoChange[] => changes.filter((_, at) => states[at] === state);
    const changed = inState('changed').map(({ key }) => key);
    if (changed.length > 0 && !skipChanged) return changed;
    const rest = inState('unchanged');
    // A key that was created and deleted again fails its guard and then looks unchanged.
    unexplained = rest.length === changes.length ? unexplained + 1 : 0;
    if (unexplained === UNEXPLAINED_FAILURES_MAX) return [];
    progress.changed.push(...changed);
    countMade(inState('made'), progress);
    changes = rest;
  }
  return undefined;
}

function countMade(changes: readonly UndoChange[], progress: Progress): void {
  progress.applied += changes.length;
  progress.deleted += changes.filter(({ kind }) => kind === 'delete').length;
}

function writeOf({ key, current, past, isLeaseGone }: UndoChange): Write {
  const leaseless = current === undefined ? 0n : 'current';
  const lease = isLeaseGone ? leaseless : (past?.lease ?? 0n);
  return { key, modRevision: current?.modRevision ?? 0, value: past?.value, lease };
}

type State = 'unchanged' | 'made' | 'changed';

/** A change can have been made by the last transaction of an interrupted run, or by the key's owner. */
async function stateOf(client: UndoClient, change: UndoChange): Promise<State> {
  const { key, current } = change;
  if ((await client.kv.range({ key, keysOnly: true })).kvs[0]?.modRevision === current?.modRevision)
    return 'unchanged';
  return isMade(change, (await client.kv.range({ key })).kvs[0]) ? 'made' : 'changed';
}
