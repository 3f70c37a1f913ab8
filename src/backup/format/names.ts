/**
 * The names of an archive's objects (docs/BACKUP.md, "The archive format"). Names carry positions and times, so that a
 * listing is enough to plan a restore. They sort by log index.
 */

/** A state of the cluster: after the entry `index`, which was applied at `time`. */
export interface Point {
  readonly index: number;
  readonly revision: number;
  readonly time: number;
}

export interface BaseName extends Point {
  readonly name: string;
}

/** The point is that of the last entry. */
export interface SegmentName extends Point {
  readonly name: string;
  readonly firstIndex: number;
  /** The ID of the member that uploaded it, in hexadecimal. */
  readonly writer: string;
}

/** The entries after `afterIndex` up to `index` were never archived. The first of them came after `time`. */
export interface Gap {
  readonly name: string;
  readonly index: number;
  readonly afterIndex: number;
  readonly time: number;
}

export const TIMELINES = 'timelines/';
export const TIMELINE_ID = /^\d{8}T\d{6}Z-[0-9a-f]{8}$/;

const padded = (index: number): string => String(index).padStart(16, '0');

export const headName = (timeline: string): string => `${timeline}/head`;

export const hashName = (timeline: string, index: number): string => `${timeline}/hashes/${padded(index)}`;

export function baseName(timeline: string, { index, revision, time }: Point, writer: string): string {
  return `${timeline}/bases/${padded(index)}-${revision}-${time}-${writer}`;
}

export function partName(base: string, part: number): string {
  return `${base.replace('/bases/', '/parts/')}/${String(part).padStart(6, '0')}`;
}

export function baseOfPart(part: string): BaseName | undefined {
  return parseBase(part.replace('/parts/', '/bases/').replace(/\/\d+$/, ''));
}

/** The start of the names of segments that end at `index`. Two levels of folders keep directories small. */
export function segmentPrefix(timeline: string, index: number): string {
  const digits = padded(index);
  return `${timeline}/log/${digits.slice(0, 8)}/${digits.slice(8, 12)}/${digits}`;
}

export function segmentName(timeline: string, firstIndex: number, last: Point, writer: string): string {
  return `${segmentPrefix(timeline, last.index)}-${firstIndex}-${last.revision}-${last.time}-${writer}`;
}

export function gapName(timeline: string, { index, afterIndex, time }: Omit<Gap, 'name'>): string {
  return `${timeline}/gaps/${padded(index)}-${afterIndex}-${time}`;
}

export function parseBase(name: string): BaseName | undefined {
  const match = /\/bases\/(\d{16})-(\d+)-(\d+)-[0-9a-f]+$/.exec(name);
  if (match === null) return undefined;
  const [index, revision, time] = match.slice(1).map(Number);
  return { name, index, revision, time };
}

export function parseSegment(name: string): SegmentName | undefined {
  const match = /\/log\/\d{8}\/\d{4}\/(\d{16})-(\d+)-(\d+)-(\d+)-([0-9a-f]+)$/.exec(name);
  if (match === null) return undefined;
  const [index, firstIndex, revision, time] = match.slice(1, 5).map(Number);
  return { name, index, firstIndex, revision, time, writer: match[5]! };
}

export function parseGap(name: string): Gap | undefined {
  const match = /\/gaps\/(\d{16})-(\d+)-(\d+)$/.exec(name);
  if (match === null) return undefined;
  const [index, afterIndex, time] = match.slice(1).map(Number);
  return { name, index, afterIndex, time };
}

export function parseHash(name: string): { readonly name: string; readonly index: number } | undefined {
  const match = /\/hashes\/(\d{16})$/.exec(name);
  return match === null ? undefined : { name, index: Number(match[1]) };
}
