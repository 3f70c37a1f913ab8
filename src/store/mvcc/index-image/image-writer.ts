import { assert, ByteWriter, crc32c } from '../../../base/stdx/index.ts';
import { NO_PAGE } from '../key-index/page-pool.ts';
import { keyFieldBytes } from '../records/key-value.ts';
import { LogRecord } from '../records/log-record.ts';
import type { StoreState } from '../state.ts';
import { EntryFlag, IMAGE_VERSION, ORDER } from './image-format.ts';

/**
 * Writes an image of the currently committed records, in slices while the store changes. A compaction invalidates it.
 */
export class ImageWriter {
  readonly #state: StoreState;
  /** The sequence number after the image's last entry. */
  readonly #end: number;
  readonly compactedRevision: number;
  readonly #out = new ByteWriter();
  /** The number of each key written so far, counted from 1 and indexed by key id. */
  readonly #numbers: Uint32Array;
  #keys = 0;
  #entries = 0;
  #seq = 0;
  #main = 0;
  /** The id up to which the order is written. */
  #lastKey = -1;
  #isBegun = false;

  constructor(state: StoreState) {
    this.#state = state;
    this.#end = state.committedSeq;
    this.compactedRevision = state.compactedRevision;
    this.#numbers = new Uint32Array(state.index.table.idBound);
  }

  /** Entries written so far. */
  get entries(): number {
    return this.#entries;
  }

  get isStale(): boolean {
    return this.#state.compactedRevision !== this.compactedRevision;
  }

  /** Returns the next chunk of about `entriesMax` entries, valid until the next call, or undefined at the end. It may be interrupted. */
  next(entriesMax: number): Uint8Array | undefined {
    assert(!this.isStale, 'a compaction aborts the image');
    const out = this.#out;
    out.reset();
    if (!this.#isBegun) {
      this.#writeHead();
      this.#isBegun = true;
      return out.view();
    }
    const { log } = this.#state;
    let seq = log.seekFrom(this.#seq);
    for (let i = 0; i < entriesMax && seq < this.#end; i++) {
      this.#writeEntry(seq);
      seq = log.seekFrom(seq + 1);
    }
    this.#seq = seq;
    if (out.len === 0) this.#writeOrder(entriesMax);
    return out.len === 0 ? undefined : out.view();
  }

  /** Keys that were added since the image began are in the tree but have no number. */
  #writeOrder(keysMax: number): void {
    const { index } = this.#state;
    const { tree } = index;
    if (this.#lastKey < 0) {
      tree.seekFirst();
    } else {
      const key = index.keyOf(this.#lastKey);
      tree.seek(key, 0, key.length);
      tree.slot++;
    }
    const out = this.#out;
    for (let keys = 0; keys < keysMax && tree.page !== NO_PAGE; tree.slot++) {
      if (tree.slot >= tree.entries(tree.page)) {
        tree.page = tree.nextLeaf(tree.page);
        tree.slot = -1;
        continue;
      }
      const id = tree.idAt(tree.page, tree.slot);
      this.#lastKey = id;
      const number = this.#numbers[id] ?? 0;
      if (number === 0) continue;
      if (keys++ === 0) out.byte(ORDER);
      out.varint(number - 1);
    }
  }

  #writeHead(): void {
    const { log } = this.#state;
    const out = this.#out;
    const last = log.seekBack(this.#end - 1);
    assert(last >= 0, 'there is something to write');
    const { buf, start, end, main, sub, isDelete, keyStart, keyEnd } = new LogRecord(this.#state).load(last);
    out.varint(IMAGE_VERSION);
    out.varint(this.compactedRevision + 1);
    out.varint(main);
    out.varint(sub);
    out.varint(isDelete ? 1 : 0);
    // The backend stores only the key of a tombstone.
    out.varint(crc32c(buf, 0, start, isDelete ? start + keyFieldBytes(keyEnd - keyStart) : end));
  }

  #writeEntry(seq: number): void {
    const { log, index } = this.#state;
    const { arena, table } = index;
    const out = this.#out;
    const { id, isDelete, main, sub } = log;
    this.#entries++;
    const isNewest = !isDelete && table.seq(id) === seq;
    const isLeased = isNewest && (table.leaseLow(id) | table.leaseHigh(id)) !== 0;
    const number = this.#numbers[id]!;
    out.byte(
      (isDelete ? EntryFlag.DELETE : 0) |
        (sub > 0 ? EntryFlag.SUB : 0) |
        (number === 0 ? EntryFlag.NEW_KEY : 0) |
        (isNewest ? EntryFlag.NEWEST : 0) |
        (isLeased ? EntryFlag.LEASED : 0),
    );
    out.varint(main - this.#main);
    this.#main = main;
    if (sub > 0) out.varint(sub);
    if (number === 0) {
      this.#numbers[id] = ++this.#keys;
      const address = table.address(id);
      const start = arena.offsetOf(address);
      out.varint(table.keyLength(id));
      out.raw(arena.segmentOf(address), start, start + table.keyLength(id));
    } else {
      out.varint(number - 1);
    }
    if (!isDelete) out.varint(log.kvLength);
    if (isNewest) {
      out.varint(table.version(id));
      out.varint(main - table.createRevision(id));
    }
    if (isLeased) {
      out.varint(table.leaseLow(id));
      out.varint(table.leaseHigh(id));
    }
  }
}
