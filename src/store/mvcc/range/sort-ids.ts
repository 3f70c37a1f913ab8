import type { KeyIndex } from '../key-index/key-index.js';

/** How many key bytes after the common prefix fit a double exactly. */
const HEAD_BYTES = 6;
/** Runs this short are sorted by insertion before they are merged. */
const RUN_LENGTH = 16;
/** The ids processed between two pauses, in a fraction of a millisecond. It is a multiple of the run length. */
const GRAIN = 512;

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
 * Returns all used ids from `from` on in key order. This merge sort compares the six bytes after the common prefix as
 * one number, and reads the scattered keys themselves only on a tie. It yields between slices, and the index must not
 * change in the meantime.
 */
export function* sortIdsByKey(index: KeyIndex, from = 0): Generator<void, Uint32Array> {
  const { table } = index;
  const { count, prefix } = yield* countAndPrefix(index, from);
  let ids = new Uint32Array(count);
  let heads = new Float64Array(count);
  for (let id = from, at = 0; id < table.idBound; id++) {
    if (id % GRAIN === 0) yield;
    if (table.address(id) === 0) continue;
    ids[at] = id;
    heads[at++] = headOf(index, id, prefix);
  }
  for (let from = 0; from < count; from += GRAIN) {
    sortRuns(index, ids, heads, from, Math.min(from + GRAIN, count));
    yield;
  }
  let toIds = new Uint32Array(count);
  let toHeads = new Float64Array(count);
  for (let width = RUN_LENGTH; width < count; width *= 2) {
    for (let from = 0; from < count; from += 2 * width) {
      const middle = Math.min(from + width, count);
      const end = Math.min(from + 2 * width, count);
      let left = from;
      for (let to = from; to < end; to += GRAIN) {
        const until = Math.min(to + GRAIN, end);
        left = merge(index, ids, heads, toIds, toHeads, left, middle, middle + to - left, end, to, until);
        if (until % GRAIN === 0 || until === count) yield;
      }
    }
    [ids, toIds] = [toIds, ids];
    [heads, toHeads] = [toHeads, heads];
  }
  return ids;
}

/** Returns the number of used ids and the length of their keys' common prefix. */
function* countAndPrefix(index: KeyIndex, from: number): Generator<void, { count: number; prefix: number }> {
  const { arena, table } = index;
  let count = 0;
  let prefix = 0;
  let first: Uint8Array = new Uint8Array(0);
  let firstAt = 0;
  for (let id = from; id < table.idBound; id++) {
    if (id % GRAIN === 0) yield;
    const address = table.address(id);
    if (address === 0) continue;
    const buf = arena.segmentOf(address);
    const at = arena.offsetOf(address);
    const length = table.keyLength(id);
    if (count++ === 0) {
      first = buf;
      firstAt = at;
      prefix = length;
      continue;
    }
    if (length < prefix) prefix = length;
    for (let i = 0; i < prefix; i++) if (buf[at + i] !== first[firstAt + i]) prefix = i;
  }
  return { count, prefix };
}

/** Missing bytes count as zero. That is safe because keys with equal heads are compared in full. */
function headOf(index: KeyIndex, id: number, prefix: number): number {
  const { arena, table } = index;
  const address = table.address(id);
  const buf = arena.segmentOf(address);
  const at = arena.offsetOf(address) + prefix;
  const length = table.keyLength(id) - prefix;
  let head = 0;
  for (let i = 0; i < HEAD_BYTES; i++) head = head * 256 + (i < length ? buf[at + i]! : 0);
  return head;
}

function sortRuns(index: KeyIndex, ids: Uint32Array, heads: Float64Array, from: number, end: number): void {
  for (let i = from; i < end; i++) {
    const id = ids[i]!;
    const head = heads[i]!;
    const runStart = i - (i % RUN_LENGTH);
    let at = i;
    while (
      at > runStart &&
      (heads[at - 1]! > head || (heads[at - 1] === head && index.compareKeys(ids[at - 1]!, id) > 0))
    ) {
      ids[at] = ids[at - 1]!;
      heads[at] = heads[at - 1]!;
      at--;
    }
    ids[at] = id;
    heads[at] = head;
  }
}

/** Merges into `[to, until)` and returns the position in the left run, which implies the position in the right one. */
function merge(
  index: KeyIndex,
  ids: Uint32Array,
  heads: Float64Array,
  toIds: Uint32Array,
  toHeads: Float64Array,
  left: number,
  middle: number,
  right: number,
  end: number,
  to: number,
  until: number,
): number {
  for (; to < until; to++) {
    let takesLeft = right >= end;
    if (!takesLeft && left < middle) {
      const d = heads[left]! - heads[right]!;
      takesLeft = d < 0 || (d === 0 && index.compareKeys(ids[left]!, ids[right]!) <= 0);
    }
    const source = takesLeft ? left++ : right++;
    toIds[to] = ids[source]!;
    toHeads[to] = heads[source]!;
  }
  return left;
}
