import type { Compaction } from '../compaction.js';
import {
  UNIMAGED_BYTES_MAX,
  UNIMAGED_BYTES_PER_ENTRY_MAX,
  UNIMAGED_RECORDS_MAX,
  UNIMAGED_SHARE_MAX,
} from '../limits.js';
import type { StoreState } from '../state.js';
import { ImageWriter } from './image-writer.js';

/** Says when an image is worthwhile, and begins it. */
export class IndexImages {
  readonly #state: StoreState;
  readonly #compaction: Compaction;
  /** Entries in the last one, and the compaction before it. */
  #entries: number;
  #compactedRevision: number;

  /** `entries` are in the image with which the store was restored. */
  constructor(state: StoreState, compaction: Compaction, entries = 0) {
    this.#state = state;
    this.#compaction = compaction;
    this.#entries = entries;
    this.#compactedRevision = state.compactedRevision;
  }

  /** True if a start would have to read much without a new one. */
  get isDue(): boolean {
    const { log, sizeBytes, compactedRevision } = this.#state;
    const all = log.entries;
    const unimaged = all - (compactedRevision === this.#compactedRevision ? this.#entries : 0);
    return isWorthwhile(unimaged, all, sizeBytes);
  }

  /** Undefined while a compaction removes records, and without any that are committed. */
  begin(): ImageWriter | undefined {
    const { compactedRevision, committedSeq, log } = this.#state;
    const isSettled = this.#compaction.isIdle && this.#compaction.finished === compactedRevision;
    if (!isSettled || log.seekFrom(0) >= committedSeq) return undefined;
    return new ImageWriter(this.#state);
  }

  /** It is where a start will find it. */
  noteSaved(writer: ImageWriter): void {
    this.#entries = writer.entries;
    this.#compactedRevision = writer.compactedRevision;
  }
}

/** `unimaged` of `all` records, which have `sizeBytes`, would have to be read. */
export function isWorthwhile(unimaged: number, all: number, sizeBytes: number): boolean {
  const bytes = unimaged * (sizeBytes / all);
  if (unimaged <= all * UNIMAGED_SHARE_MAX && bytes <= all * UNIMAGED_BYTES_PER_ENTRY_MAX) return false;
  return unimaged > UNIMAGED_RECORDS_MAX || bytes > UNIMAGED_BYTES_MAX;
}
