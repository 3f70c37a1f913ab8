/**
 * Computes the space that bbolt's own leaves take for records that are appended to a bucket. It is more than
 * `TreeLayout` needs, and depends on how many records a commit brings. The rules are those of `splitTwo` and
 * `splitIndex` in bbolt's `node.go`, 1.3 to 1.5.
 */
import { ELEMENT_BYTES, PAGE_HEADER_BYTES } from './format.ts';

/** bbolt takes the page size of the operating system. */
const PAGE_BYTES = 4096;
/** A leaf gets this many records, even if they overflow its page. */
const LEAF_RECORDS_MIN = 2;
/** A split leaves at least this many records for the next leaf, even if that leaves the first one mostly empty. */
const REST_RECORDS_MIN = 3;

const wholePages = (contentBytes: number): number =>
  Math.ceil((PAGE_HEADER_BYTES + contentBytes) / PAGE_BYTES) * PAGE_BYTES;

export class BboltFill {
  readonly #contentBytesMax: number;
  readonly #recordsPerCommit: number;
  /** The sizes of the records in the last leaf, which is the only one that still changes. */
  readonly #last: number[] = [];
  #lastBytes = 0;
  #earlierBytes = 0;
  #recordCount = 0;

  /** `fillShare` is the bucket's `FillPercent`. */
  constructor(fillShare: number, recordsPerCommit: number) {
    this.#contentBytesMax = Math.floor(PAGE_BYTES * fillShare) - PAGE_HEADER_BYTES;
    this.#recordsPerCommit = recordsPerCommit;
  }

  /** `recordBytes` are those of the key and the value. */
  add(recordBytes: number): void {
    this.#last.push(ELEMENT_BYTES + recordBytes);
    this.#lastBytes += ELEMENT_BYTES + recordBytes;
    if (++this.#recordCount % this.#recordsPerCommit === 0) this.#commit();
  }

  /** All records are there. Returns the bytes of the leaves' pages. */
  finish(): number {
    this.#commit();
    return this.#earlierBytes + wholePages(this.#lastBytes);
  }

  #commit(): void {
    const sizes = this.#last;
    const endMax = sizes.length - REST_RECORDS_MIN;
    let end = 0;
    while (end + LEAF_RECORDS_MIN <= endMax && PAGE_HEADER_BYTES + this.#lastBytes >= PAGE_BYTES) {
      const endMin = end + LEAF_RECORDS_MIN;
      let bytes = 0;
      while (end < endMin || (end < endMax && bytes + sizes[end]! <= this.#contentBytesMax)) {
        bytes += sizes[end++]!;
      }
      this.#earlierBytes += wholePages(bytes);
      this.#lastBytes -= bytes;
    }
    if (end > 0) sizes.splice(0, end);
  }
}
