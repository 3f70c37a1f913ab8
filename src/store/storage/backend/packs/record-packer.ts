/** Gathers the records of a transaction into packs, as far as they are small and whole blocks. */

import { ByteWriter, EMPTY_BYTES, takeBlock } from '../../../../base/stdx/index.ts';
import { type BackendTransaction, putRevisionKey, TOMBSTONE_KEY_BYTES } from '../../../mvcc/index.ts';
import {
  CHANGES_SPAN,
  ENTRY_HEADER_BYTES_MAX,
  PACK_BYTES_MAX,
  PACK_KEY_BYTES,
  putPackKey,
  REVISIONS_SPAN,
} from './pack.ts';
import { UnpackedRevisions } from './unpacked-revisions.ts';

/** A revision may have a million changes. */
const GATHERED_MAX = 1024;
/** A writer reserves space for the longest varint, whatever the number. */
const VARINT_BYTES_MAX = 10;
const ROOM_BYTES = PACK_KEY_BYTES + PACK_BYTES_MAX + VARINT_BYTES_MAX;

/** A position in revision order. Either everything before it has been put, or nothing after it. */
interface Place {
  main: number;
  sub: number;
}

/** Called for each pack. The bytes stay unchanged until the transaction has committed. */
export type NotePack = (main: number, sub: number, pack: Uint8Array) => void;

export class RecordPacker {
  readonly unpacked = new UnpackedRevisions();
  /** The last record written. The earlier records of its block are unknown. */
  readonly #before: Place = { main: Number.POSITIVE_INFINITY, sub: 0 };
  /**
   * The records that wait for their block to be complete, in order. The arrays are never truncated, to avoid regrowing
   * them.
   */
  #count = 0;
  readonly #mains: number[] = [];
  readonly #subs: number[] = [];
  readonly #areDeletes: boolean[] = [];
  /** Where they lie: `buf[start, end)`. */
  readonly #bufs: Uint8Array[] = [];
  readonly #starts: number[] = [];
  readonly #ends: number[] = [];
  readonly #until: Place = { main: 0, sub: 0 };
  readonly #out = new ByteWriter(0);
  #blocks!: Uint8Array[];
  #tx!: BackendTransaction;
  #notePack!: NotePack;

  /** The buffers for keys and packs are added to `blocks`. They are free once the transaction has committed. */
  begin(tx: BackendTransaction, notePack: NotePack, blocks: Uint8Array[]): void {
    this.#out.buf = EMPTY_BYTES;
    this.#blocks = blocks;
    this.#tx = tx;
    this.#notePack = notePack;
  }

  /** True if a later revision has been put. */
  isLate(main: number): boolean {
    const last = this.#count > 0 ? this.#mains[this.#count - 1]! : this.#before.main;
    return main < last && last !== Number.POSITIVE_INFINITY;
  }

  /** Records come in the order of their revisions; `buf` stays unchanged until the transaction has committed. */
  put(main: number, sub: number, isDelete: boolean, buf: Uint8Array, start: number, end: number): void {
    const count = this.#count;
    if (count > 0) {
      const isSameGroup =
        main - (main % REVISIONS_SPAN) === this.#mains[0]! - (this.#mains[0]! % REVISIONS_SPAN);
      if (!isSameGroup || count === GATHERED_MAX) this.#close(main, sub);
    } else if (this.#before.main > main) {
      this.#before.main = main;
      this.#before.sub = sub;
    }
    const at = this.#count++;
    this.#mains[at] = main;
    this.#subs[at] = sub;
    this.#areDeletes[at] = isDelete;
    this.#bufs[at] = buf;
    this.#starts[at] = start;
    this.#ends[at] = end;
  }

  /** Writes the waiting records. `isWhole` means that the last revision has no more changes. */
  end(isWhole: boolean): void {
    const last = this.#count - 1;
    if (last < 0) return;
    const main = this.#mains[last]!;
    if (isWhole) this.#close(main + 1, 0);
    else this.#close(main, this.#subs[last]! + 1);
  }

