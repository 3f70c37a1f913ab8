import { ByteReader, crc32c, MalformedError } from '../../../base/stdx/index.ts';
import { keyFieldBytes } from '../records/key-value.ts';
import { putRevisionKey, TOMBSTONE_KEY_BYTES } from '../records/revision-key.ts';
import { addRestored } from '../restored-entry.ts';
import type { StoreState } from '../state.ts';
import { EntryFlag, IMAGE_VERSION, ORDER, UNKNOWN_VERSION } from './image-format.ts';

/** The revisions of the backend's last scheduled and last finished compaction, or −1 for none. */
export interface Compactions {
  readonly scheduled: number;
  readonly finished: number;
}

/** Loads an image into a new log and index. The caller has verified each chunk by its checksum. */
export class ImageReader {
  readonly #state: StoreState;
  readonly #compactions: Compactions;
  readonly #reader = new ByteReader();
  #entries = 0;
  #order: Uint32Array | undefined;
  #ordered = 0;
  #main = 0;
  #lastMain = 0;
  #isBegun = false;

  constructor(state: StoreState, compactions: Compactions) {
    this.#state = state;
    this.#compactions = compactions;
  }

  /** The number of entries loaded so far. */
  get entries(): number {
    return this.#entries;
  }

  add(chunk: Uint8Array): void {
    const reader = this.#reader;
    reader.reset(chunk);
    if (!this.#isBegun) {
      this.#isBegun = true;
      this.#readHead();
    }
    if (chunk[0] === ORDER) this.#readOrder();
    else while (!reader.done) this.#readEntry();
  }

  #readOrder(): void {
    const reader = this.#reader;
    // All keys are known by now.
    this.#order ??= new Uint32Array(this.#state.index.table.idBound);
    for (reader.byte(); !reader.done;) this.#order[this.#ordered++] = reader.uvarint();
  }

  /** The ids of the image's keys, in key order. */
  get order(): Uint32Array | undefined {
    return this.#order;
  }

  /** Called after the last chunk. Throws if the image is incomplete. */
  finish(): void {
    if (this.#main !== this.#lastMain || this.#ordered !== this.#order?.length)
      throw new MalformedError('the image is truncated');
  }

  #readHead(): void {
    const reader = this.#reader;
    const { scheduled, finished } = this.#compactions;
    if (reader.uvarint() !== IMAGE_VERSION) throw new MalformedError('it has another format');
    const compacted = reader.uvarint() - 1;
    if (scheduled !== compacted || finished !== compacted)
      throw new MalformedError('the store was compacted after it was written');
    this.#lastMain = reader.uvarint();
    const sub = reader.uvarint();
    const key = new Uint8Array(TOMBSTONE_KEY_BYTES);
    const length = putRevisionKey(key, 0, this.#lastMain, sub, reader.uvarint() === 1);
    const record = this.#state.backend.get('key', key.subarray(0, length));
    if (record === undefined || crc32c(record, 0, 0, record.length) !== reader.uvarint())
      throw new MalformedError('it belongs to another database');
  }

  #readEntry(): void {
    const reader = this.#reader;
    const { index } = this.#state;
    const { table } = index;
    const flags = reader.byte();
    const isDelete = (flags & EntryFlag.DELETE) !== 0;
    const main = this.#main + reader.uvarint();
    const sub = (flags & EntryFlag.SUB) === 0 ? 0 : reader.uvarint();
    this.#main = main;
    this.#entries++;
    let id: number;
    let previous = -1;
    if ((flags & EntryFlag.NEW_KEY) !== 0) {
      const length = reader.uvarint();
      const start = reader.pos;
      reader.pos += length;
      id = index.add(index.hash(reader.buf, start, reader.pos), reader.buf, start, reader.pos);
    } else {
      // Ids are given in the order in which keys are added.
      id = reader.uvarint();
      previous = table.seq(id);
    }
    const kvLength = isDelete ? keyFieldBytes(table.keyLength(id)) : reader.uvarint();
    addRestored(this.#state, id, isDelete, main, sub, previous, kvLength);
    if (isDelete) table.setLife(id, 0, 0, 0, 0);
    else if ((flags & EntryFlag.NEWEST) === 0) table.setLife(id, 0, UNKNOWN_VERSION, 0, 0);
    else this.#readLife(id, main, (flags & EntryFlag.LEASED) !== 0);
  }

  #readLife(id: number, main: number, isLeased: boolean): void {
    const reader = this.#reader;
    const version = reader.uvarint();
    const createRevision = main - reader.uvarint();
    const leaseLow = isLeased ? reader.uvarint() : 0;
    this.#state.index.table.setLife(id, createRevision, version, leaseLow, isLeased ? reader.uvarint() : 0);
  }
}
