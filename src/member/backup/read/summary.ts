/** What each timeline covers, from listings alone. */
import { timeText } from '../../../base/platform/index.ts';
import { type Archive, collect, orCold, unlessDamaged } from '../archive.ts';
import { BackupError, ColdObjectError } from '../errors.ts';
import { contradicts } from '../format/link.ts';
import { type BaseName, headName, type Point, type Position, TIMELINES } from '../format/names.ts';
import {
  type ClockJump,
  notesFolder,
  parseJump,
  parseSuccession,
  type Succession,
  successionName,
} from '../format/notes.ts';
import type { End, Head, Timeline } from '../format/records.ts';
import { BRANCH_MS_MAX, REVISION_STEP, TIME_PRECISION_MS } from '../limits.ts';
import { branchesFrom, type Chain, listLog, passes } from './chain.ts';

/** Every state from `first` to `last` can be restored. */
export interface Span {
  readonly first: Point;
  readonly last: Point;
}

/** A base snapshot and the log after it, up to a gap or the end. */
export interface Run {
  readonly base: BaseName;
  readonly chain: Chain;
  /** True if the names show that the log after the base snapshot differs from the chain's. */
  readonly isDisputed?: boolean;
}

/**
 * The span is the whole timeline, which may have gaps. A timeline into which two clusters have written has one summary
 * for the part before they differ, and one for each branch.
 */
export interface Summary extends Span {
  /** The timeline's ID. That of a branch continues with `+` and a link. */
  readonly id: string;
  readonly timeline: Timeline;
  readonly last: Point & Position;
  readonly bases: readonly BaseName[];
  readonly head: Head | undefined;
  /** The name of the head if it is in cold storage, so that the time of {@link end} is unknown. */
  readonly coldHead?: string | undefined;
  /** That of the whole timeline, even beyond a missing segment. */
  readonly end: End;
  readonly jumps: readonly ClockJump[];
  /** The timelines whose place it has taken. */
  readonly successions: readonly Succession[];
  /** Set if the timeline has branches: the last run of this part of it. */
  readonly split?: Run | undefined;
}

export function pointText({ revision, time }: Pick<Point, 'revision' | 'time'>): string {
  return `revision ${revision} (${timeText(time)})`;
}

export function spanText({ first, last }: Span): string {
  return `${pointText(first)} to ${pointText(last)}`;
}

export const endOf = ({ base, chain }: Run): Point & Position => chain.at(-1) ?? base;

/** A state lasts until the last heartbeat that names it. If the clock was set back meanwhile, that time is the earlier one. */
export function extended(
  { index, revision, time, link }: Point & Position,
  head: Head | undefined,
): Point & Position {
  const point = { index, revision, time, link };
  if (head?.index !== index || contradicts(head.link ?? '', link)) return point;
  const isSetBack = head.ageMs !== undefined && head.time < time - TIME_PRECISION_MS;
  return { ...point, time: isSetBack ? head.time : Math.max(time, head.time) };
}

/** Leaves out the timelines that have no base snapshot yet. */
export async function summarize(archive: Archive, timelines: readonly Timeline[]): Promise<Summary[]> {
  const summaries: Summary[] = [];
  for (const timeline of timelines) summaries.push(...(await summariesOf(archive, timeline)));
  for (const [at, later] of summaries.entries()) {
    const successions: Succession[] = [];
    for (const each of later.successions)
      successions.push(await besideColdHead(archive, summaries, later, each));
    summaries[at] = { ...later, successions };
  }
  return summaries;
}

/**
 * Only the time in its head shows that an idle cluster has outlived its succession. If the head is cold, the bucket still tells which
 * of the two it stored last.
 */
async function besideColdHead(
  { store }: Archive,
  all: readonly Summary[],
  { timeline }: Summary,
  succession: Succession,
): Promise<Succession> {
  const earlier = all.find(({ id }) => id === succession.timeline);
  // A head that was cold when the succession was noted has left no time in the note.
  if (
    earlier === undefined ||
    (earlier.coldHead === undefined && (succession.end.time > 0 || earlier.end.time === 0))
  )
    return succession;
  const isInRecord = timeline.follows?.[earlier.id] === succession.end;
  const notedAt = await store.storedAt?.(
    isInRecord ? TIMELINES + timeline.id : successionName(timeline.id, succession),
  );
  const headAt = await store.storedAt?.(earlier.coldHead ?? headName(earlier.id));
  if (notedAt === undefined || headAt === undefined) return succession;
  // No end has a negative time, so the timeline then counts as written again.
  return { ...succession, end: { ...succession.end, time: headAt <= notedAt ? earlier.end.time : -1 } };
}

/** Like {@link summarize} for the whole archive, which must have something to restore. */
export async function summarizeAll(archive: Archive): Promise<Summary[]> {
  const ids = await archive.allTimelineIds();
  const summaries = await summarize(archive, await archive.timelines(ids));
  if (summaries.length > 0) return summaries;
  const reason = ids.length === 0 ? '' : `: ${ids.at(-1)}/bases/ has no base snapshot, or none yet`;
  throw new BackupError(`there is no backup at ${archive.store.url}${reason}`);
}

