import type { KeyIndex } from '../key-index/key-index.ts';

/** So many bytes of a key fit a double exactly, also with a 257th value for a missing byte. */
const HEAD_BYTES = 6;
/** Runs this short are sorted by insertion. */
const RUN_LENGTH = 16;
/** The ids processed between two pauses, in a fraction of a millisecond. It is a multiple of the run length. */
const GRAIN = 512;
/** A merge reads no keys, so more ids fit into a slice. */
const MERGED_AT_ONCE = 16 * GRAIN;

/** Returns all used ids in key order. `sorted` holds the first ids, from 0 on, already in that order. */
export function* sortIds(index: KeyIndex, sorted: Uint32Array | undefined): Generator<void, Uint32Array> {
  if (sorted === undefined) return yield* sortIdsByKey(index);
  const added = yield* sortIdsByKey(index, sorted.length);
  if (added.length === 0) return sorted;
  const ids = new Uint32Array(sorted.length + added.length);
  let right = 0;
  for (let left = 0, to = 0; to < ids.length; to++) {
    const takesLeft =
      right === added.length || (left < sorted.length && index.compareKeys(sorted[left]!, added[right]!) < 0);
    ids[to] = takesLeft ? sorted[left++]! : added[right++]!;
    if (to % GRAIN === 0) yield;
  }
  return ids;
}

/**
 * Returns all used ids from `from` on in key order. The keys are scattered in memory, so they are sorted by the six bytes after their
 * common prefix, as one number. Those with equal numbers are then sorted in the same way. It yields between slices, and the index must
 * not change in the meantime.
 */
export function* sortIdsByKey(index: KeyIndex, from = 0): Generator<void, Uint32Array> {
  const { table } = index;
  const used = new Uint32Array(Math.max(0, table.idBound - from));
  let count = 0;
  for (let id = from; id < table.idBound; id++) {
    if (id % GRAIN === 0) yield;
    if (table.address(id) !== 0) used[count++] = id;
  }
  const sort = new HeadSort(index, used.subarray(0, count));
  yield* sort.run();
  return sort.ids;
}

/** The ids at `[start, end)`, whose keys agree in their first `depth` bytes. */
type Group = readonly [start: number, end: number, depth: number];

class HeadSort {
  readonly ids: Uint32Array;
  readonly #heads: Float64Array;
  /** A merge writes here, and is then copied back. */
  readonly #mergedIds: Uint32Array;
  readonly #mergedHeads: Float64Array;
  readonly #index: KeyIndex;
  readonly #groups: Group[];
  #work = 0;

  constructor(index: KeyIndex, ids: Uint32Array) {
    this.#index = index;
    this.ids = ids;
    this.#heads = new Float64Array(ids.length);
    this.#mergedIds = new Uint32Array(ids.length);
    this.#mergedHeads = new Float64Array(ids.length);
    this.#groups = ids.length > 1 ? [[0, ids.length, 0]] : [];
  }

