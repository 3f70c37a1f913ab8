/** Deletes a whole timeline, which only a person can ask for. */
import type { Archive } from '../archive.js';
import { headName, TIMELINES } from '../format/names.js';
import { successionName } from '../format/notes.js';
import { replaces } from '../read/forks.js';
import { prefetched } from '../read/prefetch.js';
import type { Summary } from '../read/summary.js';

const BATCH_OBJECTS = 1000;

/** Resolves with the number of deleted objects. After an interruption the timeline has no base, and can be pruned again. */
export async function pruneTimeline(archive: Archive, all: readonly Summary[], id: string): Promise<number> {
  const { store } = archive;
  await handOver(archive, all, id);
  let objects = 0;
  const remove = async (names: string[]): Promise<void> => {
    for (const [, deletion] of prefetched(names, (name) => store.delete(name))) await deletion;
    objects += names.splice(0).length;
  };
  // A timeline that has a head but no base counts as damaged.
  await store.delete(headName(id));
  for (const folder of ['bases/', '']) {
    const batch: string[] = [];
    for await (const name of store.list(`${id}/${folder}`))
      if (batch.push(name) === BATCH_OBJECTS) await remove(batch);
    await remove(batch);
  }
  await remove([TIMELINES + id]);
  return objects;
}

/** The timelines whose place it took must not become current again while a successor of it remains. */
async function handOver(archive: Archive, all: readonly Summary[], id: string): Promise<void> {
  const pruned = all.find((each) => each.id === id);
  if (pruned === undefined) return;
  for (const later of all.filter((each) => replaces(each, pruned))) {
    for (const earlier of all.filter(
      (each) => each !== later && replaces(pruned, each) && !replaces(later, each),
    )) {
      await archive.writeRecord(
        successionName(later.timeline.id, { timeline: earlier.timeline.id, end: earlier.end }),
        {},
      );
    }
  }
}
