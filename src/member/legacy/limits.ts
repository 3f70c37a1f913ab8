/** Limits of the legacy entry and snapshot formats. */
import { SNAPSHOT_CHUNK_BYTES } from '../server/index.js';

/** Requests are encoded into slabs of this size; what is larger gets memory of its own. */
export const SLAB_BYTES = 1024 * 1024;

/** The first slab is smaller, because a follower proposes very little. */
export const SLAB_BYTES_FIRST = 64 * 1024;
export const SLAB_REQUEST_BYTES_MAX = 64 * 1024;

/** How much of the snapshot frame buffer is kept for reuse. */
export const SNAPSHOT_WRITER_BYTES_KEPT = 2 * SNAPSHOT_CHUNK_BYTES;

/** A frame holds whole records, so one may be as long as a record; longer ones are damage. */
export const SNAPSHOT_FRAME_BYTES_MAX = 512 * 1024 * 1024;
