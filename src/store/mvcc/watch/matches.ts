import type { Watcher } from './watcher.ts';

/**
 * The watchers found for one key. The array is reused with a separate count, because emptying it would free its memory.
 */
export class Matches {
  readonly watchers: Watcher[] = [];
  count = 0;

  push(watcher: Watcher): void {
    this.watchers[this.count++] = watcher;
  }

  /** Drops the references that earlier uses have left behind. */
  trim(): void {
    this.watchers.length = this.count;
  }

  /** Drops all references to watchers. */
  clear(): void {
    this.watchers.length = 0;
    this.count = 0;
  }
}
