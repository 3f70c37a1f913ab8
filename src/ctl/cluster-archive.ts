/** The part of an archive that belongs to the cluster that a command is connected to. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Archive, BackupError, relativesOf, type Summary, summarizeAll } from '../backup/index.js';
import type { ResponseHeader } from '../wire/index.js';

/** The newest changes reach the archive within about a second. */
const CATCH_UP_TRIES = 6;
const CATCH_UP_PAUSE_MS = 400;

/**
 * Returns the cluster's timelines and their ancestors. It waits briefly until they have the revision in `header`, which
 * was read at `readAt`. The newest one is then complete up to that time, even without a recent heartbeat.
 */
export async function clusterTimelines(
  archive: Archive,
  header: ResponseHeader,
  readAt: number,
): Promise<Summary[]> {
  const clusterId = header.clusterId.toString(16);
  for (let tries = 1; ; tries++) {
    const all = await summarizeAll(archive);
    const related = relativesOf(
      all.map(({ timeline }) => timeline),
      clusterId,
    );
    const own = all.filter(({ timeline }) => related.includes(timeline));
    const newest = own.pop();
    if (newest === undefined) {
      const owner = all.at(-1)!.timeline.clusterId;
      throw new BackupError(
        `${archive.store.url} is the archive of another cluster (${owner}); this one is ${clusterId}`,
      );
    }
    const { last } = newest;
    if (last.revision >= header.revision)
      return [...own, { ...newest, last: { ...last, time: Math.max(last.time, readAt) } }];
    if (tries === CATCH_UP_TRIES) return [...own, newest];
    await sleep(CATCH_UP_PAUSE_MS);
  }
}
