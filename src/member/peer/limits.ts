/** The limits that both peer protocols share. */

/**
 * The first delay after a failed connection, which doubles with each failure. A restarting peer is back within a few
 * delays.
 */
export const BACK_OFF_MS_MIN = 10;

/** The delay after a rejection (wrong cluster, wrong member, removed), which a quick retry would not change. */
export const REFUSED_RETRY_MS = 2000;

/** The most members that are known but in no configuration applied here. A cluster has up to 7 members. */
export const GUESTS_MAX = 64;

/**
 * The most peers with their own counters, far more than a cluster has during the life of a process. The limit exists
 * because a client can connect with a made-up id.
 */
export const PEERS_COUNTED_MAX = 1024;

/** The most peer URLs that a member may announce. */
export const ANNOUNCED_URLS_MAX = 16;

/** The minimum time between two log lines about the same error. */
export const REFUSAL_LOG_MS = 10_000;

/** How many distinct errors are remembered for that purpose. The oldest is forgotten first. */
export const REFUSALS_REMEMBERED = 256;

/**
 * A snapshot is aborted if the receiver consumes nothing for this many election timeouts. Its disk may hang while it
 * still responds to pings, and other snapshots are waiting. This is longer than the lanes' silence timeout, because
 * Node.js reports progress only after up to 1 MiB has been sent.
 */
export const SNAPSHOT_STALL_FACTOR = 20;

/**
 * How long a receiver may take to confirm a complete snapshot. It first builds the key index in the background, which
 * takes minutes for tens of millions of keys.
 */
export const SNAPSHOT_FINISH_MS = 600_000;

/** The largest response to a call. A lease may have a million keys. */
export const CALL_RESPONSE_BYTES_MAX = 67_108_864;

/** A call without a response after this many election timeouts is retried with the current leader. */
export const CALL_TIMEOUT_FACTOR = 2;

/** The most leases in one batch of renewals: what one client stream may have waiting, and at most 44 KiB. */
export const RENEWALS_PER_BATCH_MAX = 4096;

/** The pause between batches for each one in flight. If responses take 100 ms, about five are in flight. */
export const BATCH_PAUSE_MS = 5;

/** The longest such pause, which is small against the shortest TTL. */
export const BATCH_PAUSE_MS_MAX = 200;
