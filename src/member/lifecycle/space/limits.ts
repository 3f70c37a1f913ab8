/** The thresholds at which a member defragments its database and disarms NOSPACE automatically, each with its reason. */

/** The interval of the checks for free space, each of which reads a few counters of the backend. */
export const SPACE_CHECK_MS = 2000;

/** Less free space is not worth a defragmentation. The autopilot is asked to look after small stores too. */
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
 * Deletions can leave pages mostly empty without freeing them. A defragmentation starts when the pages per byte of
 * records have grown by this factor since the last one, or beyond what the quota forgives.
 */
export const LOOSENESS_GROWTH = 1.25;

/**
 * From this share of the quota on, pages that count towards it are worth a defragmentation that can be expected to free
 * a tenth of them.
 */
export const NEAR_QUOTA_SHARE = 0.8;
export const NEAR_QUOTA_GAIN = 0.1;
/** While such a defragmentation is awaited, writes pass until the pages in use reach this multiple of the quota. */
export const AWAITED_PAGES_PER_QUOTA_MAX = 2;

/** The pause after each attempt. A success ends it early once clients have written this many times what it has copied. */
export const DEFRAGMENT_REST_MS = 10 * 60_000;
export const WRITTEN_PER_COPIED_MIN = 10;
/** The pause after a failure is only this long during NOSPACE, which has stopped the writes that may have caused the failure. */
export const ALARM_REST_MS = 15_000;

/**
 * NOSPACE is disarmed below this share of the quota and of the memory for data, so that the next few writes do not
 * raise it again.
 */
export const ROOM_SHARE = 0.9;
/**
 * Without the autopilot enough space must have been free for this long, so that a script that disarms the alarm itself
 * still finds it.
 */
export const ROOM_WAIT_MS = 10_000;
/** NOSPACE that is likely to come back at once is disarmed after a pause that doubles up to this. */
export const DISARM_PAUSE_MS_MAX = 5 * 60_000;

/** A disk has enough free space again when this multiple of the reserved disk space is free. */
export const DISK_ROOM_RESERVES = 2;
/** A record can take twice its size in pages. */
export const PAGES_PER_RECORD_MAX = 2;
/**
 * Free pages stop counting as free space once the file has grown by this multiple of the reserved disk space in spite
 * of them.
 */
export const NEEDLESS_GROWTH_RESERVES = 1 / 4;
