import { type CallCounters, WriteProgress } from '../../../rpc/transport/index.ts';
import { WRITE_PATHS } from '../../../rpc/wire/index.ts';
import type { Member } from '../../server/index.ts';
import { BUSY_SHARE, BUSY_WINDOW_MS, STALL_ELECTION_TIMEOUTS } from './limits.ts';
import type { WriteGate } from './write-gate.ts';

/** Tells the connections of a member whether its writes have stalled. `counters` are those of its gRPC calls. */
export function writeProgressOf(
  member: Member,
  gate: Pick<WriteGate, 'count'>,
  counters: CallCounters,
): WriteProgress {
  const { clock } = member;
  const stallMs = STALL_ELECTION_TIMEOUTS * member.options.electionMs;
  const hasLongLackedLeader = (): boolean => {
    const now = clock.now();
    const period = member.times.leaderless.within(now - 2 * stallMs, now).at(-1);
    return period?.to === now && now - period.from >= stallMs;
  };
  const isImpaired = (): boolean => member.stalls.holdsUpWrites || hasLongLackedLeader();
  const isApplying = applyingMeterOf(member);
  // A transaction that visits many keys is tried out before it reaches the gate.
  const isBusy = (waitingCount: number): boolean => isApplying() || gate.count < waitingCount / 2;
  return new WriteProgress({
    clock,
    counters,
    paths: WRITE_PATHS,
    stallMs,
    isImpaired,
    isBusy,
  });
}

/** Tells whether applying entries keeps the member busy. It measures only while it is asked, so its first answer after a pause is yes. */
function applyingMeterOf({ clock, counters }: Member): () => boolean {
  let since = { at: Number.NEGATIVE_INFINITY, applyingMs: 0 };
  let isBusy = true;
  return () => {
    const now = clock.now();
    const passedMs = now - since.at;
    if (passedMs > 2 * BUSY_WINDOW_MS.max) isBusy = true;
    else if (passedMs >= BUSY_WINDOW_MS.min)
      isBusy = counters.applyingMs - since.applyingMs > passedMs * BUSY_SHARE;
    if (passedMs >= BUSY_WINDOW_MS.max) since = { at: now, applyingMs: counters.applyingMs };
    return isBusy;
  };
}
