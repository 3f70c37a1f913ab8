import { compareBytes, compareSlices, copyOf, EMPTY_BYTES } from '../../../base/stdx/index.ts';

/** The records taken from the heap between two yields. */
const SLICE_RECORDS = 1024;
const CANDIDATE_BYTES = 128;

interface Candidate {
  seq: number;
  /** Its place in key order, which decides between equal records. */
  place: number;
  number: number;
  value: Uint8Array;
}

/** Like `Selection`, but keeps only the first `limit` records of the order, in a heap with the last of them on top. */
export class BestRecords {
  /** All records that were added, kept or not. */
  count = 0;
  heldBytes = 0;
  readonly #limit: number;
  readonly #sign: number;
  readonly #isByKey: boolean;
  readonly #heap: Candidate[] = [];

  constructor(limit: number, isDescending: boolean, isByKey: boolean) {
    this.#limit = limit;
    this.#sign = isDescending ? -1 : 1;
    this.#isByKey = isByKey;
  }

  addNumber(seq: number, sortKey: number): void {
    const place = this.count++;
    const number = this.#isByKey ? place : sortKey;
    if (place < this.#limit || this.#sign * (number - this.#heap[0]!.number) < 0)
      this.#keep(seq, number, EMPTY_BYTES);
  }

  addValue(seq: number, buf: Uint8Array, start: number, end: number): void {
    const last = this.count++ < this.#limit ? undefined : this.#heap[0]!.value;
    if (last === undefined || this.#sign * compareSlices(buf, start, end, last, 0, last.length) < 0)
      this.#keep(seq, 0, copyOf(buf, start, end));
  }

  *sort(): Generator<void, void> {
    for (let size = this.#heap.length - 1; size > 0; size--) {
      this.#swap(0, size);
      this.#sink(size);
      if (size % SLICE_RECORDS === 0) yield;
    }
  }

  seqAt(index: number): number {
    return this.#heap[index]!.seq;
  }

  #keep(seq: number, number: number, value: Uint8Array): void {
    const heap = this.#heap;
    const candidate = { seq, place: this.count, number, value };
    this.heldBytes += value.length + (heap.length === this.#limit ? -heap[0]!.value.length : CANDIDATE_BYTES);
    if (heap.length === this.#limit) {
      heap[0] = candidate;
      return this.#sink(heap.length);
    }
    for (let at = heap.push(candidate) - 1; at > 0 && this.#isAfter(at, (at - 1) >> 1); at = (at - 1) >> 1)
      this.#swap(at, (at - 1) >> 1);
  }

  /** Moves the top down to its place among the first `size` records. */
  #sink(size: number): void {
    for (let at = 0, child = 1; child < size; at = child, child = 2 * at + 1) {
      if (child + 1 < size && this.#isAfter(child + 1, child)) child++;
      if (!this.#isAfter(child, at)) return;
      this.#swap(at, child);
    }
  }

  #isAfter(left: number, right: number): boolean {
    const a = this.#heap[left]!;
    const b = this.#heap[right]!;
    return (this.#sign * (a.number - b.number || compareBytes(a.value, b.value)) || a.place - b.place) > 0;
  }

  #swap(left: number, right: number): void {
    const heap = this.#heap;
    const moved = heap[left]!;
    heap[left] = heap[right]!;
    heap[right] = moved;
  }
}
