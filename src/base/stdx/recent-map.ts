/**
 * A map for ascending numeric keys that are usually removed soon, such as request and stream ids. A `Map`
 * that keeps filling and emptying keeps allocating tables. Here a key's lowest bits select its slot. On a
 * collision the table grows if it is half full; otherwise the older key moves to a `Map`.
 */
const CAPACITY_FIRST = 16;
const CAPACITY_MAX = 4096;

export class RecentMap<V> {
  #keys: number[] = new Array(CAPACITY_FIRST).fill(0);
  #values: (V | undefined)[] = new Array(CAPACITY_FIRST).fill(undefined);
  #mask = CAPACITY_FIRST - 1;
  readonly #old = new Map<number, V>();
  size = 0;

  get(key: number): V | undefined {
    const at = key & this.#mask;
    const value = this.#values[at];
    if (value !== undefined && this.#keys[at] === key) return value;
    return this.#old.size === 0 ? undefined : this.#old.get(key);
  }

  /** The key must be new. */
  add(key: number, value: V): void {
    let at = key & this.#mask;
    while (this.#values[at] !== undefined) {
      const capacity = this.#mask + 1;
      if (capacity === CAPACITY_MAX || this.size * 2 < capacity) {
        this.#old.set(this.#keys[at]!, this.#values[at]!);
        break;
      }
      this.#grow();
      at = key & this.#mask;
    }
    this.#keys[at] = key;
    this.#values[at] = value;
    this.size++;
  }

  delete(key: number): boolean {
    const at = key & this.#mask;
    if (this.#values[at] !== undefined && this.#keys[at] === key) this.#values[at] = undefined;
    else if (this.#old.size === 0 || !this.#old.delete(key)) return false;
    this.size--;
    return true;
  }

  /** By ascending key, as they are now. */
  entries(): [number, V][] {
    const entries = [...this.#old];
    if (this.size > this.#old.size) {
      for (const [at, value] of this.#values.entries())
        if (value !== undefined) entries.push([this.#keys[at]!, value]);
    }
    return entries.sort(([a], [b]) => a - b);
  }

  /** In no particular order, which is much cheaper than {@link entries}. */
  values(): V[] {
    return [...this.#old.values()].concat(this.#values.filter((value) => value !== undefined));
  }

  clear(): void {
    this.#values.fill(undefined);
    this.#old.clear();
    this.size = 0;
  }

  #grow(): void {
    const keys = this.#keys;
    const values = this.#values;
    const capacity = keys.length * 2;
    this.#mask = capacity - 1;
    this.#keys = new Array(capacity).fill(0);
    this.#values = new Array(capacity).fill(undefined);
    for (const [i, value] of values.entries()) {
      // Keys in distinct slots also have distinct slots in a larger table.
      if (value === undefined) continue;
      const at = keys[i]! & this.#mask;
      this.#keys[at] = keys[i]!;
      this.#values[at] = value;
    }
  }
}
