/** The limits of hiding a stalled disk, each with its reason (docs/decisions/0023-a-stalled-disk.md). */

/** A write counts as stalled after this many election timeouts. Shared storage stalls all members within that time. */
export const STALL_ELECTIONS = 1 / 2;
/** A stalled leader waits for this many election timeouts after the other disks have worked, in case its own resumes too. */
export const STALL_GRACE_ELECTIONS = 1 / 4;

/** A leader hands over at this share of its backlog, so that it is usually gone before it has to hold proposals back. */
export const HANDOVER_BACKLOG_SHARE = 3 / 4;

/** A leader's log lags if it lacks an entry that was committed this long ago. A healthy disk is rarely that late. */
export const LAG_MS_MIN = 50;
/** A leader gives way when its disk has lagged for this long, which leaves time to be gone within a minute. */
export const LAGGING_MS_MAX = 55_000;
/** Time without a lag takes back this share of itself, so that a disk which lags for more than a third of the time gives way. */
export const LAG_RECOVERY_SHARE = 1 / 2;

/** A member that turns clients away serves them again after it has kept up for this many election timeouts. */
export const RETURN_ELECTIONS = 2;

/** The appends in flight to a follower that hides stalls. The limit on their bytes still applies, and each takes 256 more. */
export const HIDING_INFLIGHT_MESSAGES_MAX = 32_768;
