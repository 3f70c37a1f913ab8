/**
 * The bytes of all keys, outside the JavaScript heap, in segments of 256 KiB.
 *
 * An address counts units of 4 bytes, so that 32 bits reach 16 GiB of keys; 0 is no address. A freed block goes to the
 * segment's free list of its exact size (keys of one application have few distinct lengths), linked through the blocks
 * themselves; blocks above 1 KiB are rounded up to a power of two to keep those lists few. A segment without keys is
 * released, and sparse ones can be evacuated. A key longer than a segment has a segment of its own size, which takes up as many segment numbers as its
 * addresses need, and is kept for the next key of that size.
 */
import {
  allocateBytes,
  assert,
  compareSlices,
  copyBytes,
  EMPTY_BYTES,
  putUint32LE,
  readUint32LE,
} from '../../../base/stdx/index.ts';

const UNIT_BYTES_LOG2 = 2;
const SEGMENT_UNITS_LOG2 = 16;
const SEGMENT_UNITS = 1 << SEGMENT_UNITS_LOG2;
const SEGMENT_BYTES = SEGMENT_UNITS << UNIT_BYTES_LOG2;
const UNIT_MASK = SEGMENT_UNITS - 1;
/** Blocks of up to this many units have a free list of their exact size. */
const EXACT_UNITS_MAX = 256;
/** Segments are evacuated if this share of them, and of the whole arena, is free, but not for less than the minimum. */
const SPARSE_SHARE = 1 / 8;
const SPARSE_UNITS_MIN = 8 * SEGMENT_UNITS;
/** Keys that are being moved take memory twice, so only this share of the arena is moved at a time, or the minimum above. */
const MOVED_SHARE_MAX = 1 / 16;
const ADDRESS_MAX = 2 ** 32;

function blockUnits(bytes: number): number {
  const units = (bytes + 3) >>> UNIT_BYTES_LOG2 || 1;
  if (units <= EXACT_UNITS_MAX) return units;
  return 1 << (32 - Math.clz32(units - 1));
}

export class KeyArena {
  /** `segments[address >>> 16]` holds the block at byte `(address & 0xffff) * 4`. */
  readonly segments: Uint8Array[] = [];
  /** The memory of all segments. */
  bytes = 0;
  /** For each block size, the first free block of each segment that has one. */
  readonly #free = new Map<number, Map<number, number>>();
  readonly #usedUnits: number[] = [];
  /** The segments whose keys are being moved out. None of their blocks is on a free list. */
  readonly #evacuating = new Set<number>();
  /** The numbers of the released segments. */
  readonly #released: number[] = [];
  /** The first address that was never used. The first unit stays unused so that no block has address 0. */
  #next = 1;
  #limit = 0;

  /** Stores a key and returns its address. The empty key takes one unit, too. */
  add(buf: Uint8Array, start: number, end: number): number {
    const units = blockUnits(end - start);
    const heads = this.#free.get(units);
    const address = heads === undefined || heads.size === 0 ? this.#extend(units) : this.#reuse(heads);
    this.#usedUnits[address >>> SEGMENT_UNITS_LOG2]! += units;
    const segment = this.segments[address >>> SEGMENT_UNITS_LOG2]!;
    copyBytes(segment, (address & UNIT_MASK) << UNIT_BYTES_LOG2, buf, start, end);
    return address;
  }

