import type { WantedRecord } from '../backend.js';
import { PREFETCH_BYTES_MAX, PREFETCH_RECORDS_MAX, PREFETCH_VISITS_MAX } from '../limits.js';
import { putRevisionKey, REVISION_KEY_BYTES } from '../records/revision-key.js';

/** Collects the records that a range will fetch from the backend next. */
export class PrefetchList {
  readonly records: WantedRecord[] = [];
  #bytes = 0;
  #visits = 0;

  /** Counts a visited key, and returns false if the list is complete without it. */
  visit(): boolean {
    return (
      this.#visits++ < PREFETCH_VISITS_MAX &&
      this.records.length < PREFETCH_RECORDS_MAX &&
      this.#bytes < PREFETCH_BYTES_MAX
    );
  }

  add(main: number, sub: number, valueBytes: number): void {
    const key = new Uint8Array(REVISION_KEY_BYTES);
    putRevisionKey(key, 0, main, sub, false);
    this.records.push({ key, valueBytes });
    this.#bytes += valueBytes;
  }
}
