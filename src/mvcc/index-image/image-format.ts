/**
 * The index image: what log and index know of the backend's records up to a revision, without their values. A start that has
 * one reads only later records; without it each record must be read, and its value lies on the way to the next one.
 *
 * It is good as long as nothing was compacted since: then a key may be gone whose last record it has not seen.
 *
 * Chunks of varints. The first: {@link IMAGE_VERSION}, the last compaction + 1, and of the last entry main, sub, 1 for a tombstone,
 * and the CRC-32C of its record. Then entries in the log's order: flags, distance of main to the entry before, sub if any; of
 * a key that is met for the first time its length and bytes, else its number in the order of their first entries; of a put
 * its length, and, if it is the newest of its key, its version, the distance of its create revision, and the lease if any.
 * Last, in chunks that begin with {@link ORDER}, the numbers of all keys in the order of the keys.
 */
export const IMAGE_VERSION = 1;

export const EntryFlag = { DELETE: 1, SUB: 2, NEW_KEY: 4, NEWEST: 8, LEASED: 16 } as const;

/** No entry has such flags. */
export const ORDER = 0x80;

/** In the key table: the newest put of the key is known, but not its life. */
export const UNKNOWN_VERSION = -1;
