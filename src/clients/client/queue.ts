/** Values that were produced and not yet taken, for one reader or several that take turns. */
interface Taker<T> {
  readonly resolve: (result: IteratorResult<T, undefined>) => void;
  readonly reject: (error: unknown) => void;
}

export class Queue<T> {
  #items: T[] = [];
  #head = 0;
  #takers: Taker<T>[] = [];
  #hasEnded = false;
  #error: unknown;

  /** Items that wait. */
  get length(): number {
    return this.#items.length - this.#head;
  }

  push(item: T): void {
    if (this.#hasEnded) return;
    const taker = this.#takers.shift();
    if (taker === undefined) this.#items.push(item);
    else taker.resolve({ done: false, value: item });
  }

  /** Waiting values can still be taken; then readers get the error, once, or the end. */
  end(error?: unknown): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#error = error;
    for (const taker of this.#takers.splice(0)) this.#finish(taker);
  }

  /** Takes all waiting values from the readers. */
  takeAll(): T[] {
    const items = this.#items.slice(this.#head);
    this.clear();
    return items;
  }

  /** Drops what waits. */
  clear(): void {
    this.#items = [];
    this.#head = 0;
  }

  next(): Promise<IteratorResult<T, undefined>> {
    if (this.#head < this.#items.length) {
      const value = this.#items[this.#head]!;
      this.#items[this.#head++] = undefined as T;
      if (this.#head === this.#items.length) this.clear();
      else if (this.#head > 1024 && this.#head * 2 > this.#items.length) this.#shrink();
      return Promise.resolve({ done: false, value });
    }
    return new Promise((resolve, reject) => {
      if (this.#hasEnded) this.#finish({ resolve, reject });
      else this.#takers.push({ resolve, reject });
    });
  }

  #shrink(): void {
    this.#items = this.#items.slice(this.#head);
    this.#head = 0;
  }

  #finish(taker: Taker<T>): void {
    const error = this.#error;
    this.#error = undefined;
    if (error === undefined) taker.resolve({ done: true, value: undefined });
    else taker.reject(error);
  }
}
