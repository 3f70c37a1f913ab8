/** Rebuilds the state at a target from the best base and the log after it. */
import { timeText } from '../../platform/index.js';
import type { Archive } from '../archive.js';
import { ArchiveDamageError, BackupError } from '../errors.js';
import type { BaseName, Point, SegmentName } from '../format/names.js';
import { type Block, BlockCursor } from '../format/segment.js';
import { TIME_PRECISION_MS } from '../limits.js';
import type { Workspace } from '../ports.js';
import { prefetched } from './prefetch.js';
import { Replica, type StopRule } from './replica.js';
import { type ExactTarget, pointText, reach, type Summary, type Target, targetText } from './timelines.js';

export interface ReplayParts {
  readonly archive: Archive;
  readonly workspace: Workspace;
  /** Receives the current step, and the share of it that is done. */
  readonly onProgress?: ((step: string, share: number) => void) | undefined;
  /** Receives what the user should know about the result. */
  readonly warn: (message: string) => void;
}

interface Plan {
  readonly base: BaseName;
  readonly segments: readonly SegmentName[];
  /** Where the segments end. */
  readonly last: Point;
}

function isAfter(point: Point, target: ExactTarget): boolean {
  if (target.kind === 'latest') return false;
  if (target.kind === 'index') return point.index > target.index;
  return target.kind === 'time' ? point.time > target.time : point.revision > target.revision;
}

function isAt(point: Point, target: ExactTarget): boolean {
  if (target.kind === 'index') return point.index === target.index;
  return target.kind === 'revision' && point.revision === target.revision;
}

/** Resolves with the state, which the caller removes. If a base is damaged, the replay starts from an earlier one. */
export async function replayTo(parts: ReplayParts, summary: Summary, target: ExactTarget): Promise<Replica> {
  const { archive, workspace, onProgress, warn } = parts;
  let damage: ArchiveDamageError | undefined;
  for (const base of summary.bases.filter((each) => !isAfter(each, target)).toReversed()) {
    let replica: Replica | undefined;
    try {
      const plan = await planFrom(parts, summary, base, target);
      const report = (share: number): void => onProgress?.('downloading the base snapshot', share);
      replica = await Replica.load(archive, workspace, summary.timeline, base, report);
      await applyPlan(parts, replica, plan, target);
      if (damage !== undefined) warn(`${damage.message}; an earlier base snapshot was used instead`);
      return replica;
    } catch (error) {
      await replica?.remove();
      if (!(error instanceof ArchiveDamageError) || replica !== undefined) {
        throw error instanceof BackupError && damage !== undefined ? damage : error;
      }
      damage ??= error;
    }
  }
  throw damage ?? new BackupError(`${targetText(target)} is outside the archive`);
}

/** Finds the state that a target stands for from the log alone, without rebuilding it. */
export async function locate(
  parts: Omit<ReplayParts, 'workspace'>,
  summary: Summary,
  target: Target,
): Promise<Point> {
  const base = summary.bases.findLast((each) => !isAfter(each, target)) ?? summary.bases[0]!;
  const { segments, last } = await planFrom(parts, summary, base, target);
  if (!isAfter(last, target) || segments.length === 0) return last;
  let point = reach(base, segments.slice(0, -1));
  const isBeyond = stopRuleOf(parts, target, () => point.revision);
  for (const block of await parts.archive.readSegment(segments.at(-1)!)) {
    for (const entry = new BlockCursor(block); entry.next(); ) {
      if (entry.index <= point.index) continue;
      if (isBeyond(entry, block)) return point;
      if (entry.revision !== undefined)
        point = { index: entry.index, revision: entry.revision, time: entry.time };
      else if (target.kind === 'revision' && block.revision > target.revision) {
        throw new BackupError(
          `${targetText(target)} was archived after a restart, and only \`quoinutl restore\` can find it: use revision ${point.revision} or ${block.revision}`,
        );
      }
    }
  }
  return point;
}

