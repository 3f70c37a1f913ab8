/** Adds up the stored sizes below each child of a prefix. The index knows them, so no value is read. */
import { afterSeparator, compareSlices, EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { Child, type UsageRequest, type UsageResponse } from '../../../rpc/wire/index.ts';
import { LARGEST_KEYS, PAGE_BYTES_MAX, PAGE_ITEMS_MAX } from './limits.ts';
import type { Page, Scan, Sliced } from './scan.ts';

type Sum = { -readonly [K in keyof Child]: Child[K] };

export function* measureUsage(scan: Scan, request: UsageRequest): Sliced<Page<UsageResponse>> {
  const total = request.start.length === 0 ? yield* scan.count() : 0;
  const tally = new Tally(scan, request);
  let span = scan.spanFrom(request.start);
  while (span !== undefined) {
    span = scan.visit(span, () => tally.addKey());
    while (!tally.addRecords()) yield;
    if (tally.isFull || scan.isDue(false)) break;
    yield;
  }
  const { children, direct, largest } = tally;
  const used = children.filter(({ keys, historyBytes }) => keys + historyBytes > 0);
  return {
    children: used,
    direct,
    largest,
    next: span?.start ?? EMPTY_BYTES,
    revision: scan.revision,
    total,
  };
}

class Tally {
  readonly children: Sum[] = [];
  readonly direct: Sum;
  /** In descending order of size. */
  readonly largest: Child[] = [];
  readonly #scan: Scan;
  readonly #request: UsageRequest;
  #keyBytes = 0;
  /** The sum that the current key belongs to, its live record, and its next record that is not added yet. */
  #sum: Sum;
  #liveSeq = -1;
  #nextSeq = -1;

  constructor(scan: Scan, request: UsageRequest) {
    this.#scan = scan;
    this.#request = request;
    this.direct = Child.create({ key: request.prefix });
    this.#sum = this.direct;
  }

  get isFull(): boolean {
    return this.children.length >= PAGE_ITEMS_MAX || this.#keyBytes >= PAGE_BYTES_MAX;
  }

  /** Begins with the cursor's current key. Returns false if it is time to yield. */
  addKey(): boolean {
    const { cursor, revision } = this.#scan;
    this.#sum = this.#sumOfKey();
    this.#liveSeq = cursor.seqAt(revision);
    this.#nextSeq = cursor.newestSeq();
    return this.addRecords() && !this.isFull;
  }

  /** Follows the chain of the key's records, which may be very long. Returns false if it is time to yield. */
  addRecords(): boolean {
    const { cursor, revision } = this.#scan;
    while (cursor.seek(this.#nextSeq)) {
      if (this.#nextSeq === this.#liveSeq) this.#addLive();
      else if (cursor.revision <= revision && !cursor.isDelete) this.#sum.historyBytes += cursor.recordBytes;
      this.#nextSeq = cursor.previous;
      if (this.#scan.spend(cursor.keyEnd - cursor.keyStart)) return false;
    }
    return true;
  }

  #addLive(): void {
    const { cursor } = this.#scan;
    const { largest } = this;
    const bytes = cursor.recordBytes;
    this.#sum.keys++;
    this.#sum.bytes += bytes;
    if (largest.length === LARGEST_KEYS && bytes <= largest[LARGEST_KEYS - 1]!.bytes) return;
    const child = Child.create({ key: cursor.key(), keys: 1, bytes, modRevision: cursor.revision });
    largest.splice(largest.findLastIndex((other) => other.bytes >= bytes) + 1, 0, child);
    largest.length = Math.min(largest.length, LARGEST_KEYS);
  }

  #sumOfKey(): Sum {
    const { keyBuf, keyStart, keyEnd } = this.#scan.cursor;
    const { prefix, separator } = this.#request;
    const end = afterSeparator(keyBuf, keyStart + prefix.length, keyEnd, separator);
    if (end < 0) return this.direct;
    const last = this.children.at(-1);
    const isSame =
      last !== undefined &&
      compareSlices(last.key, prefix.length, last.key.length, keyBuf, keyStart + prefix.length, end) === 0;
    if (isSame) return last;
    this.children.push(Child.create({ key: keyBuf.slice(keyStart, end), isPrefix: true }));
    this.#keyBytes += end - keyStart;
    return this.children.at(-1)!;
  }
}
