/** The choice of the timeline for a restore. Nothing is chosen because it was written last. */
import { timeText } from '../../../base/platform/index.ts';
import type { Archive } from '../archive.ts';
import { BackupError } from '../errors.ts';
import { END_TOLERANCE_MS, REFUSED_EXCURSION_MS_MAX, RELEASED_RESPONSE_MS } from '../limits.ts';
import { comesAfter, currentOf, replaces } from './forks.ts';
import { type Summary, spansOf, spanText } from './summary.ts';
import { entryAtTime, isJustAfter, type Located, locateTime, refusalOf } from './times.ts';

export type Target =
  | { readonly kind: 'latest' }
  | { readonly kind: 'revision'; readonly revision: number }
  | { readonly kind: 'time'; readonly time: number };

/** A target, or the entry that one was found to stand for. */
export type ExactTarget = Target | { readonly kind: 'index'; readonly index: number };

const HOW_TO_CHOOSE = 'choose one with --timeline (--restore-timeline for a server)';

/** `id` names a timeline, or is empty. Rejects with a BackupError unless exactly one timeline has the target. */
export async function choose(
  archive: Archive,
  all: readonly Summary[],
  target: Target,
  id: string,
  now: number,
  warn: (message: string) => void,
): Promise<Summary> {
  const candidates = id === '' ? all : [named(all, id)];
  const current = currentOf(candidates);
  const fitting = target.kind === 'latest' ? current : await fittingOf(archive, candidates, target, now);
  const chosen = fitting[0]!;
  if (current.length > 1 && current.some((each) => each !== chosen && isRival(each, chosen, target)))
    throw new BackupError(forkText(current));
  if (await isAfterShared(archive, all, chosen, target)) {
    const text = `${targetText(target)} is at the end of timeline ${chosen.id}, where a clone of a member may have written`;
    if (id === '') throw new BackupError(`${text}; ${HOW_TO_CHOOSE}:${listOf(all)}`);
    warn(`${text}, so the state may be that of the clone`);
  }
  if (fitting.length > 1) {
    throw new BackupError(
      `several timelines have ${targetText(target)}; ${HOW_TO_CHOOSE}:${listOf(fitting)}`,
    );
  }
  if (current.length > 1)
    warn(`the archive has a fork, and only timeline ${chosen.id} has ${targetText(target)}`);
  if (target.kind === 'time' && chosen.last.time > now + END_TOLERANCE_MS) {
    warn(
      `timeline ${chosen.id} ends in the future, at ${timeText(chosen.last.time)}, so its times may be wrong`,
    );
  }
  const wasShared = all.some(
    ({ timeline }) => timeline.rival && timeline.parent?.timeline === chosen.timeline.id,
  );
  // A clone of a member signs its notes about the clock with the same ID.
  if (target.kind === 'time' && (wasShared || chosen.split !== undefined) && chosen.jumps.length > 0) {
    warn(`two clusters have written to timeline ${chosen.timeline.id}, so its times may be wrong`);
  }
  const spans = mayBeShared(all, chosen) ? await spansOf(archive, chosen) : [];
  if (spans.length > 1) {
    const parts = spans.map((span) => `\n  ${spanText(span)}`).join('');
    warn(
      `two clusters may have written to timeline ${chosen.id}, and nothing links its parts across a gap:${parts}`,
    );
  }
  const others = currentOf(all).filter(({ timeline }) => timeline !== chosen.timeline);
  if (id !== '' && target.kind === 'latest' && others.length > 0)
    warn(`other timelines have a later or a different state:${listOf(others)}`);
  const branches = all.filter(({ id: other }) => other.startsWith(`${chosen.id}+`));
  if (target.kind === 'latest' && branches.length > 0) {
    warn(
      `timeline ${chosen.id} ends where two clusters began to write to it. The later changes are in:${listOf(branches)}`,
    );
  }
  const earlier = candidates.find(
    (each) => replaces(chosen, each) && !hasHadTime(chosen, each, now - chosen.timeline.createdAt),
  );
  if (earlier !== undefined) {
    warn(
      `timeline ${chosen.id} has just taken the place of ${earlier.id}, whose cluster may still be running`,
    );
  }
  return chosen;
}

/**
 * The one side of a fork that has a target may only be the one that ran longer, or kept more. So a timeline is chosen only
 * if the others were restored from it, or if it is the part that two branches share.
 */
function isRival(other: Summary, chosen: Summary, target: Target): boolean {
  const { id, clusterId } = chosen.timeline;
  if (target.kind === 'latest' || chosen.id !== id) return true;
  if (other.timeline.id === id) return false;
  if (other.timeline.clusterId === clusterId || !comesAfter(other, id)) return true;
  return target.kind === 'time' && other.first.time <= target.time;
}

