/** The limits of the services, each with its reason. */

/** The most keep-alives that may be queued on one stream before the client is held back. */
export const KEEP_ALIVES_WAITING_MAX = 4096;

/** Bytes in a message of a snapshot: etcd's own size. */
export const SNAPSHOT_BLOB_BYTES = 32 * 1024;

/** The bytes and records of a snapshot written between two yields. They take about half a millisecond. */
export const SNAPSHOT_SLICE_BYTES = 192 * 1024;
export const SNAPSHOT_SLICE_RECORDS = 400;

/** The records of a snapshot measured between two yields. They take about half a millisecond. */
export const SNAPSHOT_MEASURE_RECORDS = 600;

/** How long a caller may read nothing of a snapshot, whose view keeps old pages of the backend alive meanwhile. */
export const SNAPSHOT_STALL_MS = 60_000;

/** How far the hash of a snapshot may fall behind: half a millisecond of its work. */
export const SNAPSHOT_UNHASHED_BYTES_MAX = 768 * 1024;

/** Snapshots sent at the same time. Each holds a view and up to 10 MiB, so there are fewer if responses have little memory. */
export const SNAPSHOT_STREAMS_MAX = 8;
export const RESPONSE_BYTES_PER_SNAPSHOT = 48 * 1024 * 1024;

/** After calls have waited this long for their turn, one more snapshot is sent at the same time as the others. */
export const SNAPSHOT_WAIT_MS = 2000;

/** The interval for polling the backend's committed index. A commit takes two syncs. */
export const SNAPSHOT_VIEW_POLL_MS = 2;

/** The pause before a snapshot repeats a linearizable read that was turned away. */
export const SNAPSHOT_ASK_AGAIN_MS = 100;

/** How long the end of a serializable snapshot waits for a sign of a majority. A healthy cluster needs one round trip. */
export const SNAPSHOT_MAJORITY_WAIT_MS = 1000;

/** The TTL of the lease that a lock or a candidate gets if its caller gives none, as in etcd. */
export const SESSION_TTL_SECONDS = 60;

/** The bytes in one piece of a range stream, and the keys visited for it, between two yields. */
export const RANGE_STREAM_PIECE_BYTES = 64 * 1024;
export const RANGE_STREAM_PIECE_VISITS = 4096;
/** The memory that must be free for a piece, which may end with a value of the largest size. */
export const RANGE_STREAM_CLAIM_BYTES = 2 * 1024 * 1024;

/**
 * A watch stream with this many unsent bytes lets its watchers fall behind. It is small, because missed events stay in
 * the shared event log and arrive in larger responses, but it tolerates a briefly slow client.
 */
export const WATCH_QUEUE_BYTES_HIGH = 4 * 1024;

/** The first piece of every range, which completes most of them. With a record of a few kilobytes it fits a block. */
export const RANGE_START_BYTES = 60 * 1024;
export const RANGE_START_VISITS = 1000;

/**
 * A slice of a longer range, one per event-loop iteration. It takes about half a millisecond, because a put needs
 * several iterations.
 */
export const RANGE_SLICE_BYTES = 192 * 1024;
export const RANGE_SLICE_VISITS = 512;

/** The memory that a long transaction claims at first, and that each compare and operation takes in all its decoded forms. */
export const TXN_START_BYTES = 64 * 1024;
export const TXN_ITEM_BYTES = 1024;
/** So many are always accepted, which is more than etcd's default allows without nesting. */
export const TXN_ITEMS_MIN = 512;

/** A watch stream gives up memory that it has claimed if no response follows within this time. */
export const WATCH_CLAIM_MS = 500;

/** How often compactions may restart a sliced range before it is read in one step. */
export const RANGE_SLICED_ATTEMPTS = 3;

/** How long that step may take for a response in a file. It is well below the default election timeout. */
export const AT_ONCE_MS_MAX = 400;

/** gRPC encodes the length of a message in 32 bits, and its libraries accept half of that range. */
export const RESPONSE_BYTES_MAX = 2 ** 31 - 1;

/** A slow range is reported with this much of its first key. */
export const SHOWN_KEY_BYTES_MAX = 128;
