/** The limits of hiding a stalled disk, each with its reason (docs/decisions/0023-a-stalled-disk.md). */

// The times after which the log counts as slow for some purpose, from the shortest up. Only `disk-stalls.ts` applies them.

/** A leader's log lags if it lacks an entry that was committed this long ago. A healthy disk is rarely that late. */
export const LAG_MS_MIN = 50;
/** A follower's log is too slow for a leader if a write takes this long, and so many times as long as on the leader. */
export const SLOW_FOLLOWER_MS = 100;
export const SLOW_FOLLOWER_FACTOR = 2;
/** A member whose log write has taken this many heartbeat intervals could not save a vote in time for an early election. */
export const VOTE_HEARTBEATS = 2;
/** The log holds up clients if most recent writes took the first time, or the current one has taken the second. */
export const SLOW_LOG_MS = 250;
export const STUCK_LOG_MS = 800;
/** A write counts as stalled after this many election timeouts. Shared storage stalls all members within that time. */
export const STALL_ELECTIONS = 1 / 2;
/** A leader that cannot hide a stall hands over once the write has taken this many election timeouts. */
export const OVERDUE_ELECTIONS = 1;

/** A stalled leader waits for this many election timeouts after the other disks have worked, in case its own resumes too. */
export const STALL_GRACE_ELECTIONS = 1 / 4;

/** Followers report a stalled backend only to their leader, so a new one waits this many election timeouts for their reports. */
export const REPORTS_ELECTIONS = 1 / 2;

/** A leader hands over at this share of its backlog, so that it is usually gone before it has to hold proposals back. */
export const HANDOVER_BACKLOG_SHARE = 3 / 4;

/** A leader gives way when its disk has lagged for this long, which leaves time to be gone within a minute. */
export const LAGGING_MS_MAX = 55_000;
/** Time without a lag takes back this share of itself, so that a disk which lags for more than a third of the time gives way. */
export const LAG_RECOVERY_SHARE = 1 / 2;

/** The appends in flight to a follower that hides stalls. The limit on their bytes still applies, and each takes 256 more. */
export const HIDING_INFLIGHT_MESSAGES_MAX = 32_768;

/** Once no load from the database has ended for this long, the calls that need one are sent to another member. */
export const HUNG_LOAD_MS = 1000;