/** True if the timeline has branches, or if its cluster has left it without a restore, because it did not recognize it. */
function mayBeShared(all: readonly Summary[], { timeline: { id, clusterId }, split }: Summary): boolean {
  const hasLeft = ({ timeline: { parent, clusterId: other } }: Summary): boolean =>
    parent?.timeline === id && parent.revision === undefined && other === clusterId;
  return split !== undefined || all.some(hasLeft);
}

/** True if a cluster has left `chosen`, and the target is beyond what it knows to be its own. */
async function isAfterShared(
  archive: Archive,
  all: readonly Summary[],
  chosen: Summary,
  target: Target,
): Promise<boolean> {
  const displaced = all.find(
    ({ timeline }) => timeline.shared && timeline.parent?.timeline === chosen.timeline.id,
  );
  const shared = displaced?.timeline.shared;
  if (shared === undefined) return false;
  if (target.kind === 'latest') return chosen.last.index > shared.index;
  if (target.kind === 'revision') return target.revision > shared.revision;
  return (await entryAtTime(archive, chosen, target.time, () => {})).index > shared.index;
}

/** True if the cluster of `earlier` would have written again if it were running, `elapsedMs` after `later` began. */
export function hasHadTime(later: Summary, earlier: Summary, elapsedMs: number): boolean {
  const { timeline, head, last, coldHead } = earlier;
  if (coldHead !== undefined) return true;
  // A timeline of this release may have ended before its first head.
  const lookMs = (head ?? (timeline.follows && later.head))?.lookMs;
  const responseMs = lookMs === undefined ? RELEASED_RESPONSE_MS : 1.5 * lookMs;
  const hadStopped = last.time + END_TOLERANCE_MS + responseMs < later.timeline.createdAt;
  return hadStopped || Math.max(elapsedMs, later.head?.ageMs ?? 0) >= responseMs;
}

/** True if the timeline was written so recently that its cluster may be running. Either clock may be somewhat off. */
export function isRecent({ last, head }: Summary, now: number): boolean {
  return (
    now - last.time <= END_TOLERANCE_MS + (head?.lookMs ?? 0) && last.time - now <= REFUSED_EXCURSION_MS_MAX
  );
}

export function named(all: readonly Summary[], id: string): Summary {
  const summary = all.find((each) => each.id === id);
  if (summary !== undefined) return summary;
  throw new BackupError(`the archive has no timeline ${JSON.stringify(id)}:${listOf(all)}`);
}

export function forkText(current: readonly Summary[]): string {
  return `the archive has a fork, so several timelines have a latest state; ${HOW_TO_CHOOSE}:${listOf(current)}`;
}

export function targetText(target: ExactTarget): string {
  if (target.kind === 'index') return `log entry ${target.index}`;
  if (target.kind === 'latest') return 'the latest state';
  return target.kind === 'time' ? `the time ${timeText(target.time)}` : `revision ${target.revision}`;
}

/** Resolves with at least one. */
async function fittingOf(
  archive: Archive,
  all: readonly Summary[],
  target: Exclude<Target, { kind: 'latest' }>,
  now: number,
): Promise<Summary[]> {
  let fitting: Summary[] = [];
  let skipped: Located | undefined;
  if (target.kind === 'revision') {
    fitting = all.filter(
      ({ first, last }) => first.revision <= target.revision && target.revision <= last.revision,
    );
  } else {
    const justEnded: Summary[] = [];
    for (const summary of all) {
      const located = await locateTime(archive, summary, target.time);
      if (isJustAfter(summary, located)) justEnded.push(summary);
      if (located.place.kind === 'skipped') skipped = located;
      else if (located.place.kind !== 'outside') fitting.push(summary);
    }
    if (fitting.length === 0 && target.time <= now) fitting = currentOf(justEnded);
  }
  // The branches of a timeline also have the part that they share.
  const ids = fitting.map(({ id }) => id);
  if (fitting.length > 0)
    return fitting.filter(({ id, timeline }) => id === timeline.id || !ids.includes(timeline.id));
  const isFuture = target.kind === 'time' && target.time > now;
  if (skipped !== undefined && !isFuture) throw refusalOf(skipped);
  throw new BackupError(
    `${targetText(target)} is ${isFuture ? 'in the future' : 'outside the archive'}. The archive has:${listOf(all)}`,
  );
}

/** Says where a timeline comes from, or nothing. */
export function originText({ id, timeline }: Summary): string {
  const { parent, isDisplaced } = timeline;
  if (id !== timeline.id) return `, a branch of ${timeline.id}`;
  if (timeline.isCold === true) return ', whose origin is unknown while its record is in cold storage';
  if (parent === undefined) return '';
  const revision = parent.revision === undefined ? '' : `revision ${parent.revision} of `;
  return `, continues ${revision}${parent.timeline}${isDisplaced ? ' after a clone of a member wrote there' : ''}`;
}

function listOf(summaries: readonly Summary[]): string {
  return summaries.map((each) => `\n  timeline ${each.id}: ${spanText(each)}${originText(each)}`).join('');
}
