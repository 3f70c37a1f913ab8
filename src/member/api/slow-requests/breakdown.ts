/** Divides the duration of a call into steps, from the phases that the call has recorded and from the times of the member's batches. */
import type { Phase, PhaseMark, Step } from '../../../base/platform/index.ts';
import type { TimedCall } from '../../../rpc/transport/index.ts';
import type { AppendTimes, Member, Periods } from '../../server/index.ts';
import type { SliceWaits } from '../fairness/read-queue.ts';

export interface Interval {
  readonly step: Step;
  readonly from: number;
  readonly to: number;
}

export type BreakdownMember = Pick<Member, 'times' | 'isLeader'>;

/** The step for a method's own work, by the name of the method. */
const OWN_STEPS: ReadonlyMap<string, Step> = new Map([
  ['Range', 'read'],
  ['Txn', 'read'],
  ['Put', 'read'],
  ['DeleteRange', 'read'],
  ['Authenticate', 'auth'],
  ['UserAdd', 'auth'],
  ['UserChangePassword', 'auth'],
  ['Lock', 'lock'],
  ['Campaign', 'lock'],
  ['Defragment', 'backend'],
  ['Hash', 'read'],
  ['HashKV', 'read'],
]);

/** A cause that takes precedence over a step while one of its periods lasts, if that is at least `msMin` long. */
type Cause = readonly [step: Step, periods: Periods, msMin?: number];

/** A flood fills the queues and also makes timers late. Only a longer stall has another reason. */
const QUEUE_STALL_MS_MIN = 500;

function* split(interval: Interval, causes: readonly Cause[]): Generator<Interval> {
  if (interval.to <= interval.from) return;
  const [cause, ...others] = causes;
  if (cause === undefined) return yield interval;
  let { from } = interval;
  for (const period of cause[1].within(from, interval.to)) {
    if (period.to - period.from < (cause[2] ?? 0)) continue;
    yield* split({ ...interval, from, to: period.from }, others);
    yield { step: cause[0], ...period };
    from = period.to;
  }
  yield* split({ ...interval, from }, others);
}

/** A stall is a cause only while the call waits for others. At other times the call itself may have kept the process busy. */
function causesOf({ times }: BreakdownMember, phase: Phase): readonly Cause[] {
  const stall: Cause = ['stall', times.stalls];
  const election: Cause = ['election', times.leaderless];
  switch (phase) {
    case 'queue':
      return [['stall', times.stalls, QUEUE_STALL_MS_MIN], election];
    case 'log-sync':
      return [stall];
    case 'auth':
    case 'quorum':
    case 'read-index':
      return [stall, election];
    case 'catch-up':
      return [stall, election, ['log-sync', times.logWrites]];
    case 'propose':
      return [
        stall,
        election,
        ['election', times.transfers],
        ['backend', times.backendWaits],
        ['quorum', times.quorumWaits],
      ];
    default:
      return [];
  }
}

/** Until its entry is in the log, a proposal waits for the leader, or on the leader for the previous write. */
function* proposalIntervals(
  member: BreakdownMember,
  times: AppendTimes | undefined,
  from: number,
  to: number,
): Generator<Interval> {
  const bounded = (at = to, earliest = from): number => Math.min(to, Math.max(earliest, at));
  const appendedAt = bounded(times?.appendedAt);
  const durableAt = bounded(times?.durableAt, appendedAt);
  const committedAt = bounded(times?.committedAt, durableAt);
  const step = (times?.isOnLeader ?? member.isLeader) ? 'log-sync' : 'forward';
  // A proposal that was lost with an earlier leader is repeated, or else waits until it times out.
  const { leaderKnownAt } = member.times;
  const hasLostLeader = from < leaderKnownAt && leaderKnownAt <= appendedAt;
  const sentAt = hasLostLeader ? bounded(times && leaderKnownAt) : from;
  yield* split({ step: 'election', from, to: sentAt }, causesOf(member, 'log-sync'));
  yield* split({ step, from: sentAt, to: appendedAt }, causesOf(member, 'propose'));
  yield* split({ step: 'log-sync', from: appendedAt, to: durableAt }, causesOf(member, 'log-sync'));
  yield* split({ step: 'quorum', from: durableAt, to: committedAt }, causesOf(member, 'quorum'));
  yield* split({ step: 'apply', from: committedAt, to }, []);
}

/** A long read alternates with other requests. Its waits are shown as one interval, and so are its slices. */
function* sliceIntervals({ ms, since }: SliceWaits, from: number, to: number): Generator<Interval> {
  const middle = Math.min(to, from + ms + Math.max(0, to - (since ?? to)));
  yield* split({ step: 'queue', from, to: middle }, []);
  yield* split({ step: 'read', from: middle, to }, []);
}

/** Returns a call's marks, oldest first. */
export function marksOf({ mark }: Pick<TimedCall, 'mark'>): PhaseMark[] {
  const marks: PhaseMark[] = [];
  for (let each = mark; each !== undefined; each = each.previous) marks.push(each);
  return marks.reverse();
}

/** Returns consecutive intervals that end at `endedAt`. They begin at `beganAt`, or earlier if the request took time to arrive. */
export function intervalsOf(
  member: BreakdownMember,
  call: Pick<TimedCall, 'mark' | 'path'>,
  beganAt: number,
  endedAt: number,
): Interval[] {
  const marks = marksOf(call);
  if (marks[0]?.phase !== 'receive')
    marks.unshift({ phase: 'handle', at: beganAt, detail: undefined, previous: undefined });
  const ownStep = OWN_STEPS.get(call.path.slice(call.path.lastIndexOf('/') + 1)) ?? 'other';
  const intervals: Interval[] = [];
  let from = marks[0]!.at;
  for (const [at, { phase, detail }] of marks.entries()) {
    const next = marks[at + 1];
    const to = Math.max(from, Math.min(endedAt, next?.at ?? endedAt));
    if (phase === 'propose') {
      const known = next?.phase === 'apply' ? next.detail : detail;
      const times = typeof known === 'number' ? member.times.find(known) : known;
      append(intervals, proposalIntervals(member, times as AppendTimes | undefined, from, to));
    } else if (phase === 'slices') {
      append(intervals, sliceIntervals(detail as SliceWaits, from, to));
    } else {
      const step = phase === 'handle' ? ownStep : phase;
      append(intervals, split({ step, from, to }, causesOf(member, phase)));
    }
    from = to;
  }
  return intervals;
}

function append(intervals: Interval[], more: Iterable<Interval>): void {
  for (const interval of more) {
    const from = intervals.at(-1)?.step === interval.step ? intervals.pop()!.from : interval.from;
    intervals.push({ ...interval, from });
  }
}

/** Returns the total time of each step, longest first. */
export function totalsOf(intervals: readonly Interval[]): [step: Step, ms: number][] {
  const totals = new Map<Step, number>();
  for (const { step, from, to } of intervals) totals.set(step, (totals.get(step) ?? 0) + to - from);
  return [...totals].sort((a, b) => b[1] - a[1]);
}
