/**
 * Keeps records that must come from the disk from holding up the thread (decision 10). A range prefetches its scattered
 * records in the background, and a pass in revision order reads ahead. All of this changes only the timing, and nothing
 * happens with a backend that has no disk.
 */
import type { BackendDisk, WantedRecord } from '../backend.js';
import {
  FETCHES_PER_CLOCK_READING,
  PASS_CHECK_BYTES,
  PASS_RECORD_BYTES,
  RANGE_SLICE_MS_MAX,
} from '../limits.js';
import type { RecordSource } from './record-source.js';
import { putRevisionKey, REVISION_KEY_BYTES } from './revision-key.js';

export class ColdReads {
  /** True if the last slice ended because the next records are probably on the disk. */
  needsPrefetch = false;
  readonly #disk: BackendDisk | undefined;
  readonly #source: RecordSource;
  /** True from a slice that waited for the disk until a prefetch that did not. Ranges then prefetch without trying first. */
  #isCold = false;
  #rangeWaits = 0;
  /** The source's count of fetches when the slice began, and when it is checked next. */
  #first = 0;
  #checkAt = Number.POSITIVE_INFINITY;
  #prefetched = 0;
  /** When the first record had been fetched, or −1. A slice that needs no backend never reads the clock. */
  #began = -1;
  #passWaits = 0;
  #passBytesLeft = PASS_CHECK_BYTES;

  constructor(disk: BackendDisk | undefined, source: RecordSource) {
    this.#disk = disk;
    this.#source = source;
  }

  /** Begins a slice of a range whose next `prefetched` records from the backend are in memory. */
  beginSlice(prefetched: number): void {
    if (this.#disk === undefined) return;
    this.needsPrefetch = false;
    this.#first = this.#source.fetches;
    this.#checkAt = this.#first + 1;
    this.#prefetched = prefetched;
    this.#began = -1;
  }

  /** The prefetched records that the slice has not used. */
  get prefetchedLeft(): number {
    return Math.max(0, this.#first + this.#prefetched - this.#source.fetches);
  }

  /** Call this after each record of the slice. */
  endsSlice(): boolean {
    return this.#source.fetches >= this.#checkAt && this.#check(this.#disk!);
  }

  #check(disk: BackendDisk): boolean {
    const { fetches } = this.#source;
    const left = this.prefetchedLeft;
    if (left > 0 || !this.#isCold) {
      const count = fetches - this.#first;
      this.#checkAt = fetches + Math.min(count, FETCHES_PER_CLOCK_READING, left || count);
      const now = disk.now();
      if (this.#began < 0) this.#began = now;
      if (now - this.#began < RANGE_SLICE_MS_MAX) return false;
      if (left > 0) return true;
      // A slice is also slow when the process has lost its CPU, and a prefetch would not help then.
      this.#noteRangeWaits(disk, this.#rangeWaits);
    }
    this.needsPrefetch = this.#isCold;
    return true;
  }

  /** Resolves with whether any of the records had to be read from the disk. */
  async prefetch(records: readonly WantedRecord[]): Promise<boolean> {
    const disk = this.#disk!;
    const before = disk.waitCount();
    await disk.prefetch(records);
    this.#noteRangeWaits(disk, before);
    return this.#isCold;
  }

  #noteRangeWaits(disk: BackendDisk, before: number): void {
    this.#rangeWaits = disk.waitCount();
    this.#isCold = this.#rangeWaits !== before;
  }

  /** A pass in revision order calls this before it reads a record from the backend. It ends the views of earlier reads. */
  willPass(main: number, sub: number, bytes: number): void {
    this.#passBytesLeft -= bytes + PASS_RECORD_BYTES;
    if (this.#passBytesLeft > 0) return;
    this.#passBytesLeft = PASS_CHECK_BYTES;
    const waits = this.#disk?.waitCount() ?? 0;
    if (waits === this.#passWaits) return;
    this.#passWaits = waits;
    const key = new Uint8Array(REVISION_KEY_BYTES);
    putRevisionKey(key, 0, main, sub, false);
    this.#passBytesLeft = this.#disk!.readAhead(key);
  }
}
