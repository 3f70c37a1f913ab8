/**
 * The names of an archive's objects (docs/reference/archive.md). Names carry positions and times, so that a
 * listing is enough to plan a restore. They sort by log index.
 *
 * A link is a checksum of a request, from which a short value can be computed. The names in an encrypted archive
 * therefore have unknown links. Those of a segment follow in encrypted form, and that of a base snapshot is in its
 * manifest.
 */
import type { LinkCipher } from '../ports.ts';

/** A state of the cluster: after the entry `index`, which was applied at `time`. */
export interface Point {
  readonly index: number;
  readonly revision: number;
  readonly time: number;
}

/**
 * A position in the log of one cluster incarnation. `link` is that of the entry `index` (see `link.ts`), or empty if it
 * is unknown.
 */
export interface Position {
  readonly index: number;
  readonly link: string;
}

export interface BaseName extends Point, Position {
  readonly name: string;
  /** The ID of the member that uploaded it, in hexadecimal. */
  readonly writer: string;
  /** The age of the timeline when the base snapshot was taken. Release 0.3 does not record it. */
  readonly ageMs: number | undefined;
}

/** The point and the position are those of the last entry. */
export interface SegmentName extends Point, Position {
  readonly name: string;
  readonly firstIndex: number;
  readonly linkBefore: string;
  readonly writer: string;
  /** 0 for a segment as it was uploaded. A merged one stands for a run of segments of the level below. */
  readonly level: number;
  /** The time of the first segment of level 0 in it. */
  readonly firstTime: number;
  /** The stored size of all segments that it stands for. */
  readonly coveredBytes: number;
  /** True if it has no content, so that readers use the level below. */
  readonly isHollow: boolean;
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

export const padded = (index: number): string => String(index).padStart(16, '0');

export const headName = (timeline: string): string => `${timeline}/head`;

/** A bucket that forbids overwriting gets a new object for each head. The newest comes first in a listing. */
export const writeOnceHeadName = (timeline: string, ageMs: number, writer: string): string =>
  `${timeline}/heads/${padded(Number.MAX_SAFE_INTEGER - ageMs)}-${writer}`;

export function parseWriteOnceHead(
  name: string,
): { readonly name: string; readonly ageMs: number } | undefined {
  const match = /\/heads\/(\d{16})-[0-9a-f]+$/.exec(name);
  return match === null ? undefined : { name, ageMs: Number.MAX_SAFE_INTEGER - Number(match[1]) };
}

/** This object exists if there are such heads. It spares other archives a listing. */
export const writeOnceFlagName = (timeline: string): string => `${timeline}/write-once`;

export const hashName = (timeline: string, index: number): string => `${timeline}/hashes/${padded(index)}`;

const UNKNOWN_LINK = '00000000';

const digitsOf = (...links: string[]): string => links.map((link) => link || UNKNOWN_LINK).join('');

const linkIn = (digits: string, at: number): string =>
  digits.slice(8 * at, 8 * at + 8).replace(UNKNOWN_LINK, '');

/** Release 0.3 reads a name only if it ends with a hexadecimal number, so the links continue the member's ID. */
const signature = (writer: string, links: string): string => writer.padStart(16, '0') + links;

function parseSignature(digits: string): { writer: string; rest: string } {
  return { writer: digits.slice(0, 16).replace(/^0+(?=.)/, ''), rest: digits.slice(16) };
}

export function baseName(timeline: string, base: Omit<BaseName, 'name'>): string {
  const { index, revision, time, writer, link, ageMs = 0 } = base;
  return `${timeline}/bases/${padded(index)}-${revision}-${time}-${signature(writer, digitsOf(link))}${ageMs.toString(16)}`;
}

export function partName(base: string, part: number): string {
  return `${base.replace('/bases/', '/parts/')}/${String(part).padStart(6, '0')}`;
}

export function baseOfPart(part: string): BaseName | undefined {
  return parseBase(part.replace('/parts/', '/bases/').replace(/\/\d+$/, ''));
}

export const segmentFolder = (timeline: string, level: number): string =>
  level === 0 ? `${timeline}/log/` : `${timeline}/merged/${level}/`;

/** The start of the names of segments that end at `index`. Two levels of subdirectories keep each directory small. */
export function segmentPrefix(timeline: string, level: number, index: number): string {
  const digits = padded(index);
  const folders = level === 0 ? `${digits.slice(0, 8)}/${digits.slice(8, 12)}/` : '';
  return segmentFolder(timeline, level) + folders + digits;
}

export function segmentName(
  timeline: string,
  segment: Omit<SegmentName, 'name'>,
  cipher?: LinkCipher,
): string {
  const { level, index, firstIndex, revision, time, writer, linkBefore, link } = segment;
  const plain = digitsOf(linkBefore, link);
  // Releases up to 0.6 ignore the digits after the links.
  const links = cipher === undefined ? plain : digitsOf('', '') + cipher.encrypt(index, plain);
  const name = `${segmentPrefix(timeline, level, index)}-${firstIndex}-${revision}-${time}-${signature(writer, links)}`;
  if (level === 0) return name;
  return `${name}-${segment.firstTime}-${segment.coveredBytes}${segment.isHollow ? '-hollow' : ''}`;
}

export function gapName(timeline: string, { index, afterIndex, time }: Omit<Gap, 'name'>): string {
  return `${timeline}/gaps/${padded(index)}-${afterIndex}-${time}`;
}

export function parseBase(name: string): BaseName | undefined {
  const match = /\/bases\/(\d{16})-(\d+)-(\d+)-([0-9a-f]+)$/.exec(name);
  if (match === null) return undefined;
  const [index = 0, revision = 0, time = 0] = match.slice(1, 4).map(Number);
  const { writer, rest } = parseSignature(match[4]!);
  const age = rest.slice(8);
  return {
    name,
    index,
    revision,
    time,
    writer,
    link: linkIn(rest, 0),
    ageMs: age ? Number.parseInt(age, 16) : undefined,
  };
}

const SEGMENT =
  /\/(?:log\/\d{8}\/\d{4}|merged\/(\d))\/(\d{16})-(\d+)-(\d+)-(\d+)-([0-9a-f]+)(?:-(\d+)-(\d+)(-hollow)?)?$/;

export function parseSegment(name: string, cipher?: LinkCipher): SegmentName | undefined {
  const match = SEGMENT.exec(name);
  if (match === null || (match[1] === undefined) !== (match[7] === undefined)) return undefined;
  const [index = 0, firstIndex = 0, revision = 0, time = 0] = match.slice(2, 6).map(Number);
  const { writer, rest } = parseSignature(match[6]!);
  const links = cipher?.decrypt(index, rest.slice(16)) ?? rest;
  return {
    name,
    index,
    firstIndex,
    revision,
    time,
    writer,
    linkBefore: linkIn(links, 0),
    link: linkIn(links, 1),
    level: Number(match[1] ?? 0),
    firstTime: Number(match[7] ?? time),
    coveredBytes: Number(match[8] ?? 0),
    isHollow: match[9] !== undefined,
  };
}

export function parseGap(name: string): Gap | undefined {
  const match = /\/gaps\/(\d{16})-(\d+)-(\d+)$/.exec(name);
  if (match === null) return undefined;
  const [index = 0, afterIndex = 0, time = 0] = match.slice(1).map(Number);
  return { name, index, afterIndex, time };
}

export function parseHash(name: string): { readonly name: string; readonly index: number } | undefined {
  const match = /\/hashes\/(\d{16})$/.exec(name);
  return match === null ? undefined : { name, index: Number(match[1]) };
}
