/** Plans to take back the revisions of one mistake, and nothing that happened after them. It writes nothing. */
import type { Clock, Timer } from '../../base/platform/index.ts';
import { compareBytes, decodeLatin1 } from '../../base/stdx/index.ts';
import { FilterType } from '../../rpc/wire/index.ts';
import type { HistoryClient } from './history.ts';
import { PROGRESS_REQUEST_MS, WATCH_SILENCE_MS } from './limits.ts';
import type { KeyRange, Past, UndoClient } from './past.ts';
import { planBetween, transactionsOf, type UndoChange, type UndoOptions, type UndoPlan } from './plan.ts';

/** The states just before the first revision of a mistake, and at its last one. */
export interface Mistake {
  readonly before: Past;
  readonly after: Past;
}

export interface RevertPlan extends UndoPlan {
  /** True if a key that the plan creates may have been created and deleted again since the mistake, unnoticed. */
  readonly mayMissDeletions: boolean;
}

/** Rejects with an UndoError, or with the error of a call. */
export function planRevert(
  client: UndoClient & HistoryClient,
  clock: Pick<Clock, 'setTimer'>,
  range: KeyRange,
  mistake: Mistake,
  options: UndoOptions,
): Promise<RevertPlan> {
  return planRevertOf(client, [range], mistake, options, async (onDeleted, currentRevision) => {
    let isComplete = true;
    for (let from = mistake.after.revision + 1; from <= currentRevision;) {
      const end = await watchDeletions(client, clock, range, [from, currentRevision], onDeleted);
      isComplete &&= end === 'complete';
      if (typeof end !== 'number' || end <= from) break;
      from = end;
    }
    return isComplete;
  });
}

/**
 * The same for several ranges, which do not overlap. `findDeleted` names the keys that were deleted after the mistake,
 * and resolves with false if it may have missed some.
 */
export async function planRevertOf(
  client: UndoClient,
  ranges: readonly KeyRange[],
  { before, after }: Mistake,
  options: UndoOptions,
  findDeleted: (onDeleted: (key: Uint8Array) => void, currentRevision: number) => Promise<boolean>,
): Promise<RevertPlan> {
  const plans: UndoPlan[] = [];
  for (const range of ranges.toSorted((a, b) => compareBytes(a.key, b.key)))
    plans.push(await planBetween(client, range, before, after, options));
  const planned = plans.flatMap(({ changes }) => changes);
  // A missing key has no revision, so only the history shows that someone has created and deleted it since.
  const missing = new Set(
    planned.filter(({ kind }) => kind === 'create').map(({ key }) => decodeLatin1(key)),
  );
  const onDeleted = (key: Uint8Array): void => void missing.delete(decodeLatin1(key));
  const { currentRevision } = plans.at(-1)!;
  const isComplete = missing.size === 0 || (await findDeleted(onDeleted, currentRevision));
  const isDeletedAgain = ({ kind, key }: UndoChange): boolean =>
    kind === 'create' && !missing.has(decodeLatin1(key));
  const changes = planned.filter((change) => !isDeletedAgain(change));
  return {
    ...{ pastRevision: before.revision, currentRevision, changes },
    skipped: plans.flatMap(({ skipped }) => skipped),
    changedSince: plans.flatMap(({ changedSince }) => changedSince).concat(planned.filter(isDeletedAgain)),
    transactions: transactionsOf(changes, options),
    mayMissDeletions: !isComplete && missing.size > 0,
  };
}

/** Resolves with how far it got, or with the revision of a compaction after the first revision. */
async function watchDeletions(
  client: HistoryClient,
  clock: Pick<Clock, 'setTimer'>,
  range: KeyRange,
  [startRevision, lastRevision]: readonly [number, number],
  onDeleted: (key: Uint8Array) => void,
): Promise<'complete' | 'incomplete' | number> {
  const stream = client.watch();
  let timer: Timer | undefined;
  let silenceMs = 0;
  const askForProgress = (): void => {
    silenceMs += PROGRESS_REQUEST_MS;
    if (silenceMs > WATCH_SILENCE_MS) return stream.cancel();
    stream.send({ progressRequest: {} });
    timer = clock.setTimer(PROGRESS_REQUEST_MS, askForProgress);
  };
  try {
    stream.send({ createRequest: { ...range, startRevision, filters: [FilterType.NOPUT] } });
    for await (const { header, created, canceled, compactRevision, events } of stream) {
      if (compactRevision > 0) return compactRevision;
      if (canceled) break;
      if (created) askForProgress();
      else if (events.length === 0 && header!.revision >= lastRevision) return 'complete';
      for (const { kv } of events) {
        if (kv!.modRevision > lastRevision) return 'complete';
        onDeleted(kv!.key);
        silenceMs = 0;
      }
    }
    return 'incomplete';
  } finally {
    timer?.cancel();
    stream.cancel();
  }
}
