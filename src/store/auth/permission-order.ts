/**
 * The order of a role's permissions. It is part of the replicated state, because a grant replaces only the first permission with
 * its key. etcd appends a new permission and calls Go's `sort.Sort`, a pattern-defeating quicksort that reorders equal keys.
 *
 * This file gives the same result for that one kind of input, a sorted list plus one item. Go then sorts by insertion, which is
 * stable, unless the list has 13 to 49 items. `permission-order.test.ts` has results recorded from Go.
 */

const INSERTION_MAX = 12;
const QUICKSORT_MAX = 49;

/** Returns `sorted` with `item` added, in the order that etcd stores. */
export function addAsEtcd<T>(sorted: readonly T[], item: T, compare: (a: T, b: T) => number): T[] {
  const items = [...sorted, item];
  if (items.length > QUICKSORT_MAX) return items.sort(compare);
  new GoQuicksort(items, compare).sort(0, items.length, bitLength(items.length));
  return items;
}

const bitLength = (value: number): number => 32 - Math.clz32(value);

/** All ranges are `[from, to)`. */
class GoQuicksort<T> {
  readonly #items: T[];
  readonly #compare: (a: T, b: T) => number;

  constructor(items: T[], compare: (a: T, b: T) => number) {
    this.#items = items;
    this.#compare = compare;
  }

  /** After `lopsidedMax` lopsided splits, heapsort takes over. */
  sort(from: number, to: number, lopsidedMax: number, isLopsided = false, hasMoved = false): void {
    const length = to - from;
    if (length <= INSERTION_MAX) {
      this.#items.splice(from, length, ...this.#items.slice(from, to).sort(this.#compare));
      return;
    }
    if (lopsidedMax === 0) return this.#heapsort(from, length);
    if (isLopsided) this.#scatterMiddle(from, length);
    const left = isLopsided ? lopsidedMax - 1 : lopsidedMax;
    const quarter = length >> 2;
    const samples = [1, 2, 3].map((n) => from + n * quarter);
    if (!isLopsided && !hasMoved && this.#isSorted(from, to)) return;
    const pivot = samples.sort((a, b) => this.#order(a, b))[1]!;
    // A pivot that equals the item before the range is its minimum: all items equal to it go to the front, and are done.
    const isMinimum = from > 0 && this.#order(from - 1, pivot) >= 0;
    this.#swap(from, pivot);
    const split = this.#split(from, to, isMinimum);
    if (isMinimum) return this.sort(split.end, to, left, isLopsided, hasMoved);
    const middle = split.end - 1;
    this.#swap(from, middle);
    const below = [from, middle] as const;
    const above = [middle + 1, to] as const;
    const [shorter, longer] = middle - from < to - middle ? [below, above] : [above, below];
    this.sort(...shorter, left);
    this.sort(...longer, left, Math.min(middle - from, to - middle) < length >> 3, split.hasMoved);
  }

  /** Moves the items below the pivot at `from`, or also those equal to it, to the front. `end` is the index after them. */
  #split(from: number, to: number, withEqual: boolean): { end: number; hasMoved: boolean } {
    const isInFront = (at: number): boolean => this.#order(at, from) < (withEqual ? 1 : 0);
    let end = from + 1;
    let hasMoved = false;
    for (let last = to - 1; end <= last;) {
      if (isInFront(end)) end++;
      else if (!isInFront(last)) last--;
      else {
        this.#swap(end++, last--);
        hasMoved = true;
      }
    }
    return { end, hasMoved };
  }

  /** Swaps three items in the middle with ones that a xorshift generator picks, seeded with the length. */
  #scatterMiddle(from: number, length: number): void {
    let state = BigInt(length);
    for (const offset of [-1, 0, 1]) {
      state = BigInt.asUintN(64, state ^ (state << 13n));
      state ^= state >> 7n;
      state = BigInt.asUintN(64, state ^ (state << 17n));
      this.#swap(
        from + 2 * (length >> 2) + offset,
        from + (Number(BigInt.asUintN(bitLength(length), state)) % length),
      );
    }
  }

  #heapsort(from: number, length: number): void {
    const sink = (node: number, size: number): void => {
      const first = 2 * node + 1;
      const child = first + 1 < size && this.#order(from + first, from + first + 1) < 0 ? first + 1 : first;
      if (child >= size || this.#order(from + node, from + child) >= 0) return;
      this.#swap(from + node, from + child);
      sink(child, size);
    };
    for (let node = (length - 1) >> 1; node >= 0; node--) sink(node, length);
    for (let size = length - 1; size >= 0; size--) {
      this.#swap(from, from + size);
      sink(0, size);
    }
  }

  #isSorted(from: number, to: number): boolean {
    for (let at = from + 1; at < to; at++) if (this.#order(at - 1, at) > 0) return false;
    return true;
  }

  /** −1, 0 or 1. */
  #order(a: number, b: number): number {
    return Math.sign(this.#compare(this.#items[a]!, this.#items[b]!));
  }

  #swap(a: number, b: number): void {
    const items = this.#items;
    [items[a], items[b]] = [items[b]!, items[a]!];
  }
}
