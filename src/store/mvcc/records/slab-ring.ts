/**
 * Holds the recent encoded records. Each record is written once into a 1 MiB slab, and the same bytes serve the backend
 * (by reference, until its transaction has committed), the watchers and the readers.
 *
 * Slabs are numbered from 1. The oldest are released once the ring exceeds its size, but never before all their records
 * are committed. A reader that finds a slab number below {@link firstSlab} reads the backend instead. A released slab
 * is reused, so views of the ring must not outlive the call that returned them, unless the slab was lent. A lent slab
 * is left to the garbage collector. Bytes never change while their slab is in the ring.
 *
 * The ring is small unless reads gain from it. It grows when a range misses a record that a ring of the full size would
 * still hold, and shrinks as records are added, by their size and by the time that has passed.
 */
import { allocateBytes, assert, giveBlockBack, takeLargeBlock } from '../../../base/stdx/index.ts';
import type { BackendDisk } from '../backend.ts';
import {
  RING_BYTES_MIN,
  RING_GROWTH_PER_MISSED_BYTE,
  RING_LOOKUP_BYTES,
  RING_LOSS_BYTES_PER_MS,
  RING_LOSS_PER_ADDED_BYTE,
  SLAB_BYTES,
  SPARE_SLABS_MAX,
} from '../limits.ts';

export class SlabRing {
  /** The size limit of the ring. Only uncommitted records may exceed it. */
  bytesMax: number;
  #slabs: Uint8Array[] = [];
  /** For each slab, the sequence number after its last record. */
  #ends: number[] = [];
  /** The bytes that readers have asked to borrow from each slab. */
  readonly #asked = new Map<Uint8Array, number>();
  readonly #spares: Uint8Array[] = [];
  #bytes = 0;
  #first = 1;
  #wantedBytes = RING_BYTES_MIN;
  readonly #clock: Pick<BackendDisk, 'now'> | undefined;
  #addedAt = 0;

  /** The slab that is being filled, its number, and how far it is filled. */
  buf: Uint8Array = new Uint8Array(0);
  slab = 0;
  len = 0;

  constructor(bytesMax: number, clock?: Pick<BackendDisk, 'now'>) {
    this.#clock = clock;
    this.bytesMax = bytesMax;
  }

  /** Slabs below this number are gone. */
  get firstSlab(): number {
    return this.#first;
  }

  /** Bytes of all slabs held. */
  get bytes(): number {
    return this.#bytes;
  }

  /** True if records from the backend may be added just to cache them. */
  get hasRoom(): boolean {
    return this.#bytes <= this.#size() && this.bytesMax >= SLAB_BYTES;
  }

  /** True if cache misses have raised the ring's size, and the added capacity is not filled yet. */
  get isGrowing(): boolean {
    return this.#wantedBytes > RING_BYTES_MIN && this.#bytes + SLAB_BYTES <= this.#size();
  }

  #size(): number {
    return Math.min(this.bytesMax, this.#wantedBytes);
  }

  /** A range has read a record from the backend. `slab` is where the record was last, or 0. */
  noteMiss(slab: number, bytes: number): void {
    if (slab === 0 || (this.slab - slab) * SLAB_BYTES >= this.bytesMax) return;
    this.#want((bytes + RING_LOOKUP_BYTES) * RING_GROWTH_PER_MISSED_BYTE);
  }

  #want(moreBytes: number): void {
    // With a surplus, the ring can be filled to its limit before it begins to shrink.
    const mostBytes = this.bytesMax * (1 + RING_LOSS_PER_ADDED_BYTE);
    this.#wantedBytes = Math.max(RING_BYTES_MIN, Math.min(mostBytes, this.#wantedBytes + moreBytes));
  }

  /** Makes `buf` hold `bytes` more bytes at `len`. `seq` is the number of the record that will be written. */
  reserve(bytes: number, seq: number): void {
    if (this.slab !== 0 && this.len + bytes <= this.buf.length) return;
    if (this.#slabs.length > 0) this.#ends[this.#ends.length - 1] = seq;
    const spare = bytes <= SLAB_BYTES ? this.#spares.pop() : undefined;
    this.buf = spare ?? (bytes <= SLAB_BYTES ? takeLargeBlock(SLAB_BYTES) : allocateBytes(bytes));
    this.len = 0;
    this.#slabs.push(this.buf);
    this.#ends.push(Number.POSITIVE_INFINITY);
    this.#bytes += this.buf.length;
    const now = this.#clock?.now() ?? 0;
    this.#want(-this.buf.length * RING_LOSS_PER_ADDED_BYTE - (now - this.#addedAt) * RING_LOSS_BYTES_PER_MS);
    this.#addedAt = now;
    this.slab = this.#first + this.#slabs.length - 1;
  }

  has(slab: number): boolean {
    return slab >= this.#first;
  }

  /** True if the ring will want to release this slab as soon as it needs another. */
  isNextToGo(slab: number): boolean {
    return slab === this.#first && this.#bytes + SLAB_BYTES > this.#size();
  }

  bufOf(slab: number): Uint8Array {
    assert(slab >= this.#first && slab <= this.slab, 'the slab is in the ring');
    return this.#slabs[slab - this.#first]!;
  }

  /**
   * Returns true if the slab is lent, so that views of it may be kept indefinitely. That prevents its reuse, which is worth it
   * only once readers have copied as many bytes as it has.
   */
  lend(buf: Uint8Array, bytes: number): boolean {
    this.#asked.set(buf, (this.#asked.get(buf) ?? 0) + bytes);
    return this.#isLent(buf);
  }

  #isLent(buf: Uint8Array): boolean {
    return (this.#asked.get(buf) ?? 0) >= buf.length;
  }

  /**
   * Releases old slabs while the ring is too large. Only records below `committedSeq` are in the backend and may go.
   */
  release(committedSeq: number): void {
    let gone = 0;
    while (this.#bytes > this.#size() && gone < this.#slabs.length && this.#ends[gone]! <= committedSeq) {
      const slab = this.#slabs[gone]!;
      this.#bytes -= slab.length;
      const isFree = !this.#isLent(slab);
      this.#asked.delete(slab);
      if (isFree && slab.length === SLAB_BYTES) {
        if (this.#spares.length < SPARE_SLABS_MAX) this.#spares.push(slab);
        else giveBlockBack(slab);
      }
      gone++;
    }
    if (gone === 0) return;
    this.#slabs.splice(0, gone);
    this.#ends.splice(0, gone);
    this.#first += gone;
  }
}
