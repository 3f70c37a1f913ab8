/** Tries once what a restore will need, so that a fault of the bucket or of its permissions does not wait until then. */
import type { Archive } from '../archive.js';
import { BackupError } from '../errors.js';
import { type BaseName, type SegmentName, segmentFolder, segmentPrefix } from '../format/names.js';

/** The listing asks for one name at a time, so that it has several pages. */
const PAGES = 3;

export async function readBack(
  archive: Archive,
  timeline: string,
  base: BaseName,
  segment: SegmentName,
): Promise<void> {
  const { store } = archive;
  const fault = (problem: string): BackupError =>
    new BackupError(`a restore from ${store.url} would fail: ${problem}`);
  const first = async (folder: string, after: string): Promise<string[]> => {
    const names: string[] = [];
    for await (const name of store.list(folder, after, 1)) if (names.push(name) === PAGES) break;
    return names;
  };
  try {
    await archive.readRecord(base.name);
    await archive.readSegment(segment);
    // A timeline has at least a base, a part and a segment.
    const names = await first(`${timeline}/`, `${timeline}/a`);
    const isSorted = names.every((name, i) => name > (names[i - 1] ?? ''));
    if (names.length < PAGES || !isSorted)
      throw new BackupError('a listing of several pages is incomplete or out of order');
    const found = await first(segmentFolder(timeline, 0), segmentPrefix(timeline, 0, segment.index));
    const isListed =
      found.includes(segment.name) || found.at(-1)?.startsWith(segmentPrefix(timeline, 0, segment.index));
    if (isListed !== true) throw new BackupError(`a listing does not have ${segment.name}`);
  } catch (error) {
    throw error instanceof BackupError ? fault(error.message) : error;
  }
}
