/** Deletes records from packs. The rest of each pack is rewritten, once per transaction if the deletes are in order. */

import { copyOf, EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import {
  type BackendTransaction,
  mainOfRevisionKey,
  putRevisionKey,
  subOfRevisionKey,
  TOMBSTONE_KEY_BYTES,
} from '../../../mvcc/index.ts';
import { PACK_KEY_BYTES, PackCursor, putPackKey } from './pack.ts';
import { PackFinder, someBlock } from './pack-finder.ts';
import type { NotePack } from './record-packer.ts';

/** A record of the current pack. Its header and value are `bytes[start, end)`. */
interface Entry {
  readonly main: number;
  readonly sub: number;
  readonly start: number;
  readonly end: number;
}

export class PackEditor {
  readonly #findPack: (key: Uint8Array) => Uint8Array | undefined;
  readonly #finder: PackFinder;
  #tx!: BackendTransaction;
  #notePack!: NotePack;
  #main = 0;
  #sub = 0;
  #pack: Uint8Array | undefined;
  /** Its remaining records. */
  #entries: Entry[] = [];

  /** `findPack` knows of packs that are not committed yet. */
  constructor(findPack: (key: Uint8Array) => Uint8Array | undefined) {
    this.#findPack = findPack;
    this.#finder = new PackFinder(findPack);
  }

  begin(tx: BackendTransaction, notePack: NotePack): void {
    this.#tx = tx;
    this.#notePack = notePack;
  }

  /** False if no pack has the record. */
  delete(key: Uint8Array): boolean {
    const main = mainOfRevisionKey(key);
    const sub = subOfRevisionKey(key);
    if (this.#remove(main, sub)) return true;
    this.end();
    this.#finder.forget();
    if (!this.#finder.find(main, sub)) return false;
    this.#open();
    return this.#remove(main, sub);
  }

  /** Unpacks the packs that may span the position of an out-of-order record, so that all records stay in order. */
  unpackAround(late: Uint8Array): void {
    this.end();
    someBlock(mainOfRevisionKey(late), subOfRevisionKey(late), (main, sub) => {
      const packKey = new Uint8Array(PACK_KEY_BYTES);
      putPackKey(packKey, 0, main, sub);
      const pack = this.#findPack(packKey);
      if (pack === undefined) return false;
      const all = new PackCursor();
      all.reset(copyOf(pack), main);
      while (all.next()) {
        const key = new Uint8Array(TOMBSTONE_KEY_BYTES);
        const length = putRevisionKey(key, 0, all.main, all.sub, all.isDelete);
        this.#tx.put('key', key.subarray(0, length), all.buf.subarray(all.start, all.end));
      }
      this.#tx.delete('key', packKey);
      this.#notePack(main, sub, EMPTY_BYTES);
      return false;
    });
  }

  #remove(main: number, sub: number): boolean {
    const at = this.#entries.findIndex((entry) => entry.main === main && entry.sub === sub);
    if (at < 0) return false;
    this.#entries.splice(at, 1);
    return true;
  }

  #open(): void {
    const { main, sub, cursor } = this.#finder;
    this.#main = main;
    this.#sub = sub;
    const pack = copyOf(cursor.pack);
    this.#pack = pack;
    const all = new PackCursor();
    all.reset(pack, main);
    while (all.next()) {
      this.#entries.push({ main: all.main, sub: all.sub, start: all.entryStart, end: all.end });
    }
  }

  /** Leaves the current pack unchanged. */
  forget(): void {
    this.#pack = undefined;
    this.#entries = [];
  }

  /** Writes the remaining records of the current pack. */
  end(): void {
    const pack = this.#pack;
    if (pack === undefined) return;
    const key = new Uint8Array(PACK_KEY_BYTES);
    putPackKey(key, 0, this.#main, this.#sub);
    let length = 0;
    for (const { start, end } of this.#entries) {
      pack.copyWithin(length, start, end);
      length += end - start;
    }
    const rest = pack.subarray(0, length);
    if (length > 0) this.#tx.put('key', key, rest);
    else this.#tx.delete('key', key);
    this.#notePack(this.#main, this.#sub, rest);
    this.forget();
  }
}
