/** The records of one content of a backend, in packs where that is worthwhile. */

import { giveBlockBack } from '../../../../base/stdx/index.ts';
import {
  type BackendReader,
  type BackendTransaction,
  isRevisionKey,
  mainOfRevisionKey,
  REVISION_KEY_BYTES,
  subOfRevisionKey,
} from '../../../mvcc/index.ts';
import { PACK_BYTES_MAX } from './pack.ts';
import { PackEditor } from './pack-editor.ts';
import { PackedReader } from './packed-reader.ts';
import { RecordPacker } from './record-packer.ts';

/** The packs that one commit writes. */
export interface Packs {
  /** The resulting packs by start position. An empty one is deleted. */
  readonly byPlace: Map<number | string, Uint8Array>;
  readonly blocks: Uint8Array[];
}

function placeOf(main: number, sub: number): number | string {
  return sub === 0 ? main : `${main}/${sub}`;
}

export class PackedContent {
  readonly reader: PackedReader;
  readonly #inner: BackendReader;
  readonly #mayPack: boolean;
  readonly #packer = new RecordPacker();
  readonly #editor: PackEditor;
  /** The packs of the commits in progress, in commit order. */
  #underWay: readonly Packs[] = [];
  /** True if the last deleted record was not in a pack. The next one probably is not either. */
  #wasAlone = false;

  constructor(inner: BackendReader, mayPack: boolean) {
    this.#inner = inner;
    this.#mayPack = mayPack;
    this.reader = new PackedReader(inner, this.#packer.unpacked);
    this.#editor = new PackEditor((key) => this.#findPack(key));
  }

  /** Runs `commit`, and remembers the packs that it fills until they can be read. */
  commit(commit: (packs: Packs) => Promise<void>): Promise<void> {
    const packs: Packs = { byPlace: new Map(), blocks: [] };
    this.#underWay = [...this.#underWay, packs];
    const forget = (): void => {
      this.reader.forget();
      // Earlier commits are in the content too, even if the file from before a defragmentation has not confirmed them
      // yet.
      this.#underWay = this.#underWay.slice(this.#underWay.indexOf(packs) + 1);
    };
    try {
      return commit(packs)
        .finally(forget)
        .then(() => packs.blocks.forEach(giveBlockBack));
    } catch (error) {
      this.#underWay = this.#underWay.filter((other) => other !== packs);
      throw error;
    }
  }

  /** Has `fill` write a transaction, or with `isWhole` false a part of one. */
  fill<T>(
    tx: BackendTransaction,
    packs: Packs,
    fill: (tx: BackendTransaction) => T,
    isWhole: (result: T) => boolean,
  ): T {
    const note = (main: number, sub: number, pack: Uint8Array): void =>
      void packs.byPlace.set(placeOf(main, sub), pack);
    const packer = this.#packer;
    const editor = this.#editor;
    const mayPack = this.#mayPack;
    const deleteFromPack = (key: Uint8Array): boolean => this.#deleteFromPack(key);
    packer.begin(tx, note, packs.blocks);
    editor.begin(tx, note);
    try {
      const result = fill({
        put(table, key, value) {
          if (table !== 'key' || !mayPack || !isRevisionKey(key)) return tx.put(table, key, value);
          if (packer.isLate(mainOfRevisionKey(key))) {
            packer.end(false);
            editor.unpackAround(key);
            return tx.put(table, key, value);
          }
          const isDelete = key.length > REVISION_KEY_BYTES;
          packer.put(mainOfRevisionKey(key), subOfRevisionKey(key), isDelete, value, 0, value.length);
        },
        ...(mayPack && { putRevision: (...record) => packer.put(...record) }),
        delete(table, key, valueBytesMin = 0) {
          packer.end(false);
          // Avoid searching for a pack where possible, because it may block the main thread on the disk.
          const mayBePacked = table === 'key' && isRevisionKey(key) && valueBytesMin <= PACK_BYTES_MAX;
          if (!mayBePacked || !deleteFromPack(key)) tx.delete(table, key);
        },
      });
      packer.end(isWhole(result));
      editor.end();
      return result;
    } catch (error) {
      packer.forget();
      editor.forget();
      throw error;
    }
  }

  /** True if the record is known to be in no pack. */
  isUnpacked(key: Uint8Array): boolean {
    return isRevisionKey(key) && this.#packer.unpacked.has(mainOfRevisionKey(key));
  }

  /**
   * Returns false if no pack has the record. Finding an unpacked record takes one lookup, and ruling out a pack up to
   * ten.
   */
  #deleteFromPack(key: Uint8Array): boolean {
    if (this.isUnpacked(key)) return false;
    const isAlone = this.#wasAlone && this.#inner.get('key', key) !== undefined;
    this.#wasAlone = isAlone || !this.#editor.delete(key);
    return !this.#wasAlone;
  }

  #findPack(key: Uint8Array): Uint8Array | undefined {
    const place = placeOf(mainOfRevisionKey(key), subOfRevisionKey(key));
    for (let i = this.#underWay.length - 1; i >= 0; i--) {
      const pack = this.#underWay[i]!.byPlace.get(place);
      if (pack !== undefined) return pack.length === 0 ? undefined : pack;
    }
    return this.#inner.get('key', key);
  }
}
