/** Bounds and grain sizes of the store, each with its reason. */

/**
 * One slab of encoded records: large enough that allocation does not show (thousands of records a slab), small enough
 * that a slab is freed soon after its last record is committed.
 */
export const SLAB_BYTES = 1 << 20;

/** Encoded records kept in memory for reads when the options do not say: a cache, so a fraction of a server's memory. */
export const RING_BYTES_DEFAULT = 256 << 20;

/**
 * The ring also holds no more than so many times the newest values of all keys: most of what else would be in it has been
 * overwritten and is asked for by nobody. Written at random, seven of eight values are in there; of the others those that are
 * read come back. Below the lower bound there is nothing to save.
 */
export const RING_BYTES_PER_LIVE_BYTE = 2;
export const RING_BYTES_MIN = 8 << 20;

/**
 * The shortest record, or run of records, that an answer refers to instead of copying it. Its slab stays in memory until the answer has left, so
 * a client that does not read holds at most 64 times of what it has not read.
 */
export const LENT_BYTES_MIN = 16_384;

/** A range comes into the ring when it is read again, as far as a table of so many reads remembers it and it takes no more of the ring. */
export const REMEMBERED_READS = 16_384;
export const REPEATED_RING_SHARE = 1 / 4;

/** Freed slabs kept for reuse: one being filled, one ahead; more would only hold memory. */
export const SPARE_SLABS_MAX = 2;

/** Revisions are stored in 48 bits: at a million writes a second that is nine years, and they stay safe integers. */
export const REVISION_MAX = 2 ** 48 - 1;

/** A key's id shares a word with one flag. */
export const KEY_IDS_MAX = 2 ** 31 - 1;

/**
 * Keys that a transaction changes or looks at before others have their turn: a few milliseconds, since a key that is in no
 * cache takes more than a microsecond.
 */
export const SLICE_KEYS = 1024;

/** Changes of one revision that are read for watchers before others have their turn: about a millisecond. */
export const SCANNED_IN_REVISION_MAX = 4096;

/** Records that are handed to the backend in the time in which a key is changed. */
export const FLUSHED_PER_SLICE_KEY = 2;

/** A commit goes in parts from so many records for each key of a slice on: each part costs two syncs, so usual ones must not. */
export const FLUSHED_AT_ONCE_PER_SLICE_KEY = 10;

/**
 * Deletions of compaction that may wait for a flush; a slice waits beyond. Transactions of more than a few thousand
 * operations hold up the commits behind them.
 */
export const PENDING_DELETES_MAX = 2048;

/** Log entries that compaction looks at for the price of one deletion: a look is a few nanoseconds. */
export const SCANS_PER_DELETE = 16;

/** Records that it hashes for that price. */
export const HASHED_PER_DELETE = 8;

/** Checksums of compactions that are kept: etcd's number. */
export const COMPACTION_HASHES_MAX = 10;

/** Bytes of records hashed at once: they may have to come from the disk, some milliseconds each. The caller goes on while that is quick. */
export const HASHED_AT_ONCE_BYTES = 128 * 1024;

/** A larger store is compacted without a checksum: to read all of it would hold up the removal for minutes. */
export const HASHED_BYTES_MAX = 8 * 1024 ** 3;

/**
 * Records that a start may have to read before an image is written, if they are also more than an eighth of all records: a few
 * seconds' worth. An image takes some 10 bytes a record, and each key once.
 */
export const UNIMAGED_RECORDS_MAX = 500_000;
export const UNIMAGED_BYTES_MAX = 512 * 1024 ** 2;
export const UNIMAGED_SHARE_MAX = 1 / 8;

/** Of large values a smaller share is worth an image: once they take several times its bytes. */
export const UNIMAGED_BYTES_PER_ENTRY_MAX = 128;

/** Lengths of records that are taken from the log before others have their turn, some tenths of a millisecond; one that is read counts as many. */
export const LENGTHS_AT_ONCE = 4096;
export const LENGTHS_PER_READ = 8;
