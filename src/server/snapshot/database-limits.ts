/** Grain sizes, each with its reason. */

/** Records looked at for their sizes before others get their turn: some tenths of a millisecond. */
export const MEASURE_RECORDS = 2000;

/** And their bytes: in a store larger than the memory the event loop waits while the disk reads them. */
export const MEASURE_BYTES = 128 * 1024;

/** Records, and bytes of them, that are written or taken in before others get their turn: as much. */
export const SLICE_RECORDS = 500;
export const SLICE_BYTES = 64 * 1024;

/** Memory for pages that is kept for the next ones; a large value is written at once. */
export const PAGES_BYTES_KEPT = 4 * SLICE_BYTES;
