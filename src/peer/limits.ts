/** Bounds of what members say to one another. */

/** First wait after a failed connection; doubles with each failure. A peer that restarts is back within this many times a few. */
export const BACK_OFF_MS_MIN = 10;

/** Wait after a refusal (other cluster, other member, removed): nothing that the next 100 ms would change. */
export const REFUSED_RETRY_MS = 2000;

/** Members that have connected, or are said to exist, and are in no configuration applied here. Clusters have up to 7. */
export const GUESTS_MAX = 64;

/**
 * Members that are counted one by one: all that a cluster has had in the life of a process, many times over. A client
 * that connects may have made its id up, so there is a bound.
 */
export const PEERS_COUNTED_MAX = 1024;

/** Peer URLs a member may announce. */
export const ANNOUNCED_URLS_MAX = 16;

/** Between two log lines about the same refusal. */
export const REFUSAL_LOG_MS = 10_000;

/** Distinct refusals remembered for the line above; beyond it the oldest is forgotten. */
export const REFUSALS_REMEMBERED = 256;

/**
 * A snapshot of which the receiver has taken nothing for so many election time-outs is given up: its disk hangs, though
 * it still answers pings, and others wait for their turn. Longer than the lanes' silence, as Node.js reports progress
 * only when up to a mebibyte has left.
 */
export const SNAPSHOT_STALL_FACTOR = 20;

/**
 * How long a receiver that has the whole snapshot may take to say so: it builds the index of all keys first, in slices
 * beside its clients, which for tens of millions of keys takes minutes.
 */
export const SNAPSHOT_FINISH_MS = 600_000;

/** The longest answer to a call: a lease may have a million keys. */
export const CALL_ANSWER_BYTES_MAX = 67_108_864;

/** A call that is not answered within so many election time-outs is asked again of the leader of that time. */
export const CALL_TIMEOUT_FACTOR = 2;
