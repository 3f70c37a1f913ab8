/** The watchers that wait for loads from the disk. A load may never end, so it must not keep those that have left. */
import type { Watcher } from './watcher.ts';

export class ColdWatchers {
  readonly #byLoad = new Map<Promise<void>, Set<Watcher>>();
  readonly #loads = new Map<Watcher, Promise<void>>();
  readonly #onLoaded: (watcher: Watcher) => void;

  constructor(onLoaded: (watcher: Watcher) => void) {
    this.#onLoaded = onLoaded;
  }

  has(watcher: Watcher): boolean {
    return this.#loads.has(watcher);
  }

  add(watcher: Watcher, loading: Promise<void>): void {
    if (!this.#byLoad.has(loading)) {
      this.#byLoad.set(loading, new Set());
      void loading.then(() => this.#end(loading));
    }
    this.#byLoad.get(loading)!.add(watcher);
    this.#loads.set(watcher, loading);
  }

  delete(watcher: Watcher): void {
    const loading = this.#loads.get(watcher);
    if (loading === undefined) return;
    this.#loads.delete(watcher);
    this.#byLoad.get(loading)?.delete(watcher);
  }

  #end(loading: Promise<void>): void {
    for (const watcher of this.#byLoad.get(loading)!) this.#onLoaded(watcher);
    this.#byLoad.delete(loading);
  }
}
