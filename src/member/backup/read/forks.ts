/**
 * Which timelines have ended, and which are current. A timeline has ended if another has taken its place and nothing
 * was written to it afterwards. Two current timelines are a fork. No clock decides this, except for release 0.3.
 */
import { contradicts } from '../format/link.ts';
import type { End, Timeline } from '../format/records.ts';
import { END_TOLERANCE_MS, OVERLAP_TOLERANCE_MS } from '../limits.ts';
import type { Summary } from './summary.ts';

/** True if `later` took the place of `earlier`, which has not been written since. */
export function replaces(later: Summary, earlier: Summary): boolean {
  const { id, createdAt, clusterId, follows } = earlier.timeline;
  if (later.timeline.id === id) return false;
  // The clone of a member keeps writing until it notices, and then begins a timeline of its own.
  if (later.timeline.isDisplaced === true && later.timeline.parent?.timeline === id) return true;
  const isUnchanged = (end: End): boolean => earlier.end.index <= end.index && earlier.end.time === end.time;
  const isNoted = later.successions.some(({ timeline, end }) => timeline === id && isUnchanged(end));
  if (isNoted || later.timeline.follows !== undefined || later.timeline.isCold === true) return isNoted;
  // Two members of release 0.3 can each create a timeline at their first start, and soon give up one of them.
  const isTwin = follows === undefined && clusterId === later.timeline.clusterId;
  if (isTwin && Math.abs(createdAt - later.timeline.createdAt) < OVERLAP_TOLERANCE_MS) {
    return earlier.last.time < Math.min(createdAt + END_TOLERANCE_MS, later.last.time);
  }
  return later.timeline.id > id && earlier.last.time <= later.first.time + OVERLAP_TOLERANCE_MS;
}

/** Returns one summary, or several if there is a fork. */
export function currentOf(all: readonly Summary[]): Summary[] {
  const current = all.filter((earlier) => !all.some((later) => replaces(later, earlier)));
  return current.length > 0 ? current : [...all];
}

export const isForked = (all: readonly Summary[]): boolean => currentOf(all).length > 1;

/** The timelines of a cluster and those that it was restored from. */
export function relativesOf(timelines: readonly Timeline[], clusterId: string): Timeline[] {
  const ids = new Set(timelines.filter((each) => each.clusterId === clusterId).map(({ id }) => id));
  // The loop also visits the IDs that it adds.
  for (const id of ids) {
    const parent = timelines.find((each) => each.id === id)?.parent;
    if (parent !== undefined) ids.add(parent.timeline);
  }
  return timelines.filter(({ id }) => ids.has(id));
}

/** True if `later` names the timeline as its parent, or as one whose place it meant to take. */
export function comesAfter(later: Summary, id: string): boolean {
  return later.timeline.parent?.timeline === id || later.successions.some(({ timeline }) => timeline === id);
}

/**
 * Returns the timeline for a standby, or undefined if the archive cannot tell. From the first timeline it goes on to
 * each successor, and at a fork it stays with the parent. `own` is the timeline of the standby's replica. `isFinal`
 * says whether the cluster of the earlier timeline has had the time to show that it is still running.
 */
export function seniorOf(
  summaries: readonly Summary[],
  own: string | undefined,
  isFinal: (later: Summary, earlier: Summary) => boolean,
): Summary | undefined {
  // Without their records, the timelines that ended long ago would each look like the first.
  const isForgotten = (each: Summary): boolean =>
    each.timeline.isCold === true && each.id !== own && summaries.some((later) => replaces(later, each));
  const all = summaries.filter((each) => each.id === each.timeline.id && !isForgotten(each));
  let senior = rootOf(all, own);
  for (const seen = new Set<Summary>(); senior !== undefined && !seen.has(senior);) {
    const earlier: Summary = senior;
    seen.add(earlier);
    const displaced = all.filter(
      ({ timeline }) => timeline.isDisplaced && timeline.parent?.timeline === earlier.id,
    );
    const replacing = all.filter((later) => replaces(later, earlier));
    // A cluster that has had to begin a new timeline is still the parent of its clones.
    const continuing = replacing.filter((later) => isSameCluster(later.timeline, earlier.timeline));
    const successors = [displaced, continuing].find(({ length }) => length > 0) ?? replacing;
    const earliest = successors.filter(
      (later) => !successors.some((other) => replaces(later, other) || comesAfter(later, other.id)),
    );
    // Members that begin timelines at the same moment can each note the other's as a predecessor.
    const first = earliest.length > 0 ? earliest : currentOf(successors);
    // Between two successors, the standby keeps to its own side instead of going back.
    const [next, ...others] = first.length > 1 ? first.filter((later) => leadsTo(later, own, all)) : first;
    if (next !== undefined && others.length === 0 && (displaced.length > 0 || isFinal(next, earlier)))
      senior = next;
    else if (first.length > 1 && own === undefined) return undefined;
  }
  return senior;
}

const leadsTo = ({ id }: Summary, own: string | undefined, all: readonly Summary[]): boolean =>
  id === own || all.some((each) => each.id === own && comesAfter(each, id));

const isSameCluster = (a: Timeline, b: Timeline): boolean =>
  a.clusterId === b.clusterId && !contradicts(a.history ?? '', b.history ?? '');

function rootOf(all: readonly Summary[], own: string | undefined): Summary | undefined {
  const predecessorOf = (later: Summary): Summary | undefined =>
    all.find((earlier) => earlier !== later && (comesAfter(later, earlier.id) || replaces(later, earlier)));
  let root = all.find(({ id }) => id === own);
  if (root === undefined) {
    // A replica whose timeline is gone may be the last one, so it gives way only to a descendant.
    const roots = all.filter(
      (each) => predecessorOf(each) === undefined && (own === undefined || comesAfter(each, own)),
    );
    return roots.length === 1 ? roots[0] : undefined;
  }
  for (const seen = new Set<Summary>(); !seen.has(root);) {
    seen.add(root);
    root = predecessorOf(root) ?? root;
  }
  return root;
}
