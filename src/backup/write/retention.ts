/** Deletes what no restore within the retention period needs. An interrupted run leaves a valid archive. */
import { type Archive, collect } from '../archive.js';
import { baseOfPart, headName, parseHash, TIMELINES } from '../format/names.js';
import type { Timeline } from '../format/records.js';
import { ORPHAN_AGE_MS } from '../limits.js';
import { relativesOf, summarize } from '../read/timelines.js';

/** Keeps everything from `now - retentionMs` on restorable. Resolves with the number of deleted objects. */
export async function prune(
  archive: Archive,
  own: Timeline,
  now: number,
  retentionMs: number,
): Promise<number> {
  const cutoff = now - retentionMs;
  let count = 0;
  const remove = async (name: string): Promise<void> => {
    await archive.store.delete(name);
    count++;
  };
  const bases = await archive.bases(own.id);
  if (bases.length === 0) return 0;
  // Until a base is that old, nothing has expired, and another member may still be uploading an earlier one.
  const keptIndex = bases.findLast(({ time }) => time <= cutoff)?.index ?? 0;
  // Manifests go first, so that no reader finds a base whose parts or log are gone.
  for (const { name, index } of bases) if (index < keptIndex) await remove(name);
  for (const part of await collect(archive.store.list(`${own.id}/parts/`))) {
    const base = baseOfPart(part);
    if (base === undefined) continue;
    const isOrphan = !bases.some(({ name }) => name === base.name) && base.index < bases.at(-1)!.index;
    if (base.index < keptIndex || (isOrphan && base.time < now - ORPHAN_AGE_MS)) await remove(part);
  }
  for await (const { name, index } of archive.segments(own.id, 0)) {
    if (index >= keptIndex) break;
    await remove(name);
  }
  const small = [...(await archive.listed(`${own.id}/hashes/`, parseHash)), ...(await archive.gaps(own.id))];
  for (const { name, index } of small) if (index < keptIndex) await remove(name);
  for (const timeline of relativesOf(await archive.timelines(), own.clusterId)) {
    if (timeline.id === own.id || timeline.createdAt > cutoff) continue;
    const [summary] = await summarize(archive, [timeline]);
    // Later timelines stay too, because an earlier one is found through them.
    if (summary !== undefined && summary.last.time > cutoff) break;
    await remove(headName(timeline.id));
    for (const folder of ['bases/', '']) {
      for await (const name of archive.store.list(`${timeline.id}/${folder}`)) await remove(name);
    }
    await remove(TIMELINES + timeline.id);
  }
  return count;
}
