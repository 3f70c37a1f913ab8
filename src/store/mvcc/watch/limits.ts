/** The limits of the watch machinery, each with its reason. */

/** A segment of the event log is closed at this size: small enough that dropping the oldest frees in fine steps. */
export const SEGMENT_BYTES = 256 * 1024;

/** A segment is closed while it still has this much space, so that a last revision of usual size does not make it grow. */
export const SEGMENT_SLACK_BYTES = 16 * 1024;

/**
 * The bytes that the event log keeps for readers that lag slightly. Readers that lag further use the store's history,
 * which costs more time but no memory. The log is kept only while there are watchers.
 */
export const LOG_BYTES_DEFAULT = 16 * 1024 * 1024;

/**
 * The same limit while no watcher lags. A watcher starts to lag at the newest revision, and the larger limit applies
 * from then on.
 */
export const LOG_BYTES_AT_THE_FRONT = 1024 * 1024;

/** A revision with more events is read from the history, which can be done in slices. */
export const LOGGED_EVENTS_MAX = 4096;

/** Revisions in one response to a watcher that catches up: etcd's number, which its clients' buffers are made for. */
export const RESPONSE_REVISIONS_MAX = 1000;

/**
 * A catch-up response ends at the first revision boundary at or beyond this size. A stalled reader holds that much
 * besides its transport's queue, and there may be thousands of them. It equals a client's initial window, and larger
 * responses gain nothing.
 */
export const RESPONSE_BYTES_TARGET = 64 * 1024;

/** The minimum response size, even for a reader that can accept less. The excess is buffered. */
export const RESPONSE_BYTES_MIN = 4 * 1024;

/** An upper bound on the size of a response without its events. */
export const RESPONSE_ENVELOPE_BYTES = 256;

/** A response with more events or bytes than this is assembled in slices. */
export const EVENTS_AT_ONCE_MAX = 4096;
export const BYTES_AT_ONCE_MAX = 2 * 1024 * 1024;

/** The memory that an event takes in a segment besides its bytes. */
export const EVENT_OVERHEAD_BYTES = 32;

/** Such a slice takes well under a millisecond. An uncached previous value takes a few microseconds. */
export const LONG_EVENTS_PER_STEP_MAX = 4096;
export const PREVIOUS_VALUES_PER_STEP_MAX = 256;

/** The watchers removed from the catch-up per slice. Each takes a few microseconds. */
export const DISMISSALS_PER_STEP_MAX = 128;

/** The responses and bytes delivered per slice. They take well under a millisecond. */
export const DELIVERIES_PER_STEP_MAX = 1024;
export const DELIVERY_BYTES_PER_STEP_MAX = 128 * 1024;

/** The streams served per slice. They take 0.1 to 0.2 ms, because each is usually a write to a separate connection. */
export const READERS_PER_STEP_MAX = 8;

/**
 * A watcher that has fallen behind gets a response for each revision, as in etcd, because some clients read only the first
 * event. Revisions are joined if more watchers than this are behind, or if they lack more responses than the second
 * number, which take some tens of milliseconds.
 */
export const SEPARATE_WATCHERS_MAX = 512;
export const SEPARATE_RESPONSES_MAX = 32_768;

/** The most lagging watchers that are served from the event log without pauses. More would raise write latency. */
export const NEAR_WATCHERS_MAX = 256;

/** The history records examined per slice. A backend scan takes 0.3 to 1.5 us per record. */
export const SCAN_RECORDS_PER_STEP_MAX = 256;
export const SCAN_BYTES_PER_STEP_MAX = 128 * 1024;

/** A batch from the history ends after this many records, or a few milliseconds, so that other watchers get their turn. */
export const SCAN_RECORDS_PER_BATCH_MAX = 8192;

/** A watcher reads the history by itself if the sweep has this many times as far to go. That adds little work. */
export const SWEEP_DISTANCE_FACTOR = 16;

/** The logged events examined per slice. They are in memory and take 0.1 us each. */
export const LOG_EVENTS_PER_STEP_MAX = 2048;

/** The assignments of an event to a watcher per slice. Each takes about 50 ns. */
export const ASSIGNMENTS_PER_STEP_MAX = 4096;
