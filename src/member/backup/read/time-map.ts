/**
 * Finds the place in a timeline at which it was a given time. The times in an archive are not in order if a clock has
 * stepped, so the log is cut into periods in which they are. Decision 15 has the rules.
 */
import type { SegmentName } from '../format/names.ts';
import type { ClockJump } from '../format/notes.ts';
import {
  PAUSE_MS_MIN,
  REFUSED_EXCURSION_MS_MAX,
  TIME_PRECISION_MS,
  UNNOTED_PAUSE_MS_MIN,
} from '../limits.ts';

/** A segment, or the base snapshot with which a run begins. */
export type Stamped = Pick<SegmentName, 'firstIndex' | 'index' | 'firstTime' | 'time' | 'link' | 'writer'>;

/** The clock went from `from` to `to` while the log went from the entry `afterIndex` to `index`. */
export interface Period {
  readonly afterIndex: number;
  index: number;
  readonly from: number;
  to: number;
  /** True if the jump after it was a step that a member saw. */
  endsWithStep: boolean;
  /** `wrong` if the clock seems to have been off both from the past and from the future, and `doubtful` if from one. */
  clock: 'right' | 'doubtful' | 'wrong';
}

export type TimePlace =
  | { readonly kind: 'found'; readonly period: Period }
  /** The clock showed the time in all of these periods. */
  | { readonly kind: 'repeated'; readonly periods: readonly Period[] }
  /** The clock was wrong at that time, or jumped over it. The periods are those on both sides. */
  | { readonly kind: 'skipped'; readonly periods: readonly Period[] }
  | { readonly kind: 'outside' };

const lengthOf = ({ from, to }: Period): number => to - from;

/** A time, and the member whose clock showed it. */
type Reading = Pick<Stamped, 'time' | 'writer'>;

/** `log` is in order and not empty. The last state lasted until `end`. */
export function periodsOf(log: readonly Stamped[], jumps: readonly ClockJump[], end: Reading): Period[] {
  const periods: Period[] = [];
  const begin = (index: number, time: number): void =>
    void periods.push({
      afterIndex: index,
      index,
      from: time,
      to: time,
      endsWithStep: false,
      clock: 'right',
    });
  let lastWriter = log[0]!.writer;
  /** How far each member's clock was ahead of the one that came after it. */
  const aheadMs = new Map<string, number>();
  const changeWriter = (writer: string, jumpMs: number): void => {
    if (writer === lastWriter) return;
    if (jumpMs < -PAUSE_MS_MIN) aheadMs.set(lastWriter, -jumpMs);
    // The return to a clock that was ahead is no quiet period.
    if (jumpMs >= (aheadMs.get(writer) ?? Number.POSITIVE_INFINITY) - TIME_PRECISION_MS)
      periods.at(-1)!.endsWithStep = true;
    aheadMs.delete(writer);
    lastWriter = writer;
  };
  const advance = (time: number, writer: string, isUnnoted = false): void => {
    const period = periods.at(-1)!;
    // Members that upload at the same time note no pause between their clocks.
    const ownPauseMs = isUnnoted ? UNNOTED_PAUSE_MS_MIN : Number.POSITIVE_INFINITY;
    const pauseMs = writer === lastWriter ? ownPauseMs : PAUSE_MS_MIN;
    const isJump = time < period.to - TIME_PRECISION_MS || time > period.to + pauseMs;
    changeWriter(writer, time - period.to);
    if (isJump) begin(period.index, time);
    else period.to = Math.max(period.to, time);
  };
  begin(log[0]!.index, log[0]!.time);
  let next = 0;
  for (const [i, before] of log.entries()) {
    const after = log[i + 1];
    const between: ClockJump[] = [];
    for (; next < jumps.length && jumps[next]!.index < (after?.index ?? Number.POSITIVE_INFINITY); next++) {
      if (liesBetween(jumps[next]!, before, after)) between.push(jumps[next]!);
    }
    for (const { from, to, isStep, writer } of joinPauses(between, after?.writer)) {
      const { to: reached } = periods.at(-1)!;
      const isBack = from > reached + UNNOTED_PAUSE_MS_MIN && Math.abs(to - reached) <= PAUSE_MS_MIN;
      // The member has written a base snapshot before its note, so its clock is already in use.
      if (isBack && !isStep && writer === lastWriter) continue;
      // A pause begins with the last time in the archive, whoever wrote that.
      advance(from, isStep ? writer : lastWriter);
      periods.at(-1)!.endsWithStep = isStep;
      changeWriter(writer, to - from);
      begin(before.index, to);
    }
    advance(after?.firstTime ?? end.time, (after ?? end).writer, (after ?? before).link === '');
    if (after === undefined) break;
    advance(after.time, after.writer);
    periods.at(-1)!.index = after.index;
  }
  markExcursions(periods, 1);
  markExcursions(periods, -1);
  return periods;
}

function liesBetween(
  { index, to, isStep, writer }: ClockJump,
  before: Stamped,
  after: Stamped | undefined,
): boolean {
  if (index < before.index || index >= (after?.firstIndex ?? before.index + 1)) return false;
  // Two members can upload at once, and a note is about the clock of one.
  if (after === undefined || writer === before.writer || writer === after.writer) return true;
  return !isStep && to <= after.firstTime && after.firstTime - to <= UNNOTED_PAUSE_MS_MIN && to < before.time;
}

/** Members that start together each note a pause, and a crash can repeat one. No entry lies between them. */
function joinPauses(jumps: readonly ClockJump[], nextWriter: string | undefined): ClockJump[] {
  const joined: ClockJump[] = [];
  for (const jump of jumps) {
    const last = joined.at(-1);
    if (last === undefined || last.isStep || jump.isStep) joined.push(jump);
    else if (last.writer !== nextWriter || jump.writer === nextWriter)
      joined[joined.length - 1] = { ...jump, from: last.from };
  }
  return joined;
}

