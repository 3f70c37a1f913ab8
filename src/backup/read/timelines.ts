/** What each timeline covers, from listings alone, and the choice of the timeline for a restore. */
import { timeText } from '../../platform/index.js';
import { type Archive, collect, unlessDamaged } from '../archive.js';
import { BackupError } from '../errors.js';
import type { BaseName, Point, SegmentName } from '../format/names.js';
import type { Head, Timeline } from '../format/records.js';
import { END_TOLERANCE_MS, OVERLAP_TOLERANCE_MS, REVISION_STEP } from '../limits.js';

export type Target =
  | { readonly kind: 'latest' }
  | { readonly kind: 'revision'; readonly revision: number }
  | { readonly kind: 'time'; readonly time: number };

/** A target, or the entry that one was found to stand for. */
export type ExactTarget = Target | { readonly kind: 'index'; readonly index: number };

/** Every state from `first` to `last` can be restored. */
export interface Span {
  readonly first: Point;
  readonly last: Point;
}

/** The span is the whole timeline, which may have gaps. */
export interface Summary extends Span {
  readonly timeline: Timeline;
  readonly bases: readonly BaseName[];
  readonly head: Head | undefined;
}

export function pointText({ revision, time }: Pick<Point, 'revision' | 'time'>): string {
  return `revision ${revision} (${timeText(time)})`;
}

export function spanText({ first, last }: Span): string {
  return `${pointText(first)} to ${pointText(last)}`;
}

/** Returns the last state that the segments lead to without a gap. They are in the order of their last entries. */
export function reach(from: Point, segments: readonly SegmentName[]): Point {
  let last = from;
  for (const segment of segments) {
    if (segment.index > last.index && segment.firstIndex <= last.index + 1) last = segment;
  }
  return last;
}

/** A state lasts until the last heartbeat that names it. */
export function extended({ index, revision, time }: Point, head: Head | undefined): Point {
  return {
    index,
    revision,
    time: head !== undefined && head.index <= index ? Math.max(time, head.time) : time,
  };
}

/** Leaves out the timelines that have no base yet. */
export async function summarize(archive: Archive, timelines: readonly Timeline[]): Promise<Summary[]> {
  const summaries: Summary[] = [];
  for (const timeline of timelines) {
    // The head is read first, so that the listings have everything that it names.
    const head = await unlessDamaged(archive.readHead(timeline.id));
    const bases = await archive.bases(timeline.id);
    const newest = bases.at(-1);
    if (newest === undefined) continue;
    const last = reach(newest, await collect(archive.segments(timeline.id, newest.index + 1)));
    summaries.push({ timeline, bases, head, first: bases[0]!, last: extended(last, head) });
  }
  return summaries;
}

/** Like {@link summarize} for the whole archive, which must have something to restore. */
export async function summarizeAll(archive: Archive): Promise<Summary[]> {
  const ids = await archive.allTimelineIds();
  const summaries = await summarize(archive, await archive.timelines(ids));
  if (summaries.length > 0) return summaries;
  const reason = ids.length === 0 ? '' : `: ${ids.at(-1)}/bases/ has no base snapshot, or none yet`;
  throw new BackupError(`there is no backup at ${archive.store.url}${reason}`);
}

/** Lists the whole log of a timeline, and returns the spans between its gaps. */
export async function spansOf(archive: Archive, { timeline, bases, head }: Summary): Promise<Span[]> {
  const segments = await collect(archive.segments(timeline.id, bases[0]!.index + 1));
  const spans: Span[] = [];
  for (const base of bases) {
    const previous = spans.at(-1);
    if (previous === undefined || base.index > previous.last.index) {
      spans.push({ first: base, last: reach(base, segments) });
    }
  }
  return spans.map(({ first, last }, i) => ({
    first,
    last: extended(last, i === spans.length - 1 ? head : undefined),
  }));
}

/** The timelines of a cluster and those that it was restored from, oldest first. */
export function relativesOf(timelines: readonly Timeline[], clusterId: string): Timeline[] {
  const ids = new Set(timelines.filter((each) => each.clusterId === clusterId).map(({ id }) => id));
  // The loop also visits the IDs that it adds.
  for (const id of ids) {
    const parent = timelines.find((each) => each.id === id)?.parent;
    if (parent !== undefined) ids.add(parent.timeline);
  }
  return timelines.filter(({ id }) => ids.has(id));
}

/**
 * The revision at which a restored cluster starts. It is above every revision that a client can have seen on any
 * timeline. It is rounded, so that all members get the same one even if the archive is still growing.
 */
export function restoredRevision(summaries: readonly Pick<Span, 'last'>[]): number {
  const highest = Math.max(0, ...summaries.map(({ last }) => last.revision));
  return Math.ceil(highest / REVISION_STEP + 0.1) * REVISION_STEP;
}

/** `id` names a timeline, or is empty. Throws a BackupError unless exactly one timeline has the target. */
export function chooseTimeline(all: readonly Summary[], target: Target, id: string, now: number): Summary {
  const summaries = all.filter(({ timeline }) => id === '' || timeline.id === id);
  if (summaries.length === 0)
    throw new BackupError(`the archive has no timeline ${JSON.stringify(id)}:${listOf(all)}`);
  const fitting = fittingOf(summaries, target, now);
  if (fitting.length === 1) return fitting[0]!;
  const wanted = targetText(target);
  if (fitting.length > 1) {
    throw new BackupError(
      `several timelines have ${wanted}; choose one with --timeline (--restore-timeline for a server):${listOf(fitting)}`,
    );
  }
  const place = target.kind === 'time' && target.time > now ? 'in the future' : 'outside the archive';
  throw new BackupError(`${wanted} is ${place}. The archive has:${listOf(summaries)}`);
}

export function targetText(target: ExactTarget): string {
  if (target.kind === 'index') return `log entry ${target.index}`;
  if (target.kind === 'latest') return 'the latest state';
  return target.kind === 'time' ? `the time ${timeText(target.time)}` : `revision ${target.revision}`;
}

function fittingOf(summaries: readonly Summary[], target: Target, now: number): Summary[] {
  if (target.kind === 'revision') {
    return summaries.filter(
      ({ first, last }) => first.revision <= target.revision && target.revision <= last.revision,
    );
  }
  const byEnd = summaries.toSorted((a, b) => a.last.time - b.last.time);
  if (target.kind === 'time') {
    const begun = byEnd.filter(({ first }) => first.time <= target.time);
    const covering = begun.filter(({ last }) => target.time <= last.time);
    if (covering.length > 0 || target.time > now) return covering;
    return begun.slice(-1).filter(({ last }) => target.time <= last.time + END_TOLERANCE_MS);
  }
  const newest = byEnd.at(-1)!;
  const isRival = (other: Summary): boolean => {
    const overlapMs = other.last.time - Math.max(other.first.time, newest.first.time);
    const isRelated = newest.timeline.parent?.timeline === other.timeline.id;
    return (
      overlapMs > (isRelated ? OVERLAP_TOLERANCE_MS : 0) &&
      other.last.time > newest.last.time - END_TOLERANCE_MS
    );
  };
  return byEnd.filter((other) => other === newest || isRival(other));
}

function listOf(summaries: readonly Summary[]): string {
  return summaries.map((each) => `\n  timeline ${each.timeline.id}: ${spanText(each)}`).join('');
}
