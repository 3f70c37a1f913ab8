/** The limits of the deadlines of writes, each with its reason (docs/decisions/0028-deadlines-of-writes.md). */

/** A leader's clock runs at least this fast, by a follower's. NTP slews each of them by at most 0.05%. */
export const LEADER_RATE_MIN = 0.999;

/** A follower uses the best timestamp of this period and the one before. Older ones would hide that the leader's clock has lost time. */
export const TIMESTAMP_PERIOD_MS = 1000;

/** A write whose client may leave unseen is sent again only this long after its arrival. That is enough for an early election. */
export const UNSEEN_REPEAT_MS = 500;