/** Marks the periods between a jump and the jumps that take it back. */
function markExcursions(periods: readonly Period[], direction: 1 | -1): void {
  for (let i = direction > 0 ? 0 : periods.length - 1; periods[i] !== undefined;) {
    let offset = 0;
    let isMeasured = true;
    let j = i + direction;
    for (; periods[j] !== undefined; j += direction) {
      const later = Math.max(j, j - direction);
      offset += periods[later]!.from - periods[later - 1]!.to;
      isMeasured &&= periods[later - 1]!.endsWithStep;
      // Any part of a pause may have been real time.
      if (offset >= -TIME_PRECISION_MS && (!isMeasured || offset <= TIME_PRECISION_MS)) break;
    }
    if (periods[j] === undefined) j = i + direction;
    for (i += direction; i !== j; i += direction)
      periods[i]!.clock = periods[i]!.clock === 'right' ? 'doubtful' : 'wrong';
  }
}

/**
 * What the steps between a period and the next trusted one add to its times, at the most. It is NaN if no step borders
 * on the period.
 */
function correctionOf(periods: readonly Period[], at: number, direction: 1 | -1): number {
  let [correction, most] = [0, 0];
  for (let i = at; periods[i]!.clock !== 'right'; i += direction) {
    const earlier = Math.min(i, i + direction);
    if (!periods[earlier]!.endsWithStep) return i === at ? Number.NaN : most;
    correction += direction * (periods[earlier + 1]!.from - periods[earlier]!.to);
    most = direction < 0 ? Math.max(most, correction) : Math.min(most, correction);
  }
  return most;
}

/** How far the clock at the end is behind what it showed a short while before, without having been found wrong then. */
export function setBackMs(periods: readonly Period[]): number {
  let [offset, lowest, elapsedMs] = [0, 0, 0];
  for (let i = periods.length - 1; i > 0; i--) {
    const [before, period] = [periods[i - 1]!, periods[i]!];
    elapsedMs += lengthOf(period);
    if (elapsedMs > REFUSED_EXCURSION_MS_MAX) break;
    offset += period.from - before.to;
    // Any part of a pause may have been real time.
    if (!before.endsWithStep) offset = Math.min(offset, 0);
    if (before.clock === 'right') lowest = Math.min(lowest, offset);
  }
  return -lowest;
}

export function placeOf(periods: readonly Period[], time: number): TimePlace {
  const shown: Period[] = [];
  let around: Period[] = [];
  for (const [i, period] of periods.entries()) {
    const next = periods[i + 1];
    if (period.from <= time && time <= period.to) shown.push(period);
    if (next === undefined || time <= period.to || time >= next.from) continue;
    const from = period.to + correctionOf(periods, i, -1);
    const to = next.from + correctionOf(periods, i + 1, 1);
    // A pause that was inferred from names can reach into the first segment after it.
    const pause: Period = {
      ...period,
      afterIndex: period.index,
      index: next.index,
      from,
      to,
      clock: 'right',
    };
    if (!period.endsWithStep && from <= time && time <= to) shown.push(pause);
    else around = [period, next];
  }
  // A pause of no length does not make a time ambiguous.
  const distinct = shown.filter(
    (period, i) => !(shown[i + 1]?.afterIndex === period.index && shown[i + 1]!.from >= period.to),
  );
  if (distinct.length === 0)
    return around.length > 0 ? { kind: 'skipped', periods: around } : { kind: 'outside' };
  const trusted = distinct.filter(({ clock }) => clock === 'right');
  if (distinct.length === 1) {
    const period = distinct[0]!;
    const jumpMs = Math.abs(period.from - (periods[periods.indexOf(period) - 1]?.to ?? 0));
    // A clock that is only seconds off still gives about the right state.
    if (period.clock !== 'wrong' || jumpMs <= PAUSE_MS_MIN || lengthOf(period) > REFUSED_EXCURSION_MS_MAX) {
      return { kind: 'found', period };
    }
    return { kind: 'skipped', periods: distinct };
  }
  const [period] = trusted;
  const isOutweighed = (other: Period): boolean =>
    other === period || other.clock === 'wrong' || lengthOf(other) < lengthOf(period!);
  // Nothing shows that a pause was real time, so it outweighs no period that has entries.
  if (trusted.length !== 1 || !periods.includes(period!) || !distinct.every(isOutweighed))
    return { kind: 'repeated', periods: distinct };
  return { kind: 'found', period: period! };
}

/** A jump of the clock after the entry `index`. */
export type Jumped = Pick<ClockJump, 'index' | 'from' | 'to'>;

/**
 * Returns the jumps that leave it open whether the clock was right at the entry `index`. A step that is not taken back
 * may have made the clock right or wrong, and nothing measures a jump back during a pause.
 */
export function openJumps(periods: readonly Period[], noted: readonly ClockJump[], index: number): Jumped[] {
  const steps = noted.filter(({ isStep }) => isStep);
  const sides = [steps.filter((step) => step.index < index), steps.filter((step) => step.index >= index)];
  const open = sides.filter(
    (side) => Math.abs(side.reduce((sum, { from, to }) => sum + to - from, 0)) > TIME_PRECISION_MS,
  );
  const unmeasured = periods.slice(1).flatMap(({ afterIndex, from: to }, i) => {
    const { to: from, endsWithStep } = periods[i]!;
    return !endsWithStep && to < from - PAUSE_MS_MIN ? [{ index: afterIndex, from, to }] : [];
  });
  return [...open.flat(), ...unmeasured].sort((a, b) => a.index - b.index);
}
