const MEBIBYTE = 1024 * 1024;

/** The most applied entries that wait in memory for the archive. Beyond it the oldest are dropped, which leaves a gap. */
export const BUFFER_BYTES_MAX = 64 * MEBIBYTE;

/** A block is closed at this size. A replay pauses between blocks. */
export const BLOCK_BYTES = 512 * 1024;

/** The memory of a block without its entries. */
export const BLOCK_OVERHEAD_BYTES = 512;

/** The size of a segment before compression. A larger backlog is uploaded as several. */
export const SEGMENT_BYTES = 8 * MEBIBYTE;

/** The size of a part of a base before compression. One is in memory at a time. */
export const PART_BYTES = 8 * MEBIBYTE;

/** The records and bytes that one slice of a base or a hash reads, so that requests are not delayed. */
export const SLICE_RECORDS = 1024;
export const SLICE_BYTES = 256 * 1024;

/** The times of buffered entries are kept on disk in at most this many marks. More are merged. */
export const MARKS_MAX = 512;

/** A base is taken early when the log since the last one exceeds twice its size plus this, to keep restores short. */
export const LOG_BYTES_PER_BASE = 256 * MEBIBYTE;

/** The least time between two bases that are taken because of the size of the log. */
export const EARLY_BASE_PAUSE_MS = 10 * 60_000;

/** Parts without a base belong to an upload that was interrupted, once they are this old. */
export const ORPHAN_AGE_MS = 24 * 3_600_000;

/** A member looks for its own history among this many of its cluster's newest timelines. */
export const CANDIDATE_TIMELINES_MAX = 4;

/** Requests that a reader keeps in flight, to hide the latency of a bucket. */
export const PREFETCH_OBJECTS = 8;

/** A replay commits its backend after this many changes or bytes. */
export const REPLAY_FLUSH_RECORDS = 32_768;
export const REPLAY_FLUSH_BYTES = 16 * MEBIBYTE;

/** An idle cluster confirms its archive once a minute. A time up to this long after the archive's end is accepted. */
export const END_TOLERANCE_MS = 2 * 60_000;

/** Timelines that overlap by less than this are taken to follow one another, because clocks differ. */
export const OVERLAP_TOLERANCE_MS = 5000;

/** A restore warns if changes made more than this long before its time may be left out. */
export const TIME_PRECISION_MS = 1000;

/** A restored cluster starts at a multiple of this, at least a tenth of it above every revision in the archive. */
export const REVISION_STEP = 1_000_000_000;
