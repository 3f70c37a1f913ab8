/** Deletes or ends a whole timeline, which only a person can ask for. */
import type { Archive } from '../archive.ts';
import { BackupError } from '../errors.ts';
import { headName, TIMELINES } from '../format/names.ts';
import { successionName } from '../format/notes.ts';
import { comesAfter, currentOf, replaces } from '../read/forks.ts';
import { prefetched } from '../read/prefetch.ts';
import type { Summary } from '../read/summary.ts';

const BATCH_OBJECTS = 1000;

/** After an interruption it can be called again. */
export async function pruneTimeline(archive: Archive, all: readonly Summary[], id: string): Promise<void> {
  const { store } = archive;
  await handOver(archive, all, id);
  const remove = async (names: string[]): Promise<void> => {
    for (const [, deletion] of prefetched(names, (name) => store.delete(name))) await deletion;
    names.length = 0;
  };
  // Without its head, a timeline that still has a base snapshot would count as written again.
  for (const folder of ['bases/', '']) {
    if (folder === '') await store.delete(headName(id));
    const batch: string[] = [];
    for await (const name of store.list(`${id}/${folder}`))
      if (batch.push(name) === BATCH_OBJECTS) await remove(batch);
    await remove(batch);
  }
  await remove([TIMELINES + id]);
}

/** Lets the timelines that came after this one take its place again, which ends a fork and keeps its data. */
export async function endTimeline(
  archive: Archive,
  all: readonly Summary[],
  { timeline, end }: Summary,
): Promise<void> {
  const successors = currentOf(all).filter((later) => comesAfter(later, timeline.id));
  if (successors.length === 0)
    throw new BackupError(`no timeline continues ${timeline.id}, so it can only be deleted`);
  for (const later of successors)
    await archive.writeRecord(successionName(later.timeline.id, { timeline: timeline.id, end }), {});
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
