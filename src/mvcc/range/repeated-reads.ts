/**
 * Finds the records that ranges fetch from the backend again and again, as the lists of a controller do. Those are worth a place in
 * the ring; a scan of the whole store, which would push out everything else, comes back to a record only after all others.
 */
import { REMEMBERED_READS } from '../limits.js';

export class RepeatedReads {
  /** By the low bits of a key's id: the id plus 1, and {@link #bytes} when it was read. Made at the first read. */
  #reads: Float64Array | undefined;
  /** Of all reads so far. */
  #bytes = 0;

  /** Notes a read; true if the key was read before, at most `distanceBytes` of reads ago. */
  note(id: number, bytes: number, distanceBytes: number): boolean {
    this.#reads ??= new Float64Array(2 * REMEMBERED_READS);
    const reads = this.#reads;
    const at = 2 * (id % REMEMBERED_READS);
    this.#bytes += bytes;
    const isRepeated = reads[at] === id + 1 && this.#bytes - reads[at + 1]! <= distanceBytes;
    reads[at] = id + 1;
    reads[at + 1] = this.#bytes;
    return isRepeated;
  }
}
