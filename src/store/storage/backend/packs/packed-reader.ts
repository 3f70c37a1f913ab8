/** Reads the records of the table `key` as if there were no packs. */

import {
  compareBytes,
  copyOf,
  EMPTY_BYTES,
  equalBytes,
  MalformedError,
} from '../../../../base/stdx/index.ts';
import {
  type BackendReader,
  CorruptStoreError,
  isRevisionKey,
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
  subOfRevisionKey,
  type Table,
  TOMBSTONE_KEY_BYTES,
} from '../../../mvcc/index.ts';
import { isPackKey, PACK_KEY_BYTES, PackCursor, putPackKey } from './pack.ts';
import { PackFinder, someBlock } from './pack-finder.ts';
import type { UnpackedRevisions } from './unpacked-revisions.ts';

type Visit = (key: Uint8Array, value: Uint8Array) => boolean;

export class PackedReader implements BackendReader {
  readonly #inner: BackendReader;
  readonly #finder: PackFinder;
  /** True if the last record read was in a pack. The next one probably is too. */
  #arePacked = false;
  /**
   * The key of the unpacked record at which the last scan stopped. No pack spans it, so the next scan can start there.
   */
  #stoppedAt = EMPTY_BYTES;
  readonly #unpacked: UnpackedRevisions | undefined;

  constructor(inner: BackendReader, unpacked?: UnpackedRevisions) {
    this.#unpacked = unpacked;
    this.#inner = inner;
    this.#finder = new PackFinder((key) => inner.get('key', key));
  }

  /** The backend has changed. */
  forget(): void {
    this.#finder.forget();
  }

  get(table: Table, key: Uint8Array): Uint8Array | undefined {
    if (table !== 'key' || !isRevisionKey(key)) return this.#inner.get(table, key);
    if (this.#arePacked && !this.#unpacked?.has(mainOfRevisionKey(key)))
      return this.#getPacked(key) ?? this.#getAlone(key);
    return this.#getAlone(key) ?? this.#getPacked(key);
  }

  #getAlone(key: Uint8Array): Uint8Array | undefined {
    const value = this.#inner.get('key', key);
    if (value !== undefined) this.#arePacked = false;
    return value;
  }

  #getPacked(key: Uint8Array): Uint8Array | undefined {
    if (!this.#isPacked(key)) return undefined;
    const { cursor } = this.#finder;
    if (cursor.isDelete !== key.length > REVISION_KEY_BYTES) return undefined;
    this.#arePacked = true;
    return cursor.buf.subarray(cursor.start, cursor.end);
  }

  #isPacked(key: Uint8Array): boolean {
    try {
      return this.#finder.find(mainOfRevisionKey(key), subOfRevisionKey(key));
    } catch (error) {
      throw damageOf(key, error);
    }
  }

  scan(table: Table, from: Uint8Array, to: Uint8Array | undefined, visit: Visit): void {
    if (table !== 'key') return this.#inner.scan(table, from, to, visit);
    const range = new PackRange(from, to, visit);
    if (from.length > 0 && !this.#visitBefore(range)) return;
    this.#inner.scan(table, from, to, (key, value) => {
      if (isPackKey(key)) return range.visitPack(key, value);
      if (visit(key, value)) return true;
      this.#stoppedAt = key.slice(0, REVISION_KEY_BYTES);
      return false;
    });
  }

  /** Visits the records of the range that are in packs beginning before it. Returns false if the visitor stopped. */
  #visitBefore(range: PackRange): boolean {
    const { from } = range;
    const place = new Uint8Array(REVISION_KEY_BYTES);
    place.set(from.subarray(0, REVISION_KEY_BYTES));
    if (equalBytes(place, this.#stoppedAt)) return true;
    const key = new Uint8Array(PACK_KEY_BYTES);
    return !someBlock(mainOfRevisionKey(place), subOfRevisionKey(place), (main, sub) => {
      putPackKey(key, 0, main, sub);
      if (compareBytes(key, from) >= 0) return false;
      const pack = this.#inner.get('key', key);
      // The visitor may read the backend, too.
      return pack !== undefined && !range.visitPack(key, copyOf(pack));
    });
  }
}

/** The records of packs within a range. */
class PackRange {
  readonly from: Uint8Array;
  readonly #to: Uint8Array | undefined;
  readonly #visit: Visit;
  readonly #cursor = new PackCursor();
  readonly #tombstoneKey = new Uint8Array(TOMBSTONE_KEY_BYTES);
  readonly #key = this.#tombstoneKey.subarray(0, REVISION_KEY_BYTES);

  constructor(from: Uint8Array, to: Uint8Array | undefined, visit: Visit) {
    this.from = from;
    this.#to = to;
    this.#visit = visit;
  }

  /** Returns false if the visitor stopped. */
  visitPack(packKey: Uint8Array, pack: Uint8Array): boolean {
    const cursor = this.#cursor;
    cursor.reset(pack, mainOfRevisionKey(packKey));
    const { from } = this;
    const mayBeBefore = from.length > 0 && compareBytes(packKey.subarray(0, REVISION_KEY_BYTES), from) < 0;
    while (this.#next(packKey)) {
      const { main, sub, isDelete, start, end } = cursor;
      putRevisionKey(this.#tombstoneKey, 0, main, sub, isDelete);
      const key = isDelete ? this.#tombstoneKey : this.#key;
      if (mayBeBefore && compareBytes(key, from) < 0) continue;
      if (this.#to !== undefined && compareBytes(key, this.#to) >= 0) return false;
      if (!this.#visit(key, pack.subarray(start, end))) return false;
    }
    return true;
  }

  #next(packKey: Uint8Array): boolean {
    try {
      return this.#cursor.next();
    } catch (error) {
      throw damageOf(packKey, error);
    }
  }
}

function damageOf(key: Uint8Array, error: unknown): unknown {
  if (!(error instanceof MalformedError)) return error;
  return new CorruptStoreError(`record ${key.toHex()} of the key table: ${error.message}`);
}
