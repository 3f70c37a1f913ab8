/** The limits of etcd's peer protocol. */

/** The largest message on a stream, as in etcd. Memory is allocated only as its bytes arrive. */
export const FRAME_BYTES_MAX = 512 * 1024 * 1024;

/**
 * The most entries in one message. A leader sends 1 MiB at a time, which is a fifth of this with the smallest entries.
 */
export const ENTRIES_MAX = 1 << 20;

/** The largest posted message. Any client can reach this endpoint. */
export const POSTED_BYTES_MAX = 64 * 1024 * 1024;

/** The largest snapshot message, excluding its data. Later etcd releases have the same limit. */
export const SNAPSHOT_HEAD_BYTES_MAX = 64 * 1024 * 1024;

/** The snapshot bytes that may be buffered during a write. */
export const SNAPSHOT_WAITING_BYTES = 1024 * 1024;

/** The keepalive interval of a stream. etcd's readers expect three keepalives in five seconds. */
export const KEEPALIVE_INTERVAL_MS = 5000 / 3;

/** A stream that has been silent for this long is closed and reopened. */
export const SILENCE_MS = 5000;

/** The grace period before a silent stream is closed. After the process was paused, timers fire before data is read. */
export const DOUBT_MS = 100;

/** A stream is closed if its reader consumes nothing for this long. Node.js reports progress only for whole writes. */
export const STALL_MS = 20_000;

/** A peer must accept a connection within an election timeout plus this time, as in etcd. */
export const DIAL_MS = 1000;

/** The minimum time allowed for the TLS handshake, and again for the response. This is etcd's read timeout. */
export const RESPONSE_MS = 5000;

/** The most bytes queued for the reader of a stream. Raft never has more than this in flight to a peer. */
export const STREAM_QUEUE_BYTES_MAX = 67_108_864;

/** The most messages waiting to be posted, and the most concurrent posts, as in etcd. */
export const POSTS_WAITING_MAX = 64;
export const POSTS_MAX = 4;

/** How much of an error response is read for the log. */
export const REFUSAL_BYTES_MAX = 1024;

/** The largest body of a peer request, which holds only a few numbers. */
export const REQUEST_BYTES_MAX = 65_536;

/** A learner promotion is a membership change, so it gets the timeout of a client request, as in etcd. */
export const PROMOTION_MS = 7000;

/** The timeout for hashing all keys, which is slow. */
export const HASH_MS = 60_000;

/** The interval between probes of a peer's response time. It is short enough to keep the connection open. */
export const PROBE_MS = 4000;

/** How long a commit notification may wait for an append that carries the same index. */
export const COMMIT_NOTIFICATION_DELAY_MS = 1;

/**
 * A follower that accepts this many appends between two keepalives, which is 30 writes per second, omits repeated responses.
 * Below that they cost little, and the messages are those of plain Raft, which the Lab shows.
 */
export const BUSY_ACCEPTED_APPENDS = 100;

/** After a follower has forwarded a client request, more are expected for this long. */
export const ASKING_MS = 1000;

/** An urgent request gets a connection of its own if more requests than these use the four shared ones. */
export const URGENT_BEHIND_MAX = 2;

/** How long the confirmed renewals of a batch wait for those that need a log entry. Those are then asked for again. */
export const BATCH_REST_MS = 250;
