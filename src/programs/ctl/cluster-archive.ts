/** The part of an archive that belongs to the cluster that a command is connected to. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type Archive,
  BackupError,
  currentOf,
  relativesOf,
  type Summary,
  summarizeAll,
} from '../../member/backup/index.ts';
import type { ResponseHeader } from '../../rpc/wire/index.ts';

/** The newest changes reach the archive within about a second. */
const CATCH_UP_TRIES = 6;
const CATCH_UP_PAUSE_MS = 400;

export interface ClusterTimelines {
  /** The cluster's timelines and their ancestors. */
  readonly related: readonly Summary[];
  /**
   * The timeline that the cluster writes. There are several if a clone of a member, which has the same IDs, writes too.
   */
  readonly own: readonly Summary[];
}

/**
 * Waits briefly until the cluster's timeline has the revision in `header`, which was read at `readAt`. It is then
 * complete up to that time, even without a recent heartbeat.
 */
export async function clusterTimelines(
  archive: Archive,
  header: ResponseHeader,
  readAt: number,
  warn: (message: string) => void,
): Promise<ClusterTimelines> {
  const clusterId = header.clusterId.toString(16);
  for (let tries = 1; ; tries++) {
    const all = await summarizeAll(archive);
    const relatives = relativesOf(
      all.map(({ timeline }) => timeline),
      clusterId,
    );
    const related = all.filter(({ timeline }) => relatives.includes(timeline));
    const own = currentOf(related.filter(({ timeline }) => timeline.clusterId === clusterId));
    const current = currentOf(all);
    if (own.length === 0) {
      const cold = all.find(({ timeline }) => timeline.isCold);
      if (cold !== undefined)
        throw new BackupError(
          `the record of timeline ${cold.id} in ${archive.store.url} is in cold storage: restore that object, and try again`,
        );
      throw new BackupError(
        `${archive.store.url} is the archive of another cluster (${current[0]!.timeline.clusterId}); this one is ${clusterId}`,
      );
    }
    if (own.length > 1) return { related, own };
    const summary = own[0]!;
    const { last } = summary;
    const isComplete = last.revision >= header.revision;
    if (!isComplete && tries < CATCH_UP_TRIES) {
      await sleep(CATCH_UP_PAUSE_MS);
      continue;
    }
    if (current.length > 1) {
      warn(
        `the archive has a fork, because another cluster has written to it too; this cluster's timeline is ${summary.id}`,
      );
    }
    const extended = isComplete
      ? { ...summary, last: { ...last, time: Math.max(last.time, readAt) } }
      : summary;
    return { related: related.map((each) => (each === summary ? extended : each)), own: [extended] };
  }
}