  *run(): Generator<void, void> {
    for (let group = this.#groups.pop(); group !== undefined; group = this.#groups.pop()) {
      const [start, end, depth] = group;
      let prefix = this.#index.table.keyLength(this.ids[start]!);
      yield* this.#inSlices(start + 1, end, (from, to) => {
        prefix = this.#commonPrefix(this.ids[start]!, from, to, depth, prefix);
      });
      yield* this.#inSlices(start, end, (from, to) => this.#sortRuns(from, to, prefix));
      for (let width = RUN_LENGTH; width < end - start; width *= 2) yield* this.#mergeRuns(start, end, width);
      let first = start;
      yield* this.#inSlices(start + 1, end, (from, to) => {
        for (let at = from; at < to; at++) {
          if (this.#heads[at] === this.#heads[first]) continue;
          if (at - first > 1) this.#groups.push([first, at, prefix + HEAD_BYTES]);
          first = at;
        }
      });
      if (end - first > 1) this.#groups.push([first, end, prefix + HEAD_BYTES]);
    }
  }

  *#inSlices(start: number, end: number, work: (from: number, to: number) => void): Generator<void, void> {
    for (let from = start; from < end; from += GRAIN) {
      const to = Math.min(from + GRAIN, end);
      work(from, to);
      if (this.#isSliceOver(to - from)) yield;
    }
  }

  #isSliceOver(work: number): boolean {
    this.#work += work;
    if (this.#work < GRAIN) return false;
    this.#work = 0;
    return true;
  }

  /** Shortens `prefix` to what the keys at `[from, to)` have in common with the key `first`. */
  #commonPrefix(first: number, from: number, to: number, depth: number, prefix: number): number {
    const { arena, table } = this.#index;
    const firstBuf = arena.segmentOf(table.address(first));
    const firstAt = arena.offsetOf(table.address(first));
    for (let i = from; i < to && prefix > depth; i++) {
      const id = this.ids[i]!;
      const buf = arena.segmentOf(table.address(id));
      const at = arena.offsetOf(table.address(id));
      prefix = Math.min(prefix, table.keyLength(id));
      for (let k = depth; k < prefix; k++) if (buf[at + k] !== firstBuf[firstAt + k]) prefix = k;
    }
    return prefix;
  }

  #headOf(id: number, prefix: number): number {
    const { arena, table } = this.#index;
    const address = table.address(id);
    const buf = arena.segmentOf(address);
    const at = arena.offsetOf(address) + prefix;
    const length = table.keyLength(id) - prefix;
    let head = 0;
    for (let i = 0; i < HEAD_BYTES; i++) head = head * 257 + (i < length ? buf[at + i]! + 1 : 0);
    return head;
  }

  /** Reads the heads, and sorts each run of them. */
  #sortRuns(from: number, to: number, prefix: number): void {
    const { ids } = this;
    const heads = this.#heads;
    for (let i = from; i < to; i++) {
      const id = ids[i]!;
      const head = this.#headOf(id, prefix);
      const runStart = i - ((i - from) % RUN_LENGTH);
      let at = i;
      for (; at > runStart && heads[at - 1]! > head; at--) {
        ids[at] = ids[at - 1]!;
        heads[at] = heads[at - 1]!;
      }
      ids[at] = id;
      heads[at] = head;
    }
  }

  /** Merges each two neighbouring runs of that width. */
  *#mergeRuns(start: number, end: number, width: number): Generator<void, void> {
    for (let from = start; from + width < end; from += 2 * width) {
      const middle = from + width;
      const last = Math.min(middle + width, end);
      if (this.#heads[middle - 1]! <= this.#heads[middle]!) continue;
      for (let to = from, left = from; to < last; to += MERGED_AT_ONCE) {
        const until = Math.min(to + MERGED_AT_ONCE, last);
        left = this.#merge(left, middle, last, to, until);
        if (this.#isSliceOver(((until - to) * GRAIN) / MERGED_AT_ONCE)) yield;
      }
      for (let to = from; to < last; to += MERGED_AT_ONCE) {
        const until = Math.min(to + MERGED_AT_ONCE, last);
        this.#copyBack(to, until);
        if (until < last) yield;
      }
    }
  }

  /** Merges into `[to, until)`, and returns the position in the left run, which implies the position in the right one. */
  #merge(left: number, middle: number, end: number, to: number, until: number): number {
    const heads = this.#heads;
    for (let right = middle + to - left; to < until; to++) {
      const source = right >= end || (left < middle && heads[left]! <= heads[right]!) ? left++ : right++;
      this.#mergedIds[to] = this.ids[source]!;
      this.#mergedHeads[to] = heads[source]!;
    }
    return left;
  }

  #copyBack(from: number, to: number): void {
    for (let at = from; at < to; at++) {
      this.ids[at] = this.#mergedIds[at]!;
      this.#heads[at] = this.#mergedHeads[at]!;
    }
  }
}
