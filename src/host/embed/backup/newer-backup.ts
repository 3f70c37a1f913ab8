/** `--restore-from` can stay set, so a founder checks that its own archive has nothing newer than what it restores. */
import {
  BackupError,
  currentOf,
  pointText,
  REVISION_STEP,
  type Summary,
  summarize,
} from '../../../member/backup/index.js';
import type { ArchiveConfig } from '../../config/backup.js';
import { openArchive } from '../../node/backup/open-archive.js';

/** Resolves with the timelines of `--backup-url`. Rejects with a BackupError if they cannot be read. */
export async function readOwnArchive({ location, keyFile }: ArchiveConfig): Promise<Summary[]> {
  const archive = await openArchive(location, keyFile);
  try {
    return await summarize(archive, await archive.timelines(await archive.allTimelineIds()));
  } catch (error) {
    if (!(error instanceof BackupError)) throw error;
    throw new BackupError(
      `nothing is restored, because --backup-url may hold a newer backup: ${error.message}. Correct that, or start the members once without --backup-url`,
    );
  } finally {
    archive.store.close();
  }
}

export interface Restoring {
  /** The timelines of `--restore-from`, read after those of `--backup-url`, which may be the same archive. */
  readonly source: readonly Summary[];
  readonly chosen: Summary;
  readonly revision: number;
  readonly flags: string | undefined;
}

/** Throws a BackupError if the flags seem to be left from an earlier restore. */
export function refuseOlderState(
  own: readonly Summary[],
  url: string,
  { source, chosen, revision, flags }: Restoring,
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
        `To restore that, start the members with --restore-from=${url}. To restore the older state, give them an empty --backup-url`,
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
      'For the latest state, remove --restore-to-time, --restore-to-revision and --restore-timeline. To restore the older state again, use "quoinutl restore"',
  );
}
