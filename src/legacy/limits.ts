/** Limits of the legacy entry and snapshot formats. */
import { SNAPSHOT_CHUNK_BYTES } from '../server/index.js';

/** Requests are encoded into slabs of this size; what is larger gets memory of its own. */
export const SLAB_BYTES = 1024 * 1024;

/** The first one: a member that only follows proposes hardly anything. */
export const SLAB_BYTES_FIRST = 64 * 1024;
export const SLAB_REQUEST_BYTES_MAX = 64 * 1024;

/** Memory for a frame of a state that is kept for the next one. */
export const SNAPSHOT_WRITER_BYTES_KEPT = 2 * SNAPSHOT_CHUNK_BYTES;

/** A frame holds whole records, so one may be as long as a record; longer ones are damage. */
export const SNAPSHOT_FRAME_BYTES_MAX = 512 * 1024 * 1024;
