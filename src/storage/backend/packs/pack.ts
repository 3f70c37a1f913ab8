/**
 * A pack: several neighbouring records of the table `key` as one record of the database. What a record costs there hardly depends
 * on its size, and a member writes one for each change.
 *
 * Its key is that of the first revision it may hold, with `p` behind it. It holds all records of a block, and a block is 2^n whole
 * revisions, or 2^n changes of one, that begins at a multiple of that. So whoever looks for a record knows the few places where it
 * can be, and there is no list of packs. What fits no pack, or was written when its block was not complete, stands alone as before.
 *
 * The value has for each record: the distance of its revision to the first, doubled, and 1 more for a tombstone; the number of the
 * change in its revision; its length; itself. All numbers are varints.
 */
import { OUTLINED_BYTES_MAX, putRevisionKey, TOMBSTONE_KEY_BYTES } from '../../../mvcc/index.js';
import { assert, ByteReader, MalformedError } from '../../../stdx/index.js';

/** As long as a tombstone's key. */
export const PACK_KEY_BYTES = TOMBSTONE_KEY_BYTES;
const PACK_MARK = 0x70;

/** Two nodes of this size fit a page of 4 KiB; a larger one would have pages of its own, half empty. */
export const PACK_BYTES_MAX = 2000;
assert(PACK_BYTES_MAX <= OUTLINED_BYTES_MAX, 'an outline reads a pack whole');

/** Beyond its bytes, of a record in a pack. */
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

  /** All of it. */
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

  /** Goes on in a copy of the pack, at whose end there may be something else. */
  moveTo(copy: Uint8Array): void {
    this.#reader.buf = copy;
  }

  /**
   * Goes to the next record; false behind the last one.
   * @throws MalformedError if the pack is damaged.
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
    if (this.end > reader.end) throw new MalformedError('a record of a pack is cut off');
    reader.pos = this.end;
    return true;
  }
}
