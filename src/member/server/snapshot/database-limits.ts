/** The slice sizes for sending and receiving a database. */

/** The records measured between two yields to the event loop. They take a fraction of a millisecond. */
export const MEASURE_RECORDS = 2000;

/** The bytes measured between two yields. In a store larger than memory, reading them blocks the event loop. */
export const MEASURE_BYTES = 128 * 1024;

/** The records and bytes written or received between two yields. They take about a millisecond. */
export const SLICE_RECORDS = 500;
export const SLICE_BYTES = 256 * 1024;

/** The bytes in one write to the spool, which costs a round trip to another thread. */
export const SPOOLED_BYTES = 1024 * 1024;

/** How much of the page buffer is kept for reuse. A large value is written in one piece and may need more. */
export const PAGES_BYTES_KEPT = 2 * SLICE_BYTES;