/** Lists the segments up to the target. It fails before anything is downloaded if the target is behind a gap. */
async function planFrom(
  { archive, warn }: Omit<ReplayParts, 'workspace'>,
  summary: Summary,
  base: BaseName,
  target: ExactTarget,
): Promise<Plan> {
  const { id } = summary.timeline;
  const segments: SegmentName[] = [];
  let last: Point = base;
  let highestIndex = Math.max(summary.last.index, summary.head?.index ?? 0);
  for await (const segment of archive.segments(id, base.index + 1)) {
    highestIndex = Math.max(highestIndex, segment.index);
    if (segment.firstIndex > last.index + 1) continue;
    segments.push(segment);
    last = segment;
    if (isAfter(last, target)) return { base, segments, last };
  }
  const plan = { base, segments, last };
  if (highestIndex <= last.index) {
    if (target.kind === 'time' && target.time > summary.last.time + TIME_PRECISION_MS) {
      warn(`the archive ends at ${timeText(summary.last.time)}; any later changes are not included`);
    }
    return plan;
  }
  if (isAt(last, target)) return plan;
  const gap = (await archive.gaps(id)).find(
    (each) => each.afterIndex <= last.index && each.index > last.index,
  );
  if (target.kind === 'time' && gap !== undefined && target.time <= gap.time) return plan;
  const next = summary.bases.find(({ index }) => index > last.index);
  if (target.kind === 'latest' && gap !== undefined && next === undefined) {
    warn(`the changes after ${pointText(last)} cannot be restored, because the backup was interrupted there`);
    return plan;
  }
  const cause =
    gap === undefined ? `the segment with entry ${last.index + 1} is missing` : 'the backup has a gap there';
  const later = next === undefined ? '' : `, and again from ${pointText(next)}`;
  throw new BackupError(
    `${targetText(target)} cannot be restored: ${cause}. Timeline ${id} can be restored up to ${pointText(last)}${later}`,
  );
}

/** A revision stands for the last moment at which the store had it. */
function stopRuleOf(
  { warn }: Pick<ReplayParts, 'warn'>,
  target: ExactTarget,
  revision: () => number,
): StopRule {
  if (target.kind === 'latest') return () => false;
  if (target.kind === 'index') return ({ index }) => index > target.index;
  if (target.kind === 'revision') {
    return (entry, block) =>
      (entry.revision ?? block.revision) > target.revision && revision() >= target.revision;
  }
  return (entry, { since }) => {
    if (entry.time <= target.time) return false;
    if (since < target.time - TIME_PRECISION_MS) {
      warn(
        `the uploading member was out of touch with its cluster until ${timeText(entry.time)}, ` +
          'so the times of the changes before that are not exact, and some may be left out',
      );
    }
    return true;
  };
}

async function applyPlan(
  parts: ReplayParts,
  replica: Replica,
  plan: Plan,
  target: ExactTarget,
): Promise<void> {
  const { base, segments, last } = plan;
  const isBeyond = stopRuleOf(parts, target, () => replica.machine.store.revision);
  const report = (): void =>
    parts.onProgress?.('replaying the log', (replica.point.index - base.index) / (last.index - base.index));
  const { isStopped, damage } = await applySegments(parts.archive, replica, segments, isBeyond, report);
  if (isStopped || replica.point.index === last.index || isAt(replica.point, target)) return;
  throw new BackupError(
    `${damage?.message}. The log before it can be restored up to ${pointText(replica.point)}`,
  );
}

/** Applies the segments that continue the replica's state. A damaged one is skipped, because another may overlap it. */
export async function applySegments(
  archive: Archive,
  replica: Replica,
  segments: readonly SegmentName[],
  isBeyond: StopRule,
  onApplied: () => void = () => {},
): Promise<{ readonly isStopped: boolean; readonly damage: ArchiveDamageError | undefined }> {
  let damage: ArchiveDamageError | undefined;
  for (const [segment, read] of prefetched(segments, (each) => archive.readSegment(each))) {
    if (segment.firstIndex > replica.point.index + 1) continue;
    let blocks: Block[];
    try {
      blocks = await read;
    } catch (error) {
      if (!(error instanceof ArchiveDamageError)) throw error;
      damage ??= error;
      continue;
    }
    if (await replica.apply(segment.name, blocks, isBeyond)) return { isStopped: true, damage: undefined };
    damage = undefined;
    onApplied();
  }
  return { isStopped: false, damage };
}
