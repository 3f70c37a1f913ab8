/** Where `undo` finds an earlier state: in the store while it has the revision, because that needs no download. */

import {
  approximateTime,
  isCompacted,
  isStored,
  type KeyRange,
  type Past,
  storedPast,
} from '../../../admin/undo/index.ts';
import type { Rpcs } from '../../../clients/client/index.ts';
import {
  type Archive,
  BackupError,
  choose,
  keysOf,
  locate,
  replayTo,
  type Summary,
  type Target,
} from '../../../member/backup/index.ts';
import { archiveUrlOf, withArchive } from '../../tool/archive-flags.ts';
import { CommandError } from '../../tool/command-error.ts';
import type { StepProgress } from '../../tool/step-progress.ts';
import { clusterTimelines } from '../cluster-archive.ts';
import { badArguments, type Call } from '../command.ts';

export type PastTarget = Exclude<Target, { kind: 'latest' }>;

export interface Sources {
  readonly call: Call;
  readonly rpc: Rpcs;
  readonly range: KeyRange;
  readonly progress: StepProgress;
}

export interface StateTime {
  readonly ms: number;
  /** False for a member's estimate. */
  readonly isExact: boolean;
}

export interface DatedPast extends Past {
  /** Resolves with undefined if neither the member nor the archive knows the time. */
  time(): Promise<StateTime | undefined>;
}

type Work<T> = (past: DatedPast) => Promise<T>;

/** Runs `work` with the state at the target. If the state is compacted under it, it runs again with the archive's. */
export async function withPast<T extends object>(
  sources: Sources,
  target: PastTarget,
  work: Work<T>,
): Promise<T> {
  const { call, rpc } = sources;
  const { environment } = call.terminal;
  const hasArchive = archiveUrlOf(call, environment) !== '';
  if (target.kind === 'time' && !hasArchive) {
    throw badArguments(
      'only the archive has exact times: name it with --from, or use --to-revision (see `history`)',
    );
  }
  const memberTime = async (revision: number): Promise<StateTime | undefined> => {
    const ms = await approximateTime(rpc, revision);
    return ms === undefined ? undefined : { ms, isExact: false };
  };
  // An archive that only the environment names is not read unless it is needed.
  if (target.kind === 'revision' && !(hasArchive && call.isGiven('from'))) {
    const result = await fromStore(sources, target.revision, () => memberTime(target.revision), work);
    if (result !== undefined) return result;
    if (!hasArchive) {
      throw new CommandError(`revision ${target.revision} has been compacted: name the archive with --from`);
    }
  }
  return withArchive(call, environment, async (archive) => {
    const state = await archivedState(sources, archive, target);
    const point =
      target.kind === 'time' ? await state.point() : { revision: target.revision, time: undefined };
    const exact = (ms: number): StateTime => ({ ms, isExact: true });
    const time = async (): Promise<StateTime | undefined> => {
      if (point.time !== undefined) return exact(point.time);
      // The store has the state, so an archive that lacks it is no reason to fail.
      const unknown = (error: unknown) => (error instanceof BackupError ? undefined : Promise.reject(error));
      return (await memberTime(point.revision)) ?? state.point().then(({ time }) => exact(time), unknown);
    };
    const isOwnRevision =
      (target.kind === 'revision' && !call.isGiven('timeline')) || (await state.isOnOwnTimeline());
    const result = isOwnRevision ? await fromStore(sources, point.revision, time, work) : undefined;
    return (
      result ??
      state.withKeys(point.revision, (past, ms) =>
        work({ ...past, time: async () => exact(point.time ?? ms) }),
      )
    );
  });
}

/** Resolves with undefined if the revision is compacted, before or during the work. */
async function fromStore<T>(
  { rpc, range }: Sources,
  revision: number,
  time: DatedPast['time'],
  work: Work<T>,
): Promise<T | undefined> {
  if (!(await isStored(rpc, range, revision))) return undefined;
  try {
    return await work({ ...storedPast(rpc, revision), time });
  } catch (error) {
    // The work reads other revisions too.
    if (isCompacted(error) && !(await isStored(rpc, range, revision))) return undefined;
    throw error;
  }
}

/**
 * All that `undo` reads from an archive: the point and the keys of the state at a target. It rejects for the archive of
 * another cluster. The rest is read on demand, because the store may have the state.
 */
async function archivedState({ call, rpc, range, progress }: Sources, archive: Archive, target: PastTarget) {
  const readAt = Date.now();
  const { header } = await rpc.kv.range({ ...range, countOnly: true });
  const { related, own } = await clusterTimelines(archive, header!, readAt, progress.warn);
  let chosen: Promise<Summary> | undefined;
  const timeline = () =>
    (chosen ??= choose(archive, related, target, call.text('timeline'), Date.now(), progress.warn));
  const parts = { archive, onProgress: progress.show, warn: progress.warn };
  return {
    isOnOwnTimeline: async () => own.length === 1 && (await timeline()) === own[0],
    point: async () => locate(parts, await timeline(), target),
    async withKeys<T>(revision: number, work: (past: Past, timeMs: number) => Promise<T>): Promise<T> {
      const { withWorkspace } = await import('../../../host/node/backup/workspace.ts');
      return withWorkspace(async (workspace) => {
        const replica = await replayTo({ ...parts, workspace }, await timeline(), {
          kind: 'revision',
          revision,
        });
        async function* keys(wanted: KeyRange) {
          yield* keysOf(replica.machine.store, wanted);
        }
        return work({ revision, keys }, replica.point.time).finally(() => replica.remove());
      });
    },
  };
}
