/** Decides which state the initial members of a cluster restore with `--restore-from`. */
import type { Archive } from '../archive.ts';
import { BackupError } from '../errors.ts';
import { REVISION_STEP } from '../limits.ts';
import { choose, type Target } from './choice.ts';
import { currentOf } from './forks.ts';
import { locate } from './replay.ts';
import { pointText, restoredRevision, type Summary, summarize, summarizeAll } from './summary.ts';

/** How the advice of a refused restore introduces a flag, and how the flags that choose a state begin. */
export interface Wording {
  readonly retryWith: string;
  readonly flagPrefix: string;
}

export const SERVER_WORDING: Wording = { retryWith: 'start the members with', flagPrefix: '--restore-' };

/** Where in an archive a new cluster begins. */
export interface Origin {
  readonly timeline: string;
  readonly index: number;
  readonly revision: number;
  /** The new cluster's first revision. It equals `revision` if that is not raised. */
  readonly newRevision: number;
  /** The member's flags that chose the state, if any. */
  readonly flags?: string | undefined;
}

/**
 * The IDs of a cluster follow from its token. With the origin in the token, members that were restored to different
 * states cannot form one cluster, and a member of the old cluster that comes back cannot join the new one.
 */
export function tokenFor(token: string, { timeline, index, newRevision }: Origin): string {
  return `${token} restored from ${timeline} ${index} ${newRevision}`;
}

export interface OriginRequest {
  readonly target: Target;
  /** Empty unless the operator has named a timeline. */
  readonly timelineId: string;
  /** `--backup-url`, if it is set. `archive` is undefined if that is the archive from which the state is restored. */
  readonly own: { readonly url: string; readonly archive: Archive | undefined } | undefined;
  readonly now: number;
  readonly warn: (message: string) => void;
  readonly wording?: Wording | undefined;
}

/** Rejects with a BackupError if there is no such state, or if restoring it would discard a newer one. */
export async function chooseOrigin(
  archive: Archive,
  { target, timelineId, own, now, warn, wording = SERVER_WORDING }: OriginRequest,
): Promise<{ readonly summary: Summary; readonly origin: Origin }> {
  const ownSummaries = own?.archive && (await readOwnArchive(own.archive));
  const source = await summarizeAll(archive);
  const summary = await choose(archive, source, target, timelineId, now, warn);
  const { index, revision } = await locate({ archive, warn }, summary, target);
  const flags =
    target.kind === 'latest' && timelineId === '' ? undefined : JSON.stringify([target, timelineId]);
  if (own !== undefined)
    refuseOlderState(ownSummaries ?? source, own.url, { source, chosen: summary, revision, flags }, wording);
  const timeline = summary.timeline.id;
  return { summary, origin: { timeline, index, revision, newRevision: restoredRevision(source), flags } };
}

/** Resolves with the timelines of `--backup-url`. Rejects with a BackupError if they cannot be read. */
export async function readOwnArchive(archive: Archive): Promise<Summary[]> {
  try {
    return await summarize(archive, await archive.timelines(await archive.allTimelineIds()));
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    throw new BackupError(
      `nothing is restored, because --backup-url may hold a newer backup: ${error.message}. Correct that error, or start the members once without --backup-url`,
    );
  }
}

interface Restoring {
  /** The timelines of `--restore-from`, read after those of `--backup-url`, which may be the same archive. */
  readonly source: readonly Summary[];
  readonly chosen: Summary;
  readonly revision: number;
  readonly flags: string | undefined;
}

/** `--restore-from` can stay set, so this throws a BackupError if the flags seem to be left from an earlier restore. */
function refuseOlderState(
  own: readonly Summary[],
  url: string,
  { source, chosen, revision, flags }: Restoring,
  { retryWith, flagPrefix: prefix }: Wording,
): void {
  const sourceOf = (id: string | undefined): Summary | undefined =>
    source.find(({ timeline }) => timeline.id === id);
  const isNewer = ({ timeline, end, last }: Summary): boolean => {
    const copy = sourceOf(timeline.id);
    if (copy !== undefined) return end.index > copy.end.index;
    return sourceOf(timeline.parent?.timeline) !== undefined || last.time > chosen.last.time;
  };
  const newer = currentOf(own).find(isNewer);
  if (newer !== undefined) {
    throw new BackupError(
      `nothing is restored, because --backup-url has a newer backup than --restore-from: timeline ${newer.id} ends at ${pointText(newer.last)}. ` +
        `To restore the newer backup, ${retryWith} --restore-from=${url}. To restore the older state, use a new --backup-url`,
    );
  }
  const isUsed = ({ timeline: { parent }, last }: Summary): boolean => {
    // A restored cluster starts at a round revision.
    if (flags === undefined || parent?.timeline !== chosen.timeline.id || last.revision % REVISION_STEP === 0)
      return false;
    // A timeline that is still current may be production's, and the other a clone's.
    return parent.flags === flags || (parent.revision === revision && !currentOf(source).includes(chosen));
  };
  const used = own.find(isUsed);
  if (used === undefined) return;
  throw new BackupError(
    `nothing is restored, because this state of timeline ${chosen.id} was restored before, and timeline ${used.id} continues it to ${pointText(used.last)}. ` +
      `For the latest state, remove ${prefix}to-time, ${prefix}to-revision and ${prefix}timeline. To restore the older state again, use "quoinutl restore"`,
  );
}
