/**
 * The ids of the keys attached to a lease. A small set uses a Set. A large one uses pages of bits, because growing or
 * copying a Set of a million elements causes one long pause.
 */
const FEW_MAX = 65_536;

const PAGE_BITS = 15;
const PAGE_WORDS = 2 ** (PAGE_BITS - 5);
const PAGE_MASK = 2 ** PAGE_BITS - 1;

/** The ids read from pages between two yields. They take a fraction of a millisecond. */
const READ_AT_ONCE = 32_768;

export class ItemSet implements Iterable<number> {
  /** Undefined if the set is empty or uses pages. */
  #few: Set<number> | undefined;
  #pages: Map<number, Uint32Array> | undefined;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has(item: number): boolean {
    if (this.#pages === undefined) return this.#few?.has(item) ?? false;
    const page = this.#pages.get(item >>> PAGE_BITS);
    return page !== undefined && (page[wordOf(item)]! & (1 << (item & 31))) !== 0;
  }

  /** The id must not be in the set. */
  add(item: number): void {
    this.#size++;
    if (this.#pages !== undefined) return addTo(this.#pages, item);
    this.#few ??= new Set();
    this.#few.add(item);
    if (this.#size <= FEW_MAX) return;
    this.#pages = new Map();
    for (const each of this.#few) addTo(this.#pages, each);
    this.#few = undefined;
  }

  /** Returns false if the id was not in the set. */
  delete(item: number): boolean {
    if (!this.has(item)) return false;
    this.#size--;
    if (this.#size === 0) {
      this.#few = undefined;
      this.#pages = undefined;
    } else if (this.#pages === undefined) {
      this.#few!.delete(item);
    } else {
      this.#pages.get(item >>> PAGE_BITS)![wordOf(item)]! &= ~(1 << (item & 31));
    }
    return true;
  }

  *[Symbol.iterator](): Generator<number, void, void> {
    if (this.#pages === undefined) {
      if (this.#few !== undefined) yield* this.#few;
      return;
    }
    for (const [number, page] of this.#pages) {
      for (let word = 0; word < PAGE_WORDS; word++) {
        for (let bits = page[word]!; bits !== 0; bits &= bits - 1) yield itemOf(number, word, bits);
      }
    }
  }

  /** The numbers as they are now, read in slices, between which the set may change. */
  copy(): Generator<undefined, Uint32Array, unknown> {
    const items = new Uint32Array(this.#size);
    let count = 0;
    for (const item of this.#few ?? []) items[count++] = item;
    const pages = [...(this.#pages ?? [])].map(([number, page]): [number, Uint32Array] => [
      number,
      page.slice(),
    ]);
    return readPages(pages, items);
  }
}

function wordOf(item: number): number {
  return (item & PAGE_MASK) >>> 5;
}

/** The number that the lowest bit of `bits` stands for. */
function itemOf(page: number, word: number, bits: number): number {
  return page * 2 ** PAGE_BITS + word * 32 + (31 - Math.clz32(bits & -bits));
}

function addTo(pages: Map<number, Uint32Array>, item: number): void {
  let page = pages.get(item >>> PAGE_BITS);
  if (page === undefined) {
    page = new Uint32Array(PAGE_WORDS);
    pages.set(item >>> PAGE_BITS, page);
  }
  page[wordOf(item)]! |= 1 << (item & 31);
}

function* readPages(
  pages: readonly (readonly [number, Uint32Array])[],
  items: Uint32Array,
): Generator<undefined, Uint32Array, unknown> {
  let count = 0;
  let next = READ_AT_ONCE;
  for (const [number, page] of pages) {
    for (let word = 0; word < PAGE_WORDS; word++) {
      for (let bits = page[word]!; bits !== 0; bits &= bits - 1) items[count++] = itemOf(number, word, bits);
    }
    if (count < next) continue;
    next = count + READ_AT_ONCE;
    yield;
  }
  return items;
}
