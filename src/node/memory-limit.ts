/** How much memory there is, and what clients may have of it: what the log and the store need must be left. */
import { totalmem } from 'node:os';

/** Of requests that wait for the log, and again of those that are still on their way in. */
const REQUEST_BYTES_MAX = 256 * 1024 * 1024;
const REQUEST_SHARE = 1 / 16;
/** Some of the largest requests there are by default. */
const REQUEST_BYTES_MIN = 8 * 1024 * 1024;

/** The machine's, or what the process's control group may have. */
export function memoryBytes(): number {
  // Without a limit it is 0, or more than there is.
  const limit = process.constrainedMemory();
  return limit > 0 ? Math.min(limit, totalmem()) : totalmem();
}

export function requestBytesMax(memory = memoryBytes()): number {
  return Math.max(REQUEST_BYTES_MIN, Math.min(REQUEST_BYTES_MAX, Math.floor(memory * REQUEST_SHARE)));
}
