import type { Archive } from '../archive.ts';
import { parseSegment, segmentFolder, segmentPrefix } from '../format/names.ts';
import { MERGE_LEVELS } from '../limits.ts';

/** Resolves with about the stored size of a timeline. Merged segments give the size of those below them. */
export async function sizeOf({ store }: Archive, timeline: string): Promise<number> {
  let total = 0;
  for (const folder of ['parts', 'hashes']) {
    for await (const { bytes } of store.sizes(`${timeline}/${folder}/`)) total += bytes;
  }
  let index = 0;
  for (let level = MERGE_LEVELS; level >= 0; level--) {
    const after = segmentPrefix(timeline, level, index + 1);
    for await (const { name, bytes } of store.sizes(segmentFolder(timeline, level), after)) {
      const segment = parseSegment(name);
      total += bytes + (segment?.coveredBytes ?? 0);
      index = segment?.index ?? index;
    }
  }
  return total;
}
