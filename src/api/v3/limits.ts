/** Every bound of the services, with its reason. */

/** Keep-alives of one stream that wait for those before them: beyond, the client is held back. */
export const KEEP_ALIVES_WAITING_MAX = 4096;

/** Bytes in a message of a snapshot: etcd's own size. */
export const SNAPSHOT_BLOB_BYTES = 32 * 1024;

/** Bytes and records of a snapshot prepared before other requests have their turn: about half a millisecond. */
export const SNAPSHOT_SLICE_BYTES = 192 * 1024;
export const SNAPSHOT_SLICE_RECORDS = 400;

/** Records of a snapshot measured before other requests have their turn: about half a millisecond. */
export const SNAPSHOT_MEASURE_RECORDS = 600;

/** How long a caller may read nothing of a snapshot, whose view keeps old pages of the backend alive meanwhile. */
export const SNAPSHOT_STALL_MS = 60_000;

/** How far the hash of a snapshot may fall behind: half a millisecond of its work. */
export const SNAPSHOT_UNHASHED_BYTES_MAX = 768 * 1024;

/** Snapshots sent at the same time: each holds a view. */
export const SNAPSHOT_STREAMS_MAX = 8;

/** Between two looks at how far the backend has committed, which takes two syncs. */
export const SNAPSHOT_VIEW_POLL_MS = 2;

/** How long the lease lives that a lock or a candidate is given if its caller brings none: etcd's. */
export const SESSION_TTL_SECONDS = 60;

/** Bytes in a piece of a range stream, and keys looked at for one, before other requests have their turn. */
export const RANGE_STREAM_PIECE_BYTES = 64 * 1024;
export const RANGE_STREAM_PIECE_VISITS = 4096;

/**
 * Unsent bytes of a watch stream from which on its watchers are left to fall behind. Little, since what they miss stays in
 * the event log, once for all of them, and comes in larger responses; enough for a client that is slow for a moment.
 */
export const WATCH_QUEUE_BYTES_HIGH = 4 * 1024;

/**
 * The cost of reads in one turn of the event loop before further ones wait for the next, in bytes of answers: about a
 * millisecond. A key that is looked at costs as much as copying so many bytes; what costs less than a few kilobytes is not
 * counted.
 */
export const TURN_COST_MAX = 1024 * 1024;
export const KEY_VISIT_COST = 128;
export const READ_COST_COUNTED = 4096;

/** The first piece of every range: most are over then. With a record of a few kilobytes it fits a block. */
export const RANGE_START_BYTES = 60 * 1024;
export const RANGE_START_VISITS = 1000;

/** A slice of those that are longer, one slice a turn: about half a millisecond, since a put takes several turns. */
export const RANGE_SLICE_BYTES = 192 * 1024;
export const RANGE_SLICE_VISITS = 512;

/** After so many slices a long read lets others pass: about eight megabytes. */
export const SLICES_IN_A_ROW = 48;

/** Attempts to read a range that compactions overtake, before it is read in one turn. */
export const RANGE_SLICED_ATTEMPTS = 3;

/** gRPC announces the length of a message in 32 bits, and its libraries take half of that. */
export const ANSWER_BYTES_MAX = 2 ** 31 - 1;
