/** Sizes of the write-ahead log, each with its reason. */

/** A full-grown segment. Large enough that a roll is rare, small enough that releasing one frees disk soon. */
export const SEGMENT_BYTES_MAX = 64 * 1024 * 1024;

/** The first segment: it is filled before the member is ready, in a few milliseconds. */
export const SEGMENT_BYTES_FIRST = 4 * 1024 * 1024;

/** Each new segment is this many times the last one, up to the maximum: small stores stay small on disk. */
export const SEGMENT_GROWTH = 2;

/**
 * The least and the most bytes that are written at once while a segment is prepared. Linux caches what one write brings as
 * one unit, and charges the process for all of it whenever a frame touches it. So a log with small frames gets small slices.
 */
export const PREPARE_SLICE_BYTES_MIN = 16 * 1024;
export const PREPARE_SLICE_BYTES = 256 * 1024;

/**
 * A prepared segment is synced in steps of this size. One sync at the end would delay the log's own writes, and a sync per
 * slice would constantly commit the file system's journal.
 */
export const PREPARE_SYNC_BYTES = 1024 * 1024;

/** A preparation that is this far behind writes as much at once, with one sync. */
export const PREPARE_BEHIND_BYTES = 4 * PREPARE_SYNC_BYTES;

/** Preparation begins when the current segment is this full, so that a short-lived or idle log prepares nothing. */
export const PREPARE_FROM_FRACTION = 0.5;

/** The next segment is ready when the current one is this full, so that a burst cannot easily overtake it. */
export const PREPARE_UNTIL_FRACTION = 0.9;

/** The largest frame. Its length field has 32 bits, and typed arrays and single writes are limited to about 2 GiB. */
export const FRAME_BYTES_MAX = 1024 * 1024 * 1024;

/** The encoding buffer is freed after a batch larger than this. */
export const BUFFER_BYTES_KEPT = 8 * 1024 * 1024;

/** Bytes that are read at once at start. Longer frames are read whole. */
export const READ_WINDOW_BYTES = 1024 * 1024;