async function summariesOf(archive: Archive, timeline: Timeline): Promise<Summary[]> {
  const { id } = timeline;
  // Each object is written after those that it depends on, so they are read in the opposite order.
  const read = await unlessDamaged(orCold(archive.readHead(id)));
  const [head, coldHead] = read instanceof ColdObjectError ? [undefined, read.object] : [read];
  const bases = await archive.bases(id);
  if (bases.length === 0) return [];
  // The newest base snapshots may be on one of two branches, which then shows only from an earlier one.
  const { ageMs, index: newestIndex } = bases.at(-1)!;
  const before = bases.findLastIndex(
    (each) => ageMs === undefined || (each.ageMs ?? Number.NEGATIVE_INFINITY) <= ageMs - BRANCH_MS_MAX,
  );
  const recent = bases.slice(Math.max(before, 0));
  const segments = await listLog(archive, id, recent[0]!.index);
  const notes = await collect(archive.store.list(notesFolder(id)));
  let base = recent[0]!;
  let branches = await branchesFrom(archive, base, segments);
  for (
    let end = endOf({ base, chain: branches[0]! });
    end.index < newestIndex;
    end = endOf({ base, chain: branches[0]! })
  ) {
    base = recent.find(({ index }) => index > end.index)!;
    branches = await branchesFrom(archive, base, segments);
  }
  const highestIndex = Math.max(head?.index ?? 0, segments.at(-1)?.index ?? 0, bases.at(-1)!.index);
  const whole: Summary = {
    id,
    timeline,
    bases,
    head,
    coldHead,
    first: bases[0]!,
    last: extended(endOf({ base, chain: branches[0]! }), head),
    end: { index: highestIndex, time: head?.time ?? 0 },
    jumps: notes.map(parseJump).filter((jump) => jump !== undefined),
    successions: [
      ...Object.entries(timeline.follows ?? {}).map(([other, end]) => ({ timeline: other, end })),
      ...notes.map(parseSuccession).filter((succession) => succession !== undefined),
    ],
  };
  return branches.length === 1 ? [whole] : partsOf(archive, whole, base, branches);
}

async function partsOf(
  archive: Archive,
  whole: Summary,
  base: BaseName,
  branches: Chain[],
): Promise<Summary[]> {
  const shared = (segment: object, at: number): boolean => branches.every((each) => each[at] === segment);
  const parts: Summary[] = [];
  for (const chain of [branches[0]!.filter(shared), ...branches]) {
    const isBranch = parts.length > 0;
    const bases: BaseName[] = [];
    for (const each of whole.bases) {
      if (each.index <= base.index || (await passes(archive, chain, each))) bases.push(each);
    }
    const own = chain.find((segment, at) => branches.filter((each) => each[at] === segment).length === 1);
    const split = { base, chain };
    const last = extended(endOf(split), isBranch ? whole.head : undefined);
    parts.push({ ...whole, id: isBranch ? `${whole.id}+${own!.link}` : whole.id, bases, last, split });
  }
  return parts;
}

/** Returns the runs from the base snapshot `from` on, at least up to the entry `index`. They are separated by gaps. */
export async function runsOf(
  archive: Archive,
  { timeline, bases, split }: Summary,
  from: BaseName,
  index = Number.POSITIVE_INFINITY,
): Promise<Run[]> {
  const listed = await listLog(archive, timeline.id, from.index, Math.min(index, split?.base.index ?? index));
  const earlier = listed.filter((each) => split === undefined || each.index <= split.base.index);
  const straddling = listed.filter((each) => split?.chain.length === 0 && each.index > split.base.index);
  const segments = [...earlier, ...(split?.chain ?? []), ...straddling];
  const runs: Run[] = [];
  for (const base of bases) {
    const reached = runs.length === 0 ? from.index - 1 : endOf(runs.at(-1)!).index;
    if (base.index <= reached || base.index > index) continue;
    // A branch that the summary does not know has ended before a later base snapshot.
    const start = runs.length === 0 ? from : base;
    const [chain, ...others] = await branchesFrom(archive, start, segments);
    const isForeign = segments.some(
      ({ firstIndex, linkBefore }) => firstIndex === start.index + 1 && contradicts(linkBefore, start.link),
    );
    runs.push({
      base: start,
      chain: chain!,
      isDisputed: start !== split?.base && (others.length > 0 || isForeign),
    });
  }
  return runs;
}

/** Returns the spans between the gaps of a timeline. */
export async function spansOf(archive: Archive, summary: Summary): Promise<Span[]> {
  const runs = await runsOf(archive, summary, summary.bases[0]!);
  return runs.map((run) => {
    const last = endOf(run);
    const isLast = last.index === summary.last.index || (summary.split !== undefined && run === runs.at(-1));
    const { index, revision, time } = isLast ? summary.last : last;
    const { name, index: firstIndex, revision: firstRevision, time: firstTime } = run.base;
    const first = { name, index: firstIndex, revision: firstRevision, time: firstTime };
    return { first, last: { index, revision, time } };
  });
}

/**
 * The revision at which a restored cluster starts. It is above every revision that a client can have seen on any
 * timeline. It is rounded, so that all members get the same one even if the archive is still growing.
 */
export function restoredRevision(summaries: readonly Pick<Span, 'last'>[]): number {
  const highest = Math.max(0, ...summaries.map(({ last }) => last.revision));
  return Math.ceil(highest / REVISION_STEP + 0.1) * REVISION_STEP;
}