  /** Writes all waiting records. The next record will be at or after the given position. */
  #close(untilMain: number, untilSub: number): void {
    const mains = this.#mains;
    const last = this.#count - 1;
    this.#until.main = untilMain;
    this.#until.sub = untilSub;
    this.#writeRevisions(0, last + 1, mains[0]! - (mains[0]! % REVISIONS_SPAN), REVISIONS_SPAN);
    this.#before.main = mains[last]!;
    this.#before.sub = this.#subs[last]!;
    this.forget();
  }

  /** Drops what waits. */
  forget(): void {
    this.#bufs.fill(EMPTY_BYTES, 0, this.#count);
    this.#count = 0;
  }

  /** Writes the records `from` to `to`, which belong to the `span` revisions from `start` on. */
  #writeRevisions(from: number, to: number, start: number, span: number): void {
    if (to - from < 2) return this.#writeAlone(from, to);
    const isWhole = start > this.#before.main && start + span <= this.#until.main;
    if (isWhole && this.#fit(from, to)) return this.#writePack(from, to, start, 0);
    if (span === 1) return this.#writeChanges(from, to);
    const half = start + span / 2;
    let middle = from;
    while (middle < to && this.#mains[middle]! < half) middle++;
    this.#writeRevisions(from, middle, start, span / 2);
    this.#writeRevisions(middle, to, half, span / 2);
  }

  /** Writes records that all belong to one revision. */
  #writeChanges(from: number, to: number): void {
    const span = CHANGES_SPAN;
    for (let at = from; at < to;) {
      const start = this.#subs[at]! - (this.#subs[at]! % span);
      let end = at;
      while (end < to && this.#subs[end]! < start + span) end++;
      this.#writeBlock(at, end, start, span);
      at = end;
    }
  }

  #writeBlock(from: number, to: number, start: number, span: number): void {
    if (to - from < 2) return this.#writeAlone(from, to);
    const main = this.#mains[from]!;
    const isBegun = main < this.#before.main || (main === this.#before.main && start <= this.#before.sub);
    const isOpen = main === this.#until.main && start + span > this.#until.sub;
    if (!isBegun && !isOpen && this.#fit(from, to)) return this.#writePack(from, to, main, start);
    const half = start + span / 2;
    let middle = from;
    while (middle < to && this.#subs[middle]! < half) middle++;
    this.#writeBlock(from, middle, start, span / 2);
    this.#writeBlock(middle, to, half, span / 2);
  }

  #writeAlone(from: number, to: number): void {
    for (let at = from; at < to; at++) {
      this.unpacked.note(this.#mains[at]!, false);
      const out = this.#outWith(TOMBSTONE_KEY_BYTES);
      const start = out.len;
      out.len = putRevisionKey(out.buf, start, this.#mains[at]!, this.#subs[at]!, this.#areDeletes[at]!);
      const value = this.#bufs[at]!.subarray(this.#starts[at], this.#ends[at]);
      this.#tx.put('key', out.buf.subarray(start, out.len), value);
    }
  }

  #fit(from: number, to: number): boolean {
    let bytes = 0;
    for (let at = from; at < to; at++) {
      bytes += this.#ends[at]! - this.#starts[at]! + ENTRY_HEADER_BYTES_MAX;
      if (bytes > PACK_BYTES_MAX) return false;
    }
    return true;
  }

  #writePack(from: number, to: number, startMain: number, startSub: number): void {
    const out = this.#outWith(ROOM_BYTES);
    const keyStart = out.len;
    const start = putPackKey(out.buf, keyStart, startMain, startSub);
    out.len = start;
    for (let at = from; at < to; at++) {
      this.unpacked.note(this.#mains[at]!, true);
      const recordStart = this.#starts[at]!;
      const recordEnd = this.#ends[at]!;
      out.varint((this.#mains[at]! - startMain) * 2 + (this.#areDeletes[at]! ? 1 : 0));
      out.varint(this.#subs[at]!);
      out.varint(recordEnd - recordStart);
      out.raw(this.#bufs[at]!, recordStart, recordEnd);
    }
    const pack = out.buf.subarray(start, out.len);
    this.#tx.put('key', out.buf.subarray(keyStart, start), pack);
    this.#notePack(startMain, startSub, pack);
  }

  #outWith(room: number): ByteWriter {
    const out = this.#out;
    if (out.len + room <= out.buf.length) return out;
    out.buf = takeBlock();
    out.reset();
    this.#blocks.push(out.buf);
    return out;
  }
}