  /** Frees the block of a key of `bytes` bytes. */
  remove(address: number, bytes: number): void {
    assert(address !== 0, 'only a stored key can be freed');
    const number = address >>> SEGMENT_UNITS_LOG2;
    const units = blockUnits(bytes);
    this.#usedUnits[number]! -= units;
    if (this.#usedUnits[number] === 0 && this.#mayRelease(number)) return this.#release(number);
    if (this.#evacuating.has(number)) return;
    const heads = this.#free.get(units) ?? new Map<number, number>();
    putUint32LE(this.segments[number]!, this.offsetOf(address), heads.get(number) ?? 0);
    this.#free.set(units, heads.set(number, address));
  }

  /** Chooses the sparsest segments, whose keys the caller must then all {@link move}. Returns false if that is not worthwhile. */
  beginEvacuation(): boolean {
    const used = this.#usedUnits;
    const allUnits = this.bytes / 2 ** UNIT_BYTES_LOG2;
    const sparse = [...used.keys()].filter(
      (number) => used[number]! <= SEGMENT_UNITS * (1 - SPARSE_SHARE) && this.#mayRelease(number),
    );
    const freeUnits = sparse.reduce((sum, number) => sum + SEGMENT_UNITS - used[number]!, 0);
    if (freeUnits < Math.max(SPARSE_UNITS_MIN, allUnits * SPARSE_SHARE)) return false;
    let left = Math.max(SPARSE_UNITS_MIN, allUnits * MOVED_SHARE_MAX);
    for (const number of sparse.sort((a, b) => used[a]! - used[b]!)) {
      if (left <= 0) break;
      left -= used[number]!;
      for (const heads of this.#free.values()) heads.delete(number);
      if (used[number] === 0) this.#release(number);
      else this.#evacuating.add(number);
    }
    return true;
  }

  isEvacuating(address: number): boolean {
    return this.#evacuating.has(address >>> SEGMENT_UNITS_LOG2);
  }

  /** Returns the key's new address. */
  move(address: number, bytes: number): number {
    const start = this.offsetOf(address);
    const moved = this.add(this.segmentOf(address), start, start + bytes);
    this.remove(address, bytes);
    return moved;
  }

  /** Segment 0 stays, because a new block at its start would have no address. So does the one that is being filled. */
  #mayRelease(number: number): boolean {
    const isBeingFilled = (number + 1) * SEGMENT_UNITS === this.#limit;
    return number > 0 && !isBeingFilled && this.segments[number]!.length === SEGMENT_BYTES;
  }

  /** Drops all memory. The arena cannot be used afterwards. */
  dispose(): void {
    this.segments.length = 0;
  }

  segmentOf(address: number): Uint8Array {
    return this.segments[address >>> SEGMENT_UNITS_LOG2]!;
  }

  /** The block's first byte within its segment. */
  offsetOf(address: number): number {
    return (address & UNIT_MASK) << UNIT_BYTES_LOG2;
  }

  /** Compares a stored key with `buf[start, end)`. */
  compare(address: number, bytes: number, buf: Uint8Array, start: number, end: number): number {
    const at = this.offsetOf(address);
    return compareSlices(this.segmentOf(address), at, at + bytes, buf, start, end);
  }

  equals(address: number, bytes: number, buf: Uint8Array, start: number, end: number): boolean {
    if (bytes !== end - start) return false;
    const segment = this.segments[address >>> SEGMENT_UNITS_LOG2]!;
    const at = (address & UNIT_MASK) << UNIT_BYTES_LOG2;
    // Compare from the end, because the keys of one application share their prefixes.
    for (let i = bytes - 1; i >= 0; i--) if (segment[at + i] !== buf[start + i]) return false;
    return true;
  }

  #reuse(heads: Map<number, number>): number {
    const address = heads.values().next().value!;
    const next = readUint32LE(this.segmentOf(address), this.offsetOf(address));
    if (next === 0) heads.delete(address >>> SEGMENT_UNITS_LOG2);
    else heads.set(address >>> SEGMENT_UNITS_LOG2, next);
    return address;
  }

  #release(number: number): void {
    for (const heads of this.#free.values()) heads.delete(number);
    this.#evacuating.delete(number);
    this.segments[number] = EMPTY_BYTES;
    this.#released.push(number);
    this.bytes -= SEGMENT_BYTES;
  }

  #extend(units: number): number {
    // The rest of the last segment is wasted. That is at most one block, and blocks are far smaller than segments.
    while (this.#next + units > this.#limit) this.#addSegments(Math.ceil(units / SEGMENT_UNITS));
    const address = this.#next;
    this.#next += units;
    return address;
  }

  #addSegments(count: number): void {
    const first = (count === 1 ? this.#released.pop() : undefined) ?? this.segments.length;
    assert((first + count) * SEGMENT_UNITS <= ADDRESS_MAX, 'the key arena is full');
    const bytes = allocateBytes(count * SEGMENT_BYTES);
    this.bytes += bytes.length;
    for (let number = first; number < first + count; number++) {
      this.segments[number] = bytes;
      this.#usedUnits[number] = 0;
    }
    if (first > 0) this.#next = first * SEGMENT_UNITS;
    this.#limit = (first + count) * SEGMENT_UNITS;
  }
}
