/**
 * The index image holds what the log and the index know about the backend's records up to a revision, without the
 * values. With an image, a start reads only later records. Without one it must read every record, including its value.
 *
 * An image is valid only until the next compaction, which may remove a key whose last record is not in the image.
 *
 * The image consists of chunks of varints. The first holds {@link IMAGE_VERSION}, the last compaction + 1, and the last
 * entry's main, sub, tombstone flag and record CRC-32C. The entries follow in log order. Each has flags, the distance
 * of main from the previous entry, and sub if any. A new key follows as its length and bytes, and a known key as its
 * number in order of first appearance. A put adds its length and, if it is its key's newest, its version, the distance
 * of its create revision, and the lease if any. The last chunks begin with {@link ORDER} and list the key numbers in
 * key order.
 */
export const IMAGE_VERSION = 1;

export const EntryFlag = { DELETE: 1, SUB: 2, NEW_KEY: 4, NEWEST: 8, LEASED: 16 } as const;

/** Marks a chunk of the key order. No entry has these flags. */
export const ORDER = 0x80;

/** Marks a key whose newest put is known, but not its version, create revision and lease. */
export const UNKNOWN_VERSION = -1;
