/** When a member defragments its database and lifts NOSPACE by itself, each with its reason. */

/** The interval of the checks for free space, each of which reads a few counters of the backend. */
export const SPACE_CHECK_MS = 2000;

/** Less free space is not worth a copy. The autopilot is asked to look after small stores too. */
export const FREE_BYTES_MIN = 32 * 1024 * 1024;
export const AUTOPILOT_FREE_BYTES_MIN = 8 * 1024 * 1024;

/** Space that stays free through so many compactions is in gaps that writes do not use, or belonged to deleted keys. */
export const UNUSED_SHARE_MIN = 1 / 4;
export const UNUSED_COMPACTIONS = 3;

/** A file with this share free need not wait for further compactions. The writes are watched for this long to see if they refill it. */
export const FREE_SHARE_MIN = 1 / 2;
export const REFILL_WATCH_MS = 10_000;
/** Assumed until two compactions have been seen. It is that of Kubernetes. */
export const COMPACTION_INTERVAL_MS = 5 * 60_000;

/**
 * Deletions can leave pages mostly empty without freeing them. A copy starts when the pages per byte of records have grown by this factor
 * since the last one, or beyond what the quota forgives.
 */
export const LOOSENESS_GROWTH = 1.25;

/** The pause after each attempt. A success ends it early once clients have written this many times what it has copied. */
export const DEFRAGMENT_REST_MS = 10 * 60_000;
export const WRITTEN_PER_COPIED_MIN = 10;

/** NOSPACE is lifted below this share of the quota and of the memory for data, so that the next few writes do not raise it again. */
export const ROOM_SHARE = 0.9;
/** NOSPACE that comes back is lifted after a pause that doubles up to this. */
export const DISARM_PAUSE_MS_MAX = 5 * 60_000;
