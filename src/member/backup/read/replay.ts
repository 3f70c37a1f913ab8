/** Rebuilds the state at a target from the best base snapshot and the log after it. */
import { timeText } from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { Archive } from '../archive.ts';
import { ArchiveDamageError, BackupError, ColdObjectError } from '../errors.ts';
import type { BaseName, Point } from '../format/names.ts';
import { BlockCursor } from '../format/segment.ts';
import { TIME_PRECISION_MS } from '../limits.ts';
import type { Workspace } from '../ports.ts';
import { type Chain, passes, readChain } from './chain.ts';
import { type ExactTarget, type Target, targetText } from './choice.ts';
import { Replica, type StopRule } from './replica.ts';
import { endOf, pointText, type Run, runsOf, type Summary } from './summary.ts';
import { entryAtTime } from './times.ts';

export interface ReplayParts {
  readonly archive: Archive;
  readonly workspace: Workspace;
  /** Receives the current step, and the share of it that is done. */
  readonly onProgress?: ((step: string, share: number) => void) | undefined;
  /** Receives what the user should know about the result. */
  readonly warn: (message: string) => void;
}

type ReadParts = Omit<ReplayParts, 'workspace'>;

/** A target that is in the order of the log. Times are not. */
type Stop = Exclude<ExactTarget, { kind: 'time' }>;

function isAfter(point: Point, stop: Stop): boolean {
  if (stop.kind === 'latest') return false;
  return stop.kind === 'index' ? point.index > stop.index : point.revision > stop.revision;
}

function isAt(point: Point, stop: Stop): boolean {
  if (stop.kind === 'index') return point.index === stop.index;
  return stop.kind === 'revision' && point.revision === stop.revision;
}

