/** The bounds of the inspection service. They keep its cost small compared with the clients' work. */

/** The most children, hits, revisions or changes of one revision in a response. */
export const PAGE_ITEMS_MAX = 1000;

/** A page ends once its keys and values have this many bytes. */
export const PAGE_BYTES_MAX = 1024 * 1024;

/** A page that reports progress ends after this time, and sooner if it has results to show. */
export const PAGE_MS_MAX = 250;
export const PAGE_WITH_RESULTS_MS_MAX = 15;
/** Each page delays the clients' requests a little, so pages without results are rarer while clients are active. */
export const BUSY_PAGE_MS_MAX = 2000;

export const PATTERN_BYTES_MAX = 256;
/** A separator is compared at every position of a key. */
export const SEPARATOR_BYTES_MAX = 16;

/** The bytes of a value that a hit shows before the match, and in all. */
export const EXCERPT_LEAD_BYTES = 30;
export const EXCERPT_BYTES = 120;

/** The most leases that are listed, the watched ranges unless a request asks for more, and the most keys that Usage names as the largest. */
export const LISTED_MAX = 100;
export const LARGEST_KEYS = 10;

/** The work between two readings of the clock, in bytes examined. It takes some tens of microseconds. */
export const STEP_BYTES = 16 * 1024;
/** The cost of reaching one key or record, and of fetching its value, in the same unit. */
export const VISIT_BYTES = 32;
export const FETCH_BYTES = 1024;
export const STEP_LEAVES = 512;

/** The length of a slice on an idle member. */
export const IDLE_SLICE_MS = 2;
/** While clients are active, slices are shorter than most requests, and the member rests after each. */
export const BUSY_SLICE_MS = 0.1;
export const BUSY_REST_MS = 4;
/** Clients count as active for this long after a read or a write. */
export const BUSY_FOR_MS = 30;

/** Further calls are refused. Each holds at most one page. */
export const RUNS_MAX = 64;

/** How often the revision is recorded with the time. */
export const REVISION_TIME_MS = 1000;
/** When the table has this many rows, it is thinned so that the error of a time stays below 1/500 of its age. */
export const REVISION_TIMES_MAX = 16_384;
export const REVISION_TIME_PRECISION = 500;

/** A peer's report is reused for this long, however many callers ask. */
export const REPORT_FRESH_MS = 200;
/** A peer counts as silent after this time, or after an election timeout if that is longer. */
export const REPORT_TIMEOUT_MS_MIN = 1000;
/** A request to a peer is abandoned after this many times that timeout. */
export const REPORT_TIMEOUT_FACTOR = 5;
/** How long a view waits for a peer that failed the last time. */
export const REPORT_RETRY_WAIT_MS = 100;
export const REPORT_BYTES_MAX = 1024 * 1024;
