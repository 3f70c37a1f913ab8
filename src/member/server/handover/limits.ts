/** The limits of voluntary handovers, each with its reason. */

/** The priority of a member that states none, such as etcd. */
export const DEFAULT_LEADER_PRIORITY = 1;
/** A cluster has few members, so this leaves room between their priorities. */
export const LEADER_PRIORITY_MAX = 1000;

/** While priorities differ, a follower reports its health at this interval, and the leader judges it. */
export const REVIEW_MS = 500;
/** A report counts for this long, and two heartbeat intervals. A quiet follower ticks less often than it reports. */
export const REPORT_VALID_MS = 3 * REVIEW_MS;
/** A member that was about to stop is no successor for this long. A stop takes less time. */
export const STOPPING_MS = 60_000;

/** A successor for priority must have been healthy for this long, which outlasts a start that fails soon. */
export const PROBATION_MS = 10_000;
/** A leader with priority 0 waits only until the successor has reported a few times. */
export const ARBITER_PROBATION_MS = 1500;

/** Handovers for priority are counted over this time, whether they succeed or not. */
export const ATTEMPT_WINDOW_MS = 3_600_000;
/** The most in that time. The last one is reserved for a leader with priority 0. */
export const ATTEMPTS_MAX = 6;
/** The pause after the first, second and later handovers to one member. The first two allow for ordinary restarts. */
export const ATTEMPT_PAUSES_MS: readonly number[] = [15_000, 30_000, 300_000, 900_000, 1_800_000];

/** A leader that an operator has chosen ignores priorities for this long, which is enough to restart a host. */
export const CHOSEN_MS = 600_000;
/** It even stays for this long if it is starved. */
export const CHOSEN_STARVED_MS = 60_000;
