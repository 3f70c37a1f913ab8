/**
 * The events of one response as references to where their bytes lie. Filled by the store for one delivery, read by
 * the receiver during the call, then reused.
 */
import type { ByteWriter, PieceWriter } from '../../../base/stdx/index.ts';

/**
 * Adjacent events are passed by reference only from this total size, because a reference keeps its whole buffer alive.
 */
const REFERRED_BYTES_MIN = 32 * 1024;

/** Arrays with more pieces than this are released after use, so that one huge revision does not hold memory forever. */
const KEPT_PIECES_MAX = 4096;

export class EventPieces {
  #bufs: Uint8Array[] = [];
  #starts: number[] = [];
  #ends: number[] = [];
  #count = 0;
  #bytes = 0;

  get count(): number {
    return this.#count;
  }

  /** Bytes of all events together. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Bytes of event `index`. */
  bytesAt(index: number): number {
    return this.#ends[index]! - this.#starts[index]!;
  }

  clear(): void {
    if (this.#bufs.length > KEPT_PIECES_MAX) {
      this.#bufs = [];
      this.#starts = [];
      this.#ends = [];
    }
    this.#count = 0;
    this.#bytes = 0;
  }

  push(buf: Uint8Array, start: number, end: number): void {
    const index = this.#count++;
    this.#bufs[index] = buf;
    this.#starts[index] = start;
    this.#ends[index] = end;
    this.#bytes += end - start;
  }

  /** Appends the events `from` to `to` (exclusive) to `out`; neighbours in memory go as one copy. */
  writeTo(out: ByteWriter, from = 0, to = this.#count): void {
    for (let i = from; i < to;) {
      const next = this.#neighboursEnd(i, to);
      out.raw(this.#bufs[i]!, this.#starts[i]!, this.#ends[next - 1]!);
      i = next;
    }
  }

  /** Like {@link writeTo}, but in pieces. With `lasting` the bytes never change and need not be copied. */
  writePieces(out: PieceWriter, from: number, to: number, lasting: boolean): void {
    for (let i = from; i < to;) {
      const next = this.#neighboursEnd(i, to);
      const buf = this.#bufs[i]!;
      const start = this.#starts[i]!;
      const end = this.#ends[next - 1]!;
      i = next;
      if (lasting && end - start >= REFERRED_BYTES_MIN) {
        out.refer(buf, start, end);
      } else {
        out.makeRoom(end - start);
        out.out.raw(buf, start, end);
      }
    }
  }

  /** Returns the end (exclusive) of the run of events that are adjacent in memory from `index` on. */
  #neighboursEnd(index: number, to: number): number {
    const buf = this.#bufs[index]!;
    let i = index + 1;
    while (i < to && this.#bufs[i] === buf && this.#starts[i] === this.#ends[i - 1]) i++;
    return i;
  }
}
