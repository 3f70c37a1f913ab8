/** The limits and slice sizes of the store, each with its reason. */

/**
 * The size of a slab of encoded records. It is large enough to make allocation negligible (thousands of records per
 * slab) and small enough that a slab is freed soon after its last record is committed.
 */
export const SLAB_BYTES = 1 << 20;

/** The default size of the in-memory record cache, which is a fraction of a server's memory. */
export const RING_BYTES_DEFAULT = 256 << 20;

/**
 * The ring is also limited to this multiple of the live data, because most of the rest would be overwritten values that
 * nobody reads. With random writes it then holds seven of eight live values, and the others return when they are read.
 * Below the minimum there is nothing worth saving.
 */
export const RING_BYTES_PER_LIVE_BYTE = 2;
export const RING_BYTES_MIN = 4 << 20;

/**
 * How the ring follows its reads. It settles where about one byte is missed for every fifteen that are written, which adds
 * little to the cost of those writes.
 */
export const RING_GROWTH_PER_MISSED_BYTE = 4;
export const RING_LOSS_PER_ADDED_BYTE = 1 / 4;

/** Misses below 4 MiB a second cost too little CPU time to be worth memory. A lookup counts as this many bytes. */
export const RING_LOSS_BYTES_PER_MS = 16 * 1024;
export const RING_LOOKUP_BYTES = 1024;

/**
 * The shortest record, or run of records, that a response references instead of copying. Its slab stays in memory until
 * the response is sent, so a client that does not read pins at most 64 times its unread bytes.
 */
export const LENT_BYTES_MIN = 16_384;

/**
 * A range is cached in the ring when it is read again, provided that a table of this many reads still remembers it and
 * it needs no more than the share of the ring below.
 */
export const REMEMBERED_READS = 16_384;
export const REPEATED_RING_SHARE = 1 / 4;

/**
 * A transaction puts its tombstones into the ring, where watchers read them fastest, until this many bytes wait for the
 * backend. Later ones are encoded from the index when they are needed, so that deleting everything needs little memory.
 */
export const RING_TOMBSTONE_BYTES_MAX = 2 << 20;

/** The buffers in which a flush encodes those tombstones. */
export const TOMBSTONE_BUFFER_BYTES = 64 * 1024;

/** A part of a long commit ends after this many bytes. */
export const FLUSHED_PART_BYTES_MAX = 2 << 20;

/**
 * The memory for each key beyond the index, which a start needs to sort the keys, and a revocation to sort those of its
 * lease.
 */
export const SORTING_BYTES_PER_KEY = 16;

/** The freed slabs kept for reuse: one to fill and one in reserve. More would only hold memory. */
export const SPARE_SLABS_MAX = 2;

/** Revisions are stored in 48 bits: at a million writes a second that is nine years, and they stay safe integers. */
export const REVISION_MAX = 2 ** 48 - 1;

/** A key's id shares a word with one flag. */
export const KEY_IDS_MAX = 2 ** 31 - 1;

/**
 * The keys that a transaction changes or visits between two yields. They take a few milliseconds, because an uncached
 * key takes more than a microsecond.
 */
export const SLICE_KEYS = 1024;

/** The changes of one revision that are read for watchers between two yields. They take about a millisecond. */
export const SCANNED_IN_REVISION_MAX = 4096;
/** Matching a key from the index takes about this part of the time for reading its record. */
export const SKIPPED_RECORD_WEIGHT = 1 / 8;

/** How many records can be passed to the backend in the time it takes to change one key. */
export const FLUSHED_PER_SLICE_KEY = 2;

/**
 * A commit is split into parts from this many records per key of a slice. Each part costs two syncs, so ordinary
 * commits must stay below it.
 */
export const FLUSHED_AT_ONCE_PER_SLICE_KEY = 10;

/**
 * A compaction pauses once this many deletions wait for a flush, because long transactions delay later commits. A flush
 * with many puts takes more, or else a slow disk would add records faster than it removes them.
 */
export const PENDING_DELETES_MIN = 2048;
export const PENDING_DELETES_PER_PUT = 2;
export const PENDING_DELETES_MAX = 16_384;

/** Few records of this average size share a page, so each deletion writes about one, wherever it is in the file. */
export const LARGE_RECORD_BYTES = 1000;
export const LARGE_DELETES_MIN = 256;

/** How many log entries a compaction can scan for the cost of one deletion. Each takes a few nanoseconds. */
export const SCANS_PER_DELETE = 16;

/** How many records it can hash for that cost, or how many of their bytes. */
export const HASHED_PER_DELETE = 8;
export const HASHED_BYTES_PER_DELETE = 1024;

/**
 * The work that a put earns a compaction, in deletions, and the bytes of hashing that each of its bytes earns. A put costs most
 * if its key is deleted again: 3.4 deletions, and its key is hashed twice. Its value is hashed once, and counts again when it is
 * removed, because few large records fit into a commit. The surplus pays for the pass over the live records.
 */
export const EARNED_PER_PUT = 5;
export const EARNED_PER_BYTE = 3;

/** How many compaction hashes are kept, as in etcd. */
export const COMPACTION_HASHES_MAX = 10;

/**
 * The bytes of records hashed in one step. Each may need a disk read of several milliseconds. The caller continues
 * while steps are fast.
 */
export const HASHED_AT_ONCE_BYTES = 128 * 1024;

/** A hash's scan passes over so many bytes that it does not need. Beyond that, a new scan is cheaper. */
export const SCAN_SKIPPED_BYTES_MAX = 16 * 1024;

/** A larger store is compacted without a hash, because reading all of it would delay the removal by minutes. */
export const HASHED_BYTES_MAX = 8 * 1024 ** 3;

/**
 * An image is written once a start would have to read this many records, which takes a few seconds, if they are also
 * more than an eighth of all records. An image needs about 10 bytes per record, plus each key once.
 */
export const UNIMAGED_RECORDS_MAX = 500_000;
export const UNIMAGED_BYTES_MAX = 512 * 1024 ** 2;
export const UNIMAGED_SHARE_MAX = 1 / 8;

/** With large values a smaller share justifies an image, once they are several times its size. */
export const UNIMAGED_BYTES_PER_ENTRY_MAX = 128;

/**
 * The record lengths taken from the log between two yields, in a fraction of a millisecond. A record that must be read
 * counts as several.
 */
export const LENGTHS_AT_ONCE = 4096;
export const LENGTHS_PER_READ = 8;

/**
 * How far a reader looks ahead of a missing page. Other readers queue behind its loads, their pages must stay in a small page
 * cache until they are used, and looking takes a slice.
 */
export const LOOK_AHEAD_MISSES_MAX = 64;
export const LOOK_AHEAD_BYTES_MAX = 4 * 1024 * 1024;
export const LOOK_AHEAD_RECORDS_MAX = 1024;
/** A request waits until this much of its values is cached at once. More might never be, and is read on the main thread. */
export const LOADED_BYTES_MAX = 16 * 1024 * 1024;

/**
 * bbolt fits two records of these lengths, with their revision keys, into a page of 4 KiB. With its checksum, each takes a whole page
 * of lmdb. At every other length, lmdb needs at most half as many pages again as bbolt.
 */
export const HALF_PAGE_RECORD_BYTES = { min: 2022, max: 2024 } as const;
