/**
 * One record of 64 bytes, a cache line, per key known to the index: where its bytes are and what its newest revision
 * says. Records live in pages of typed arrays; an id is a record's number and is used again once its key is removed. A
 * page without keys is released.
 *
 * | words | content |
 * | --- | --- |
 * | 0, 1 | address of the key in the arena (0: the id is free), its length (free: the page's next free id + 1) |
 * | 2, 3 | sub revision of the newest revision, length of its KeyValue |
 * | 4-5, 6-7, 8-9 | mod_revision, create_revision, version as doubles; version 0: the newest revision is a tombstone |
 * | 10-11 | number of the newest revision in the revision log, as a double |
 * | 12, 13 | slab and offset of the newest KeyValue; slab 0: never in the ring |
 * | 14, 15 | lease, low and high word |
 */
import { allocateBytes, assert } from '../../../base/stdx/index.ts';
import { KEY_IDS_MAX } from '../limits.ts';

const PAGE_RECORDS_LOG2 = 12;
const PAGE_RECORDS = 1 << PAGE_RECORDS_LOG2;
const RECORD_MASK = PAGE_RECORDS - 1;
const RECORD_WORDS_LOG2 = 4;
const PAGE_BYTES = PAGE_RECORDS << (RECORD_WORDS_LOG2 + 2);

export class KeyTable {
  readonly #words: Uint32Array[] = [];
  readonly #doubles: Float64Array[] = [];
  /** The number of ids allocated so far, including freed ones. */
  #size = 0;
  /** The first free id of each page that has one, except for the released pages. */
  readonly #freeHeads = new Map<number, number>();
  readonly #keyCounts: number[] = [];
  readonly #released: number[] = [];
  /** Stands in for the released pages, so that their ids read as free. */
  #blankPage: ArrayBufferLike | undefined;
  /** The number of keys. */
  count = 0;

  /** The memory of all pages. */
  get bytes(): number {
    return (this.#words.length - this.#released.length) * PAGE_BYTES;
  }

  /** Ids in [0, idBound) have been used. */
  get idBound(): number {
    return this.#size;
  }

  /** Adds a record that is zero except for the key's address and length. */
  add(address: number, length: number): number {
    assert(address !== 0, 'a key has an address');
    const id = this.#freeHeads.size > 0 || this.#released.length > 0 ? this.#reuse() : this.#extend();
    this.#keyCounts[id >>> PAGE_RECORDS_LOG2]!++;
    this.count++;
    const words = this.#words[id >>> PAGE_RECORDS_LOG2]!;
    const at = (id & RECORD_MASK) << RECORD_WORDS_LOG2;
    words.fill(0, at, at + 16);
    words[at] = address;
    words[at + 1] = length;
    return id;
  }

  remove(id: number): void {
    assert(this.address(id) !== 0, 'the id is in use');
    const page = id >>> PAGE_RECORDS_LOG2;
    this.count--;
    // The last page stays, because new ids continue in it.
    if (--this.#keyCounts[page]! > 0 || page === this.#words.length - 1) return this.#free(id);
    this.#blankPage ??= new ArrayBuffer(PAGE_BYTES);
    this.#setPage(page, this.#blankPage);
    this.#freeHeads.delete(page);
    this.#released.push(page);
  }

  /** Drops all memory. The table cannot be used afterwards. */
  dispose(): void {
    this.#words.length = 0;
    this.#doubles.length = 0;
  }

  #free(id: number): void {
    const page = id >>> PAGE_RECORDS_LOG2;
    const words = this.#words[page]!;
    const at = (id & RECORD_MASK) << RECORD_WORDS_LOG2;
    words[at] = 0;
    words[at + 1] = (this.#freeHeads.get(page) ?? -1) + 1;
    this.#freeHeads.set(page, id);
  }

  #extend(): number {
    const id = this.#size++;
    assert(id < KEY_IDS_MAX, 'too many keys');
    if ((id & RECORD_MASK) === 0) this.#setPage(id >>> PAGE_RECORDS_LOG2, allocateBytes(PAGE_BYTES).buffer);
    return id;
  }

  #reuse(): number {
    if (this.#freeHeads.size === 0) {
      const page = this.#released.pop()!;
      this.#setPage(page, allocateBytes(PAGE_BYTES).buffer);
      for (let i = RECORD_MASK; i >= 0; i--) this.#free(page * PAGE_RECORDS + i);
    }
    const id = this.#freeHeads.values().next().value!;
    const next = this.keyLength(id) - 1;
    if (next < 0) this.#freeHeads.delete(id >>> PAGE_RECORDS_LOG2);
    else this.#freeHeads.set(id >>> PAGE_RECORDS_LOG2, next);
    return id;
  }

  #setPage(page: number, buffer: ArrayBufferLike): void {
    this.#words[page] = new Uint32Array(buffer);
    this.#doubles[page] = new Float64Array(buffer);
    this.#keyCounts[page] = 0;
  }

  address(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![(id & RECORD_MASK) << 4]!;
  }

  setAddress(id: number, address: number): void {
    this.#words[id >>> PAGE_RECORDS_LOG2]![(id & RECORD_MASK) << 4] = address;
  }

  keyLength(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 1]!;
  }

  sub(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 2]!;
  }

  kvLength(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 3]!;
  }

  modRevision(id: number): number {
    return this.#doubles[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 3) + 2]!;
  }

  createRevision(id: number): number {
    return this.#doubles[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 3) + 3]!;
  }

  /** Returns 0 if the key is not live. */
  version(id: number): number {
    return this.#doubles[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 3) + 4]!;
  }

  seq(id: number): number {
    return this.#doubles[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 3) + 5]!;
  }

  slab(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 12]!;
  }

  kvOffset(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 13]!;
  }

  leaseLow(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 14]!;
  }

  leaseHigh(id: number): number {
    return this.#words[id >>> PAGE_RECORDS_LOG2]![((id & RECORD_MASK) << 4) + 15]!;
  }

  /** Sets the newest revision and the place of its record. */
  setNewest(
    id: number,
    main: number,
    sub: number,
    seq: number,
    slab: number,
    kvOffset: number,
    kvLength: number,
  ): void {
    const words = this.#words[id >>> PAGE_RECORDS_LOG2]!;
    const doubles = this.#doubles[id >>> PAGE_RECORDS_LOG2]!;
    const at = (id & RECORD_MASK) << 4;
    words[at + 2] = sub;
    words[at + 3] = kvLength;
    doubles[(at >>> 1) + 2] = main;
    doubles[(at >>> 1) + 5] = seq;
    words[at + 12] = slab;
    words[at + 13] = kvOffset;
  }

  /** Sets the location of the newest KeyValue in the ring. Its `kvLength` does not change. */
  setPlace(id: number, slab: number, kvOffset: number): void {
    const words = this.#words[id >>> PAGE_RECORDS_LOG2]!;
    const at = (id & RECORD_MASK) << 4;
    words[at + 12] = slab;
    words[at + 13] = kvOffset;
  }

  /** Sets the create revision, version and lease of the newest revision. A tombstone has version 0. */
  setLife(id: number, createRevision: number, version: number, leaseLow: number, leaseHigh: number): void {
    const words = this.#words[id >>> PAGE_RECORDS_LOG2]!;
    const doubles = this.#doubles[id >>> PAGE_RECORDS_LOG2]!;
    const at = (id & RECORD_MASK) << 4;
    doubles[(at >>> 1) + 3] = createRevision;
    doubles[(at >>> 1) + 4] = version;
    words[at + 14] = leaseLow;
    words[at + 15] = leaseHigh;
  }
}
