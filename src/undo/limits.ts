/** Keys per range request. Values can be over a megabyte each, so pages are short. */
export const PAGE_KEYS = 256;

/** etcd's default for `--max-txn-ops`. */
export const TXN_OPERATIONS_DEFAULT = 128;

/** Stays below etcd's default request limit of 1.5 MiB. A larger key gets a transaction of its own. */
export const TXN_BYTES_MAX = 1024 * 1024;

/** The encoding of a guard and an operation, without the key and the value. */
export const OPERATION_OVERHEAD_BYTES = 48;

/** A plan is held in memory, with the old and the current value of each changed key. */
export const PLAN_BYTES_DEFAULT = 1024 * 1024 * 1024;

/** The memory of a planned change, without its key and values. */
export const CHANGE_OVERHEAD_BYTES = 512;

/** A server ignores a progress request while the watch is catching up, so the request is repeated. */
export const PROGRESS_REQUEST_MS = 50;
