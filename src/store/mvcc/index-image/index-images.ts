import type { Compaction } from '../compaction.ts';
import {
  UNIMAGED_BYTES_MAX,
  UNIMAGED_BYTES_PER_ENTRY_MAX,
  UNIMAGED_RECORDS_MAX,
  UNIMAGED_SHARE_MAX,
} from '../limits.ts';
import type { StoreState } from '../state.ts';
import { ImageWriter } from './image-writer.ts';

/** Decides when an image is worthwhile, and starts writing it. */
export class IndexImages {
  readonly #state: StoreState;
  readonly #compaction: Compaction;
  /** The number of entries in the last image, and the compacted revision at that time. */
  #entries: number;
  #compactedRevision: number;

  /** `entries` are in the image with which the store was restored. */
  constructor(state: StoreState, compaction: Compaction, entries = 0) {
    this.#state = state;
    this.#compaction = compaction;
    this.#entries = entries;
    this.#compactedRevision = state.compactedRevision;
  }

  /** True if a start would have to read many records without a new image. */
  get isDue(): boolean {
    const { log, sizeBytes, compactedRevision } = this.#state;
    const all = log.entries;
    const unimaged = all - (compactedRevision === this.#compactedRevision ? this.#entries : 0);
    return isWorthwhile(unimaged, all, sizeBytes, this.#state.unimagedRecordsMax);
  }

  /** Returns undefined while a compaction is removing records, or if no record is committed. */
  begin(): ImageWriter | undefined {
    const { compactedRevision, committedSeq, log } = this.#state;
    const isSettled = this.#compaction.isIdle && this.#compaction.finished === compactedRevision;
    if (!isSettled || log.seekFrom(0) >= committedSeq) return undefined;
    return new ImageWriter(this.#state);
  }

  /** Records that the image is saved where a start will find it. */
  noteSaved(writer: ImageWriter): void {
    this.#entries = writer.entries;
    this.#compactedRevision = writer.compactedRevision;
  }
}

/** True if an image pays off when a start must read `unimaged` of `all` records, which total `sizeBytes`. */
export function isWorthwhile(
  unimaged: number,
  all: number,
  sizeBytes: number,
  recordsMax = UNIMAGED_RECORDS_MAX,
): boolean {
  const bytes = unimaged * (sizeBytes / all);
  if (unimaged <= all * UNIMAGED_SHARE_MAX && bytes <= all * UNIMAGED_BYTES_PER_ENTRY_MAX) return false;
  return unimaged > recordsMax || bytes > UNIMAGED_BYTES_MAX;
}
