import { compareSlices, mergeSorted, PieceWriter } from '../../../base/stdx/index.ts';

const CHUNK_BITS = 14;
const CHUNK_MASK = 2 ** CHUNK_BITS - 1;
const FIRST_LENGTH = 16;
/** A record's columns, and its place in the two arrays of the sort. */
const RECORD_BYTES = 40;

/** Stores numbers in chunks, because growing an array of a million elements copies it in one long pause. */
class Column {
  count = 0;
  readonly #chunks: Float64Array[] = [];

  push(value: number): void {
    const index = this.count++;
    const place = index & CHUNK_MASK;
    let chunk = this.#chunks[index >>> CHUNK_BITS];
    if (chunk === undefined || place === chunk.length) chunk = this.#grow(index >>> CHUNK_BITS, chunk);
    chunk[place] = value;
  }

  /** Most ranges are short, so the first chunk starts small and grows to the full length. */
  #grow(number: number, chunk: Float64Array | undefined): Float64Array {
    const length = number > 0 ? 2 ** CHUNK_BITS : Math.max(FIRST_LENGTH, 2 * (chunk?.length ?? 0));
    const larger = new Float64Array(length);
    if (chunk !== undefined) larger.set(chunk);
    this.#chunks[number] = larger;
    return larger;
  }

  at(index: number): number {
    return this.#chunks[index >>> CHUNK_BITS]![index & CHUNK_MASK]!;
  }
}

/** Records picked for one range answer, in key order until they are sorted. */
export class Selection {
  readonly #seqs = new Column();
  readonly #numbers = new Column();
  /** Copies of the values for sorting by value, with the buffer and offset of each. */
  readonly #values = new PieceWriter();
  readonly #bufs: Uint8Array[] = [];
  readonly #valueBufs = new Column();
  readonly #valueStarts = new Column();
  readonly #valueEnds = new Column();
  readonly #isDescending: boolean;
  readonly #isByKey: boolean;
  #order: Uint32Array | undefined;

  constructor(isDescending: boolean, isByKey: boolean) {
    this.#isDescending = isDescending;
    this.#isByKey = isByKey;
  }

  get count(): number {
    return this.#seqs.count;
  }

  get heldBytes(): number {
    return this.count * RECORD_BYTES + this.#values.bytes;
  }

  addNumber(seq: number, sortKey: number): void {
    this.#seqs.push(seq);
    this.#numbers.push(sortKey);
  }

  addValue(seq: number, buf: Uint8Array, start: number, end: number): void {
    const { out } = this.#values;
    this.#values.makeRoom(end - start);
    if (this.#bufs[this.#bufs.length - 1] !== out.buf) this.#bufs.push(out.buf);
    this.#seqs.push(seq);
    this.#valueBufs.push(this.#bufs.length - 1);
    this.#valueStarts.push(out.len);
    out.raw(buf, start, end);
    this.#valueEnds.push(out.len);
  }

  /** Sorts by the values added with the records. Sorting by key needs at most a reversal. It yields between slices. */
  *sort(): Generator<void, void> {
    const [count, isDescending, isByKey] = [this.count, this.#isDescending, this.#isByKey];
    const order = new Uint32Array(count);
    for (let i = 0; i < count; i++) order[i] = isByKey && isDescending ? count - 1 - i : i;
    this.#order = order;
    if (isByKey) return;
    // Equal records stay in key order in either direction.
    const sign = isDescending ? -1 : 1;
    const numbers = this.#numbers;
    const compare =
      this.#valueEnds.count > 0
        ? (a: number, b: number): number => sign * this.#compareValues(a, b) || a - b
        : (a: number, b: number): number => sign * (numbers.at(a) - numbers.at(b)) || a - b;
    this.#order = yield* mergeSorted(order, compare);
  }

  /** Returns the sequence number of the record at `index` in sorted order. */
  seqAt(index: number): number {
    return this.#seqs.at(this.#order![index]!);
  }

  #compareValues(a: number, b: number): number {
    return compareSlices(
      this.#bufs[this.#valueBufs.at(a)]!,
      this.#valueStarts.at(a),
      this.#valueEnds.at(a),
      this.#bufs[this.#valueBufs.at(b)]!,
      this.#valueStarts.at(b),
      this.#valueEnds.at(b),
    );
  }
}
