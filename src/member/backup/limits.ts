const MEBIBYTE = 1024 * 1024;

/** The most applied entries that wait in memory for the archive. Beyond it the oldest are dropped, which leaves a gap. */
export const BUFFER_BYTES_MAX = 64 * MEBIBYTE;

/** A block is closed at this size. A replay pauses between blocks. */
export const BLOCK_BYTES = 512 * 1024;

/** The memory of a block without its entries. */
export const BLOCK_OVERHEAD_BYTES = 512;

/** The size of a segment before compression. A larger backlog is uploaded as several. */
export const SEGMENT_BYTES = 8 * MEBIBYTE;

/** The size of a part of a base snapshot before compression. One is in memory at a time. */
export const PART_BYTES = 8 * MEBIBYTE;

/** The records and bytes that one slice of a base snapshot or a hash reads, so that requests are not delayed. */
export const SLICE_RECORDS = 1024;
export const SLICE_BYTES = 256 * 1024;

/** The times of buffered entries are kept on disk in at most this many marks. More are merged. */
export const MARKS_MAX = 512;

/** A base snapshot is taken early when the log since the last one exceeds twice its size plus this, to keep restores short. */
export const LOG_BYTES_PER_BASE = 256 * MEBIBYTE;

/** The least time between two base snapshots that are taken because of the size of the log. */
export const EARLY_BASE_PAUSE_MS = 10 * 60_000;

/** Parts without a base snapshot belong to an upload that was interrupted, once they are this old. */
export const ORPHAN_AGE_MS = 24 * 3_600_000;

/** A member looks for its own log among this many of its cluster's newest timelines. */
export const CANDIDATE_TIMELINES_MAX = 4;

/** Requests that a reader keeps in flight, to hide the latency of a bucket. */
export const PREFETCH_OBJECTS = 8;

/** A replay commits its backend after this many changes or bytes. */
export const REPLAY_FLUSH_RECORDS = 32_768;
export const REPLAY_FLUSH_BYTES = 16 * MEBIBYTE;

/** An idle cluster confirms its archive once a minute. A time up to this long after the archive's end is accepted. */
export const END_TOLERANCE_MS = 2 * 60_000;

/** Timelines of release 0.3 that overlap by less than this are taken to follow one another, because clocks differ. */
export const OVERLAP_TOLERANCE_MS = 5000;

/** A restore warns if changes made more than this long before its time may be left out. A smaller step of a clock is ignored. */
export const TIME_PRECISION_MS = 1000;

/** A restored cluster starts at a multiple of this, at least a tenth of it above every revision in the archive. */
export const REVISION_STEP = 1_000_000_000;

/** This many segments are merged into one of the next level. At one a second, level 2 has 590 a week: one page of a listing. */
export const MERGED_SEGMENTS = 32;
export const MERGE_LEVELS = 2;

/** Segments that are larger together are not copied, because their size outweighs the cost of a request. */
export const MERGED_STORED_BYTES_MAX = 4 * MEBIBYTE;

/** The uploader notes a pause of this length during which it could not watch the clock. */
export const PAUSE_MS_MIN = 3000;

/** Release 0.3 notes no pauses, so a quiet period of this length between its segments may hide a step of the clock. */
export const UNNOTED_PAUSE_MS_MIN = 60_000;

/** A time is refused if the clock was off for less than this when it showed that time. Beyond it, a restore warns. */
export const REFUSED_EXCURSION_MS_MAX = 3_600_000;

/** The steps of the clock that wait in memory for the archive. Readers infer those that are dropped. */
export const STEPS_MAX = 64;

/** A member warns if its clock and the bucket's differ by more than this. */
export const CLOCK_OFFSET_MS_MAX = 60_000;

/** An idle cluster of release 0.3 shows that it is running within two heartbeats. */
export const RELEASED_RESPONSE_MS = 150_000;

/** A segment after a longer pause is announced by a head, so that the standby of an idle cluster need not list the log. */
export const ANNOUNCED_PAUSE_MS_MIN = 8000;

/** Two clusters that write to one timeline part within this time. */
export const BRANCH_MS_MAX = 60_000;

/** A step of the clock is reported for this long. */
export const STEP_REPORT_MS = 24 * 3_600_000;

/** The uploader keeps its entries until it has listed them. It lists the log early when they have this size. */
export const UNLISTED_BYTES_MAX = 4 * MEBIBYTE;

/** A verification compares at most this many hashes between two base snapshots, because each reads the whole store. */
export const HASHES_PER_BASE = 16;

/** A lost timeline is reported for the retention period, but no longer than this. */
export const LOSS_REPORT_MS_MAX = 7 * 24 * 3_600_000;

/** How often the uploader reads back what a restore needs. That takes about 17 requests. */
export const CHECK_INTERVAL_MS = 10 * 60_000;

/** After a fault, it does so at least this often, however rarely it uploads. */
export const CHECK_RETRY_MS_MAX = 10_000;

/** What goes cold again within a day is under a lifecycle rule of zero days, which another base snapshot would not escape. */
export const COLD_BASE_PAUSE_MS = 24 * 3_600_000;

/** A backup counts as one that cannot be restored once reads have timed out or met server errors for this long. */
export const OUTAGE_MS_MAX = 60_000;
