/** Tries what a restore will need, so that a fault of the bucket or of its permissions does not wait until then. */
import { type Archive, collect, orCold, unlessDamaged } from '../archive.ts';
import { ArchiveDamageError, BackupError, ColdObjectError } from '../errors.ts';
import { type BaseName, partName, type SegmentName, segmentFolder, segmentPrefix } from '../format/names.ts';
import type { BaseManifest } from '../format/records.ts';
import type { Tail } from './tail.ts';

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
  const cause = error instanceof ColdObjectError ? 'cold' : 'damaged';
  const fault = error instanceof ArchiveDamageError ? ({ cause, detail: '' } as const) : error.fault;
  const message = `a restore from ${store.url} would fail: ${error.message}`;
  return Object.assign(new BackupError(message, fault, error.lastedMs), { cause: error });
}

/** Parts are large, so only one that the listing lacks is read. */
async function checkParts(
  archive: Archive,
  base: string,
  { parts }: BaseManifest,
  turn: number,
): Promise<void> {
  const folder = partName(base, 0).replace(/\d+$/, '');
  await archive.store.checkWarm?.(folder, '', turn);
  const listed = new Set(await collect(archive.store.list(folder)));
  for (let part = 0; part < parts; part++)
    if (!listed.has(partName(base, part))) await archive.read(partName(base, part));
}

export async function readBack(
  archive: Archive,
  timeline: string,
  base: BaseName,
  segment: SegmentName | undefined,
  turn = 0,
): Promise<void> {
  const first = (folder: string, after: string) => firstOf(archive.store.list(folder, after, 1), PAGES);
  try {
    await checkParts(archive, base.name, await archive.readRecord<BaseManifest>(base.name), turn);
    await archive.store.checkWarm?.(
      segmentFolder(timeline, 0),
      segmentPrefix(timeline, 0, base.index + 1),
      turn,
    );
    if (segment === undefined) return;
    const reading = archive.readSegment(segment);
    // The newest state does not need a segment that the base snapshot includes, but the read still tests the permissions.
    await (segment.index > base.index ? reading : unlessDamaged(reading));
    // A timeline has at least a base snapshot, a part and a segment.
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

/**
 * Reads the newest base snapshot and segment, whoever has written them, and what leads a restore to them. A `damaged`
 * segment is read instead of the newest until a base snapshot includes it.
 */
export async function readBackLatest(
  archive: Archive,
  { timeline: { id }, index }: Tail,
  written: SegmentName | undefined,
  damaged: SegmentName | undefined,
  turn: number,
): Promise<void> {
  let base: BaseName | undefined;
  let segment = written;
  try {
    await archive.timelines([id]);
    await orCold(archive.readHead(id));
    // The store checks the order of a whole page.
    await firstOf(archive.store.list(`${id}/`), 1);
    base = (await archive.bases(id)).at(-1);
    if (base === undefined) throw new ArchiveDamageError(`${id}/bases/`, 'has no base snapshot');
    if (damaged?.name.startsWith(id) && damaged.index > base.index) segment = damaged;
    else if (written?.index !== index) [segment] = await firstOf(archive.segments(id, index), 1);
  } catch (error) {
    throw explain(archive, error);
  }
  await readBack(archive, id, base, segment, turn);
}
