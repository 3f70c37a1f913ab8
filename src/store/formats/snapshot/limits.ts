/** The slice sizes for importing and hashing a snapshot. */

/** The records in one backend transaction, enough to make the cost of its sync negligible. */
export const IMPORT_RECORDS = 5000;

/** The bytes in one transaction, which stay in memory until it is committed. */
export const IMPORT_BYTES = 8 * 1024 * 1024;

/** Records hashed before the caller may do something else. */
export const HASH_RECORDS_PER_STEP = 2000;
