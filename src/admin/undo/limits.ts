/**
 * Keys per range request. Values can be over a megabyte each, so pages begin short. etcd walks the rest of the range for
 * each page, so they grow while they are small.
 */
export const PAGE_KEYS = 256;
export const PAGE_KEYS_MAX = 4096;
export const SMALL_PAGE_BYTES = 512 * 1024;

/** A plan is held in memory, with the old and the current value of each changed key. */
export const PLAN_BYTES_DEFAULT = 1024 * 1024 * 1024;

/** The memory of a planned change, without its key and values. */
export const CHANGE_OVERHEAD_BYTES = 560;

/** A server ignores a progress request while the watch is catching up, so the request is repeated. */
export const PROGRESS_REQUEST_MS = 50;

/** A proxy may never answer a progress request, so the search for later deletions ends after this much silence. */
export const WATCH_SILENCE_MS = 5000;

/** Plans that are begun before one fails because the present that it was reading has been compacted. */
export const PLAN_TRIES = 3;

/** Times in a row that a transaction may fail although none of its keys is found changed afterwards. */
export const UNEXPLAINED_FAILURES_MAX = 3;

/** The search for what an undo leaves out reads the history of all keys, so it ends after this many revisions, or this time. */
export const CHECKED_REVISIONS_MAX = 10_000;
export const CHECK_TIMEOUT_MS = 10_000;

/** The left-out keys that are known by name. The inspection service lists no more for one revision. */
export const LEFT_OUT_KEYS_MAX = 1000;

/** A rename is taken to have ended if this many revisions do not continue it. */
export const RENAME_GAP_REVISIONS = 200;
