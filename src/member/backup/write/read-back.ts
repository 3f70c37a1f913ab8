/** Tries what a restore will need, so that a fault of the bucket or of its permissions does not wait until then. */
import type { Archive } from '../archive.js';
import { ArchiveDamageError, BackupError } from '../errors.js';
import { type BaseName, type SegmentName, segmentFolder, segmentPrefix } from '../format/names.js';
import type { Tail } from './tail.js';

/** The listing asks for one name at a time, so that it has several pages. */
const PAGES = 3;

const wrongListing = (message: string, detail: string): BackupError =>
  new BackupError(message, { cause: 'listing', detail });

async function firstOf<T>(items: AsyncIterable<T>, count: number): Promise<T[]> {
  const first: T[] = [];
  for await (const item of items) if (first.push(item) === count) break;
  return first;
}

function explain({ store }: Archive, error: unknown): unknown {
  if (!(error instanceof BackupError)) return error;
  const fault =
    error instanceof ArchiveDamageError ? ({ cause: 'damaged', detail: '' } as const) : error.fault;
  return new BackupError(`a restore from ${store.url} would fail: ${error.message}`, fault);
}

export async function readBack(
  archive: Archive,
  timeline: string,
  base: BaseName,
  segment: SegmentName | undefined,
): Promise<void> {
  const first = (folder: string, after: string) => firstOf(archive.store.list(folder, after, 1), PAGES);
  try {
    await archive.readRecord(base.name);
    if (segment === undefined) return;
    await archive.readSegment(segment);
    // A timeline has at least a base, a part and a segment.
    const names = await first(`${timeline}/`, `${timeline}/a`);
    const isSorted = names.every((name, i) => name > (names[i - 1] ?? ''));
    if (names.length < PAGES || !isSorted) {
      const problem = 'a listing of several pages is incomplete or out of order';
      throw wrongListing(problem, problem);
    }
    const found = await first(segmentFolder(timeline, 0), segmentPrefix(timeline, 0, segment.index));
    const isListed =
      found.includes(segment.name) || found.at(-1)?.startsWith(segmentPrefix(timeline, 0, segment.index));
    if (isListed !== true)
      throw wrongListing(`a listing does not have ${segment.name}`, 'a listing lacks an uploaded segment');
  } catch (error) {
    throw explain(archive, error);
  }
}

/** Reads the newest base and segment, whoever has written them, and what leads a restore to them. */
export async function readBackLatest(
  archive: Archive,
  { timeline: { id }, index }: Tail,
  written: SegmentName | undefined,
): Promise<void> {
  let base: BaseName | undefined;
  let segment = written;
  try {
    await archive.timelines([id]);
    await archive.readHead(id);
    // The store checks the order of a whole page.
    await firstOf(archive.store.list(`${id}/`), 1);
    base = (await archive.bases(id)).at(-1);
    if (base === undefined) throw new ArchiveDamageError(`${id}/bases/`, 'has no base snapshot');
    if (written?.index !== index) [segment] = await firstOf(archive.segments(id, index), 1);
  } catch (error) {
    throw explain(archive, error);
  }
  await readBack(archive, id, base, segment);
}
