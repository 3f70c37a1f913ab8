import { type CallCounters, WriteProgress } from '../../../rpc/transport/index.js';
import { WRITE_PATHS } from '../../../rpc/wire/index.js';
import type { Member } from '../../server/index.js';
import { SLOW_LOG_MS, STALL_ELECTION_TIMEOUTS, STUCK_LOG_MS } from './limits.js';

/** Tells the connections of a member whether its writes have stalled. `counters` are those of its gRPC calls. */
export function writeProgressOf(member: Member, counters: CallCounters): WriteProgress {
  const { clock } = member;
  const stallMs = STALL_ELECTION_TIMEOUTS * member.options.electionMs;
  const isLogSlow = (): boolean =>
    member.logStalledMs > STUCK_LOG_MS || member.counters.logWriteSeconds.recentSeconds * 1000 > SLOW_LOG_MS;
  const hasLongLackedLeader = (): boolean => {
    const now = clock.now();
    const period = member.times.leaderless.within(now - 2 * stallMs, now).at(-1);
    return period?.to === now && now - period.from >= stallMs;
  };
  const isImpaired = (): boolean => isLogSlow() || hasLongLackedLeader();
  return new WriteProgress({ clock, counters, paths: WRITE_PATHS, stallMs, isImpaired });
}
