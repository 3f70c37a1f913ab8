/**
 * Indexes every key of any readable revision. It keeps the key bytes in an arena, a record per key, a hash for single
 * keys and a tree for intervals. All are typed arrays, so millions of keys cost the garbage collector nothing.
 */
import { type ByteWriter, compareSlices, copyOf } from '../../../base/stdx/index.ts';
import { KeyArena } from './key-arena.ts';
import { KeyHash } from './key-hash.ts';
import { KeyTable } from './key-table.ts';
import { OrderedIndex } from './ordered-index.ts';

export class KeyIndex {
  readonly arena = new KeyArena();
  readonly table = new KeyTable();
  readonly tree: OrderedIndex;
  readonly #hash: KeyHash;

  constructor(hashSeed: number) {
    this.#hash = new KeyHash(this.arena, this.table, hashSeed);
    this.tree = new OrderedIndex(this.arena, this.table);
  }

  /** The memory that the index holds, including the free space within it. */
  get bytes(): number {
    return this.arena.bytes + this.table.bytes + this.tree.bytes + this.#hash.bytes;
  }

  hash(buf: Uint8Array, start: number, end: number): number {
    return this.#hash.hash(buf, start, end);
  }

  /** Returns the key's id, or −1 if no revision has the key. */
  find(buf: Uint8Array, start: number, end: number): number {
    return this.#hash.find(this.#hash.hash(buf, start, end), buf, start, end);
  }

  findHashed(hash: number, buf: Uint8Array, start: number, end: number): number {
    return this.#hash.find(hash, buf, start, end);
  }

  /** Adds an unknown key. The caller adds it to the tree once it is known whether the key is live. */
  add(hash: number, buf: Uint8Array, start: number, end: number): number {
    const id = this.table.add(this.arena.add(buf, start, end), end - start);
    this.#hash.add(hash, id);
    return id;
  }

  /** A copy of the key. */
  keyOf(id: number): Uint8Array {
    const address = this.table.address(id);
    const start = this.arena.offsetOf(address);
    return copyOf(this.arena.segmentOf(address), start, start + this.table.keyLength(id));
  }

  /** Passes the key's bytes to `show`. They may move afterwards. */
  showKey(id: number, show: (buf: Uint8Array, start: number, end: number) => void): void {
    const address = this.table.address(id);
    const start = this.arena.offsetOf(address);
    show(this.arena.segmentOf(address), start, start + this.table.keyLength(id));
  }

  /** Replaces the content of `out` with the key. */
  copyKey(id: number, out: ByteWriter): void {
    const address = this.table.address(id);
    const start = this.arena.offsetOf(address);
    out.reset();
    out.raw(this.arena.segmentOf(address), start, start + this.table.keyLength(id));
  }

  /** Compares two keys by their bytes. */
  compareKeys(a: number, b: number): number {
    const { arena, table } = this;
    const aAddress = table.address(a);
    const bAddress = table.address(b);
    const aStart = arena.offsetOf(aAddress);
    const bStart = arena.offsetOf(bAddress);
    return compareSlices(
      arena.segmentOf(aAddress),
      aStart,
      aStart + table.keyLength(a),
      arena.segmentOf(bAddress),
      bStart,
      bStart + table.keyLength(b),
    );
  }

  /** Drops all memory, although others may still refer to the index. It cannot be used afterwards. */
  dispose(): void {
    for (const part of [this.arena, this.table, this.tree, this.#hash]) part.dispose();
  }

  /** Moves the key out of its segment if the arena is evacuating that. Returns true if it did. */
  evacuate(id: number): boolean {
    const address = this.table.address(id);
    if (address === 0 || !this.arena.isEvacuating(address)) return false;
    this.table.setAddress(id, this.arena.move(address, this.table.keyLength(id)));
    return true;
  }

  /** Forgets a key. */
  remove(id: number): void {
    const address = this.table.address(id);
    const length = this.table.keyLength(id);
    const buf = this.arena.segmentOf(address);
    const start = this.arena.offsetOf(address);
    this.tree.remove(id);
    this.#hash.remove(this.#hash.hash(buf, start, start + length), id);
    this.arena.remove(address, length);
    this.table.remove(id);
  }
}
