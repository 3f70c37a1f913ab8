/** Compares what an archive has with the member's own log. */
import { type Archive, unlessDamaged } from '../archive.ts';
import { BackupError } from '../errors.ts';
import { cursorAt, fingerprintAt } from '../format/fingerprint.ts';
import { contradicts, linkAt } from '../format/link.ts';
import type { Position, SegmentName } from '../format/names.ts';
import type { Source } from './source.ts';
import { RECENT_SEGMENTS, type Tail } from './tail.ts';

export type Verdict = 'same' | 'different' | 'unknown';

export interface JudgeParts {
  readonly archive: Archive;
  readonly source: Source;
  /** Returns the identity of the member's cluster incarnation, once it has one. */
  readonly history?: (() => string | undefined) | undefined;
}

/** The writes of another cluster incarnation in the member's timeline. */
export interface Rival extends Position {
  readonly term: number;
}

/** Resolves with the last known position. The names of release 0.3 have no links, so those segments are read. */
async function lastPosition(
  archive: Archive,
  segments: readonly SegmentName[],
): Promise<Position | undefined> {
  for (const segment of segments.slice(-RECENT_SEGMENTS).toReversed()) {
    const { index } = segment;
    const link = segment.link || linkAt((await unlessDamaged(archive.readSegment(segment))) ?? [], index, '');
    if (link !== '') return { index, link };
  }
  return undefined;
}

/** `pins` are positions in the member's log that may have left its buffer. */
export async function judge(parts: JudgeParts, tail: Tail, pins: readonly Position[]): Promise<Verdict> {
  const { archive, source } = parts;
  const { recorder } = source;
  const { history = '', anchor, rival } = tail.timeline;
  if (contradicts(history, parts.history?.() ?? '') || tail.branches.length > 1) return 'different';
  const theirs = tail.last?.link ? tail.last : await lastPosition(archive, tail.recent);
  // If the timeline is this cluster's, the member has all of its entries once it has caught up.
  const lastIndex = Math.max(tail.index, anchor?.index ?? 0);
  if (source.member.machine.appliedIndex < lastIndex && !(await source.confirm())) {
    throw new BackupError('the member cannot compare its log with the archive while it has no leader');
  }
  source.collect();
  if (recorder.index < lastIndex) return 'different';
  // The timeline of an idle cluster has nothing that a clone of that cluster lacks.
  if (rival !== undefined && recorder.linkAt(rival.index) === rival.link) return 'different';
  if (theirs !== undefined) {
    const link = ownLink(source, theirs.index, pins);
    return link === '' ? 'unknown' : link === theirs.link ? 'same' : 'different';
  }
  const ours = anchor && fingerprintAt(recorder.blocks, anchor.index);
  if (ours === undefined) return 'unknown';
  return ours.term === anchor!.term && ours.crc === anchor!.crc ? 'same' : 'different';
}

function ownLink({ recorder }: Source, index: number, pins: readonly Position[]): string {
  return recorder.linkAt(index) || (pins.find((pin) => pin.index === index)?.link ?? '');
}

/** The member must have applied the entries that the segments have. */
export async function hasForeign(
  { archive, source }: JudgeParts,
  segments: readonly SegmentName[],
): Promise<boolean> {
  const unlinked = await lastPosition(
    archive,
    segments.filter(({ link }) => link === ''),
  );
  const isForeign = ({ index, link }: Position): boolean => contradicts(source.recorder.linkAt(index), link);
  return segments.some(isForeign) || (unlinked !== undefined && isForeign(unlinked));
}

/** Finds a branch of a timeline that is not the member's. */
export async function rivalIn(
  parts: JudgeParts,
  tail: Tail,
  pins: readonly Position[],
): Promise<Rival | undefined> {
  const { archive, source } = parts;
  for (const branch of tail.branches.length > 1 ? tail.branches : [tail.recent]) {
    const position = await lastPosition(archive, branch);
    if (position === undefined || ownLink(source, position.index, pins) === position.link) continue;
    const last = branch.at(-1)!;
    const blocks = (await unlessDamaged(archive.readSegment(last))) ?? [];
    return { ...position, term: cursorAt(blocks, last.index)?.term ?? 0 };
  }
  return undefined;
}
