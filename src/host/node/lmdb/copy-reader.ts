/**
 * Reads the records that the new file of a defragmentation lacks, one slice at a time. Each slice comes from a new
 * view, so the original goes on reusing its pages, and records that are appended meanwhile are simply read when their
 * turn comes. For any other change only the key is remembered, and its record is read again.
 */
import {
  attempt,
  ByteReader,
  ByteWriter,
  compareBytes,
  copyOf,
  type Loading,
} from '../../../base/stdx/index.ts';
import { type BackendReader, TABLES, type Table, TableScan } from '../../../store/mvcc/index.ts';
import type { CommitObserver, LmdbEnvironment } from './environment.ts';

/** Reading blocks the main thread. */
const SLICE_MS = 4;
/** What a record costs besides its bytes, in objects here and in lmdb's page. */
const RECORD_BYTES = 64;

export interface Change {
  readonly table: Table;
  readonly key: Uint8Array;
  /** Undefined if the record was deleted. */
  readonly value: Uint8Array | undefined;
}

export interface Slice {
  /** They are valid until the next slice is read. */
  readonly changes: Change[];
  /** The size of the records that the new file has not had before. */
  bytes: number;
  /** True if the new file now has all finished commits. */
  isLast: boolean;
  /** Set if the slice has ended at a page that is not cached. */
  loading?: Loading;
}

export class CopyReader implements CommitObserver {
  readonly #from: LmdbEnvironment;
  readonly #buffer: Uint8Array;
  #filled = 0;
  readonly #scans = new Map<Table, TableScan>(TABLES.map((table) => [table, new TableScan(table)]));
  /** The changed keys of the commit in progress. No view need show it yet. */
  readonly #committing = new ByteWriter();
  /** The changed keys of finished commits. */
  readonly #changed: ByteReader[] = [];
  #changedBytes = 0;
  /** The size of the records that have been appended since the defragmentation began. */
  addedBytes = 0;

  /** A slice and the remembered keys each take about `bytesMax`. */
  constructor(from: LmdbEnvironment, bytesMax: number) {
    this.#from = from;
    this.#buffer = new Uint8Array(Math.ceil(bytesMax));
  }

  /** True if changes arrive faster than they are read again. */
  get isFull(): boolean {
    return this.#changedBytes > this.#buffer.length;
  }

  noteAppended(bytes: number): void {
    this.addedBytes += bytes + RECORD_BYTES;
  }

  noteChanged(table: Table, key: Uint8Array): void {
    this.#committing.byte(TABLES.indexOf(table));
    this.#committing.varint(key.length);
    this.#committing.raw(key);
  }

  noteCommitted(): void {
    const keys = this.#committing.finish();
    this.#committing.reset();
    this.#changed.push(new ByteReader(keys));
    this.#changedBytes += keys.length;
  }

  read(): Slice {
    const slice: Slice = { changes: [], bytes: 0, isLast: false };
    const deadline = performance.now() + SLICE_MS;
    this.#filled = 0;
    const add = (table: Table, key: Uint8Array, value: Uint8Array | undefined): boolean => {
      slice.changes.push({ table, key: this.#keep(key), value: value && this.#keep(value) });
      this.#filled += RECORD_BYTES;
      return this.#filled < this.#buffer.length && performance.now() < deadline;
    };
    const addNew = (table: Table, key: Uint8Array, value: Uint8Array): boolean => {
      slice.bytes += key.length + value.length + RECORD_BYTES;
      return add(table, key, value);
    };
    slice.loading = attempt(() => {
      const view = this.#from.snapshot();
      try {
        slice.isLast =
          this.#readChanged(view, add) &&
          TABLES.every((table) =>
            this.#scans.get(table)!.resume(view, (key, value) => addNew(table, key, value)),
          );
      } finally {
        view.close();
      }
    });
    return slice;
  }

  /** Returns false if the slice is full. */
  #readChanged(
    view: BackendReader,
    add: (...change: [Table, Uint8Array, Uint8Array | undefined]) => boolean,
  ): boolean {
    for (let keys = this.#changed[0]; keys !== undefined; keys = this.#changed[0]) {
      while (!keys.done) {
        const next = new ByteReader(keys.buf, keys.pos);
        const [table, key] = [TABLES[next.byte()]!, next.bytes()];
        const wasRead = compareBytes(key, this.#scans.get(table)!.from) < 0;
        const hasRoom = !wasRead || add(table, key, view.get(table, key));
        // Only now, because the read may be interrupted.
        keys.pos = next.pos;
        if (!hasRoom) return false;
      }
      this.#changedBytes -= keys.buf.length;
      this.#changed.shift();
    }
    return true;
  }

  #keep(bytes: Uint8Array): Uint8Array {
    const start = this.#filled;
    this.#filled += bytes.length;
    if (this.#filled > this.#buffer.length) return copyOf(bytes);
    this.#buffer.set(bytes, start);
    return this.#buffer.subarray(start, this.#filled);
  }
}
