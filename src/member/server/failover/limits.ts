/** The limits of failover, each with its reason. */

/**
 * A member that was cut off does not see its clients leave, and they may have written elsewhere since. So a write is repeated
 * only for this many election timeouts after it was sent.
 */
export const REPEAT_ELECTIONS_MAX = 3;
/** Nor is it repeated if its leader has lived this long without committing it. That leader was probably cut off with the member. */
export const UNCOMMITTED_ELECTIONS_MAX = 0.75;

/** Once a majority has lost the leader, the other voters get this many heartbeat intervals to say so. Their ticks differ by one. */
export const STRAGGLER_HEARTBEATS = 2;
/** While an early election is possible, Raft's randomized timeout is at least this many election timeouts. */
export const POSTPONED_TIMEOUT_FACTOR = 1.5;

/** A tick that is this late starts a closer look. A CPU limit stops a process for most of 100 ms. */
export const LATE_TICK_MS = 25;
/** The closer look samples the event loop at this interval, and ignores shorter delays. */
export const SAMPLE_MS = 10;
/** It judges one window at a time, which spans several periods of a CPU limit. */
export const WINDOW_MS = 750;
/** A process is starved if it is held up for the first share of a window, although it uses at most the second share of a core. */
export const STARVED_DELAY_SHARE = 1 / 3;
export const STARVED_CPU_SHARE = 0.15;
/** A member that was starved this recently is no successor. */
export const STARVED_RECENTLY_MS = 3000;

/** A leader looks for a successor after so many starved windows in a row, and hands over after one more. */
export const STARVED_WINDOWS = 2;
/** How long a follower measures the CPU time that it can get. That spans more than two periods of a CPU limit. */
export const PROBE_MS = 250;
/** A successor must get this many times the leader's CPU time, and at least this share of a core. */
export const SUCCESSOR_CPU_FACTOR = 4;
export const SUCCESSOR_CPU_SHARE_MIN = 0.25;
/** A measurement costs the follower CPU time, so the pause after all followers were asked doubles between these limits. */
export const SEARCH_PAUSE_MS_MIN = 5000;
export const SEARCH_PAUSE_MS_MAX = 300_000;
