/**
 * Detects records that ranges fetch from the backend repeatedly, as a controller's lists do. Those are worth caching in
 * the ring. A scan of the whole store, which would evict everything else, is not detected because it returns to a
 * record only after all others.
 */
import { REMEMBERED_READS } from '../limits.ts';

export class RepeatedReads {
  /**
   * Holds id + 1 and {@link #bytes} at the time of the read, indexed by the low bits of a key's id. It is allocated
   * lazily.
   */
  #reads: Float64Array | undefined;
  /** The total bytes of all reads so far. */
  #bytes = 0;

  /** Records a read. Returns true if the key was also read within the last `distanceBytes` of reads. */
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