/** Resolves with the state, which the caller removes. If a base snapshot is damaged, the replay starts from an earlier one. */
export async function replayTo(parts: ReplayParts, summary: Summary, target: ExactTarget): Promise<Replica> {
  const { archive, workspace, onProgress, warn } = parts;
  const stop = await stopOf(parts, summary, target);
  let damage: ArchiveDamageError | undefined;
  for (const base of summary.bases.filter((each) => !isAfter(each, stop)).toReversed()) {
    let replica: Replica | undefined;
    try {
      const plan = await planFrom(parts, summary, base, stop);
      const report = (share: number): void => onProgress?.('downloading the base snapshot', share);
      replica = await Replica.load(archive, workspace, summary.timeline, base, { onProgress: report });
      await applyPlan(parts, replica, plan, stop);
      assert(stop.kind !== 'index' || replica.point.index <= stop.index, 'a replay ends at its target');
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

async function stopOf({ archive, warn }: ReadParts, summary: Summary, target: ExactTarget): Promise<Stop> {
  const { last, end, split } = summary;
  if (target.kind === 'latest' && split !== undefined) return { kind: 'index', index: last.index };
  if (target.kind !== 'time') return target;
  const { index, isAtRunEnd } = await entryAtTime(archive, summary, target.time, warn);
  if (isAtRunEnd && index < (split === undefined ? end : last).index) {
    const gap = await gapAfter(archive, summary, index);
    // The time of a gap says nothing about the times after the clock was set back.
    const isSetBack = summary.jumps.some(
      (jump) => jump.index === index && jump.to < jump.from && jump.to <= target.time,
    );
    if (gap === undefined || target.time > gap.time || isSetBack) {
      const base = summary.bases.findLast((each) => each.index <= index)!;
      const [run] = await runsOf(archive, summary, base, index);
      throw holeError(summary, target, endOf(run!), gap !== undefined);
    }
  } else if (isAtRunEnd && index === last.index && target.time > last.time + TIME_PRECISION_MS) {
    warn(`the archive ends at ${timeText(last.time)}; any later changes are not included`);
  }
  return { kind: 'index', index };
}

/** Finds the state that a target stands for from the log alone, without rebuilding it. */
export async function locate(parts: ReadParts, summary: Summary, target: Target): Promise<Point> {
  const stop = await stopOf(parts, summary, target);
  const base = summary.bases.findLast((each) => !isAfter(each, stop)) ?? summary.bases[0]!;
  const plan = await planFrom(parts, summary, base, stop);
  if (!isAfter(endOf(plan), stop) || plan.chain.length === 0) return endOf(plan);
  let point: Point = plan.chain.at(-2) ?? base;
  const isBeyond = stopRuleOf(stop, () => point.revision);
  let cold: ColdObjectError | undefined;
  for await (const { segment, blocks, damage } of readChain(parts.archive, plan.chain.slice(-1))) {
    if (damage !== undefined && segment.level === 0) throw damage;
    if (damage instanceof ColdObjectError) cold = damage;
    if (segment.firstIndex > point.index + 1) break;
    for (const block of blocks ?? []) {
      for (const entry = new BlockCursor(block); entry.next();) {
        if (entry.index <= point.index) continue;
        if (isBeyond(entry, block)) return point;
        if (entry.revision !== undefined)
          point = { index: entry.index, revision: entry.revision, time: entry.time };
        else if (stop.kind === 'revision' && block.revision > stop.revision) {
          throw new BackupError(
            `${targetText(target)} was archived after a restart, and only \`quoinutl restore\` can find it: use revision ${point.revision} or ${block.revision}`,
          );
        }
      }
    }
  }
  if (cold !== undefined) throw cold;
  throw new BackupError(
    `${targetText(target)} cannot be found: the log is damaged after ${pointText(point)}`,
  );
}

/** Lists the segments up to the stop. It fails before anything is downloaded if the stop is behind a gap. */
async function planFrom(
  { archive, warn }: ReadParts,
  summary: Summary,
  base: BaseName,
  stop: Stop,
): Promise<Run> {
  const bound = summary.bases.find((each) => isAfter(each, stop))?.index;
  const run = (await runsOf(archive, summary, base, bound))[0]!;
  const [first] = run.chain;
  // The replay compares a base snapshot with the segment that overlaps it, unless the replay ends at that snapshot.
  const isUncompared = first !== undefined && first.firstIndex <= base.index && isAt(base, stop);
  if (run.isDisputed === true || (isUncompared && !(await passes(archive, [first], base)))) {
    warn(
      `two clusters have written to timeline ${summary.id} around ${pointText(base)}, so the state may be that of either`,
    );
  }
  const crossing = run.chain.findIndex((segment) => isAfter(segment, stop));
  if (crossing >= 0) return { base, chain: run.chain.slice(0, crossing + 1) };
  const last = endOf(run);
  if (last.index >= summary.end.index || isAt(last, stop)) return run;
  const hasGap = (await gapAfter(archive, summary, last.index)) !== undefined;
  if (stop.kind !== 'latest' || !hasGap || summary.bases.some(({ index }) => index > last.index)) {
    throw holeError(summary, stop, last, hasGap);
  }
  warn(`the changes after ${pointText(last)} cannot be restored, because the backup was interrupted there`);
  return run;
}

async function gapAfter(archive: Archive, { timeline }: Summary, index: number) {
  return (await archive.gaps(timeline.id)).find((gap) => gap.afterIndex <= index && gap.index > index);
}

function holeError({ id, bases }: Summary, target: ExactTarget, last: Point, isGap: boolean): BackupError {
  const next = bases.find(({ index }) => index > last.index);
  const cause = isGap ? 'the backup has a gap there' : `the segment with entry ${last.index + 1} is missing`;
  const later = next === undefined ? '' : `, and again from ${pointText(next)}`;
  return new BackupError(
    `${targetText(target)} cannot be restored: ${cause}. Timeline ${id} can be restored up to ${pointText(last)}${later}`,
  );
}

/** A revision stands for the last moment at which the store had it. */
function stopRuleOf(stop: Stop, revision: () => number): StopRule {
  if (stop.kind === 'latest') return () => false;
  if (stop.kind === 'index') return ({ index }) => index > stop.index;
  return (entry, block) => (entry.revision ?? block.revision) > stop.revision && revision() >= stop.revision;
}

async function applyPlan(parts: ReplayParts, replica: Replica, plan: Run, stop: Stop): Promise<void> {
  const { base, chain } = plan;
  const last = endOf(plan);
  const isBeyond = stopRuleOf(stop, () => replica.machine.store.revision);
  const report = (): void =>
    parts.onProgress?.('replaying the log', (replica.point.index - base.index) / (last.index - base.index));
  const { isStopped, damage } = await applyChain(parts.archive, replica, chain, isBeyond, report);
  if (isStopped || replica.point.index >= last.index || isAt(replica.point, stop)) return;
  throw new BackupError(
    `${damage?.message ?? `entry ${replica.point.index + 1} is missing`}. The log before it can be restored up to ${pointText(replica.point)}`,
  );
}

/** Applies the segments that continue the replica's state. `damage` is why it got no further. */
export async function applyChain(
  archive: Archive,
  replica: Replica,
  chain: Chain,
  isBeyond: StopRule,
  onApplied: () => void = () => {},
): Promise<{ readonly isStopped: boolean; readonly damage: ArchiveDamageError | undefined }> {
  let damage: ArchiveDamageError | undefined;
  for await (const { segment, blocks, damage: found } of readChain(archive, chain)) {
    if (segment.index <= replica.point.index) continue;
    if (segment.firstIndex > replica.point.index + 1) break;
    damage = found ?? replica.conflictWith(segment, blocks);
    if (damage !== undefined) continue;
    if (await replica.apply(segment, blocks!, isBeyond)) return { isStopped: true, damage: undefined };
    onApplied();
  }
  return { isStopped: false, damage };
}
