/**
 * A pack stores several adjacent records of the `key` table as one database record. The cost of a database record
 * hardly depends on its size, and without packs a member writes one for each change.
 *
 * A pack's key is that of the first revision it may hold, followed by `p`. It holds all records of a block, which is
 * 2^n whole revisions, or 2^n changes of one revision, aligned to that size. A record can therefore be in only a few
 * places, and no list of packs is needed. A record that fits no pack, or whose block was incomplete when it was
 * written, is stored alone.
 *
 * For each record the value holds the distance of its revision from the first, doubled and plus 1 for a tombstone, then
 * its sub revision, its length and its bytes. All numbers are varints.
 */

import { assert, ByteReader, MalformedError } from '../../../../base/stdx/index.ts';
import { OUTLINED_BYTES_MAX, putRevisionKey, TOMBSTONE_KEY_BYTES } from '../../../mvcc/index.ts';

/** As long as a tombstone's key. */
export const PACK_KEY_BYTES = TOMBSTONE_KEY_BYTES;
const PACK_MARK = 0x70;

/** Two nodes of this size fit a page of 4 KiB; a larger one would have pages of its own, half empty. */
export const PACK_BYTES_MAX = 2000;
assert(PACK_BYTES_MAX <= OUTLINED_BYTES_MAX, 'an outline reads a pack whole');

/** The largest header of a record in a pack. */
export const ENTRY_HEADER_BYTES_MAX = 1 + 5 + 2;

/** The largest blocks: whole revisions, and changes of one. Powers of two. */
export const REVISIONS_SPAN = 32;
export const CHANGES_SPAN = 32;

export function putPackKey(buf: Uint8Array, at: number, main: number, sub: number): number {
  const end = putRevisionKey(buf, at, main, sub, false);
  buf[end] = PACK_MARK;
  return end + 1;
}

export function isPackKey(key: Uint8Array): boolean {
  return key.length === PACK_KEY_BYTES && key[PACK_KEY_BYTES - 1] === PACK_MARK;
}

/** Walks over the records of a pack. */
export class PackCursor {
  readonly #reader = new ByteReader();
  #startMain = 0;
  main = 0;
  sub = 0;
  isDelete = false;
  /** Where the entry begins, its numbers included. */
  entryStart = 0;
  /** The record is `buf[start, end)`. */
  start = 0;
  end = 0;

  get buf(): Uint8Array {
    return this.#reader.buf;
  }

  /** The whole pack. */
  get pack(): Uint8Array {
    return this.#reader.buf.subarray(0, this.#reader.end);
  }

  reset(pack: Uint8Array, startMain: number): void {
    this.#reader.reset(pack);
    this.#startMain = startMain;
  }

  /** Goes back to before the first record. */
  rewind(): void {
    this.#reader.pos = 0;
  }

  /** Continues in a copy of the pack, which may be followed by other bytes. */
  moveTo(copy: Uint8Array): void {
    this.#reader.buf = copy;
  }

  /**
   * Moves to the next record. Returns false after the last one.
   *
   * @throws MalformedError if the pack is corrupt.
   */
  next(): boolean {
    const reader = this.#reader;
    if (reader.done) return false;
    this.entryStart = reader.pos;
    const place = reader.uvarint();
    this.main = this.#startMain + Math.floor(place / 2);
    this.isDelete = place % 2 === 1;
    this.sub = reader.uvarint();
    const length = reader.uvarint();
    this.start = reader.pos;
    this.end = reader.pos + length;
    if (this.end > reader.end) throw new MalformedError('a record of a pack is truncated');
    reader.pos = this.end;
    return true;
  }
}
