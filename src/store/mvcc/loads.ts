/** Starts the loads for several records together, because a disk serves scattered reads in parallel. */
import { attempt, type Loading } from '../../base/stdx/index.ts';
import {
  LOADED_BYTES_MAX,
  LOOK_AHEAD_BYTES_MAX,
  LOOK_AHEAD_MISSES_MAX,
  LOOK_AHEAD_RECORDS_MAX,
} from './limits.ts';

export class Loads {
  /** The newest load. The others usually end before it. */
  loading: Loading;
  readonly isEarly: boolean;
  #records = 0;
  #bytes = 0;
  #misses = 0;
  #missedBytes = 0;

  /** With `isEarly`, the records are read only after further writes, which may have displaced the oldest from the ring. */
  constructor(isEarly = false) {
    this.isEarly = isEarly;
  }

  /** `touch` touches a record of this size. */
  add(touch: () => void, bytes = 0): void {
    this.#records++;
    if (this.#bytes >= LOADED_BYTES_MAX) return;
    this.#bytes += bytes;
    const loading = attempt(touch);
    if (loading === undefined) return;
    this.loading = loading;
    this.#misses++;
    this.#missedBytes += bytes;
  }

  /** Counts a record that needs no load. */
  pass(): void {
    this.#records++;
  }

  /** True if a reader that only looks ahead should stop. */
  get isFull(): boolean {
    return (
      this.#records >= LOOK_AHEAD_RECORDS_MAX ||
      this.#misses >= LOOK_AHEAD_MISSES_MAX ||
      this.#missedBytes >= LOOK_AHEAD_BYTES_MAX
    );
  }
}
