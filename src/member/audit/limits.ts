/** The limits of the audit log, each with its reason. docs/guides/audit.md and docs/reference/audit.md state them. */

/** A longer key, name or error is cut. Kubernetes' keys have a few hundred bytes at most. */
export const TEXT_BYTES_MAX = 1024;
/** The keys of one line take at most this many characters, which is enough for a transaction with 128 operations in each branch. */
export const KEYS_LENGTH_MAX = 48 * 1024;
/** The same for a call that was denied or has failed. */
export const REFUSED_KEYS_LENGTH_MAX = 2560;

/** Lines are collected for this long, or up to this many characters, because each write to a file costs as much CPU time as a request. */
export const FLUSH_MS = 1000;
export const PENDING_LENGTH_MAX = 256 * 1024;
/** They are passed on in chunks of about this size, which a pipe takes whole. */
export const CHUNK_LENGTH = 4000;

/** In each period, a host and all hosts together get so many lines for denials and anonymous failures. The rest are summarized at its end. */
export const DENIAL_PERIOD_MS = 5000;
export const DENIALS_PER_HOST_MAX = 50;
export const DENIALS_MAX = 500;
/** Further combinations of host, user and operation share one summary. */
export const SUMMARIES_MAX = 100;
