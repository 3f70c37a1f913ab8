/** The limits of leases, each with its reason. */

/** Longest time to live in seconds; etcd's bound, from its duration type. */
export const LEASE_TTL_MAX = 9_000_000_000;

/** With this many leases, a new leader spreads their deadlines, because that many clients need time to reconnect. */
export const SPREAD_LEASES_MIN = 1000;

/** How many leases may expire per second after a leader change. It is far less than can be revoked in a second. */
export const SPREAD_ENDS_PER_SECOND = 5000;

/**
 * No checkpoint is made below this remaining TTL. It would not be worth a log entry, because a new leader adds an
 * election timeout anyway.
 */
export const CHECKPOINT_TTL_MIN = 8;

/**
 * A member that starts counts a lease from its last checkpoint, so one that is not kept alive gets a checkpoint within this
 * time. It leaves ten seconds of five minutes for an election and for rounding.
 */
export const CHECKPOINT_INTERVAL_MS = 290_000;
/** Those checkpoints are made at multiples of this time, so that many leases share an entry. */
export const CHECKPOINT_STEP_MS = 30_000;

/** The delay before a revocation is retried, in case the request was lost. It is etcd's interval. */
export const REVOKE_RETRY_MS = 3000;
