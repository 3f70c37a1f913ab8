/**
 * Handles a caller's progress request. Some of its watches are on the stream's own source and some are
 * shared, so both are asked. They are asked again if a watch was added or moved between them meanwhile.
 */

import type { WatchMessage } from './watch-message.ts';
import type { WatchPool } from './watch-pool.ts';
import type { WatchSource } from './watch-source.ts';

export interface ProgressSubject {
  /** The source of what is not shared, if there is any. */
  readonly own: WatchSource | undefined;
  readonly hasShared: boolean;
  /** True if a watch is on no source, so that progress is unknown. */
  readonly isResting: boolean;
  respondToProgress(message: WatchMessage): void;
}

interface PendingRequest {
  /** How often watches had come or moved when it was asked. */
  readonly moves: number;
  /** The progress response of the shared watches. */
  readonly shared: WatchMessage | undefined;
}

/** Members do not respond to every request, so beyond this many the oldest is dropped. */
const REQUESTS_MAX = 100;

export class StreamProgress {
  readonly #subject: ProgressSubject;
  readonly #pool: WatchPool;
  #moves = 0;
  /** Asked on the own source, which answers in order. */
  #requests: PendingRequest[] = [];

  constructor(subject: ProgressSubject, pool: WatchPool) {
    this.#subject = subject;
    this.#pool = pool;
  }

  /** A watch has come, or is on another source now. */
  moved(): void {
    this.#moves++;
  }

  ask(): void {
    const { hasShared, isResting } = this.#subject;
    if (isResting) return;
    const moves = this.#moves;
    if (hasShared) this.#pool.askProgress((shared) => this.#askOwn({ moves, shared }));
    else this.#askOwn({ moves, shared: undefined });
  }

  #askOwn(query: PendingRequest): void {
    const { own } = this.#subject;
    if (query.moves !== this.#moves) this.ask();
    else if (own !== undefined) {
      this.#requests.push(query);
      if (this.#requests.length > REQUESTS_MAX) this.#requests.shift();
      own.askProgress();
    } else if (query.shared !== undefined) this.#subject.respondToProgress(query.shared);
  }

  onOwnResponse(message: WatchMessage): void {
    const query = this.#requests.shift();
    if (query === undefined) return;
    const { moves, shared } = query;
    if (moves !== this.#moves) this.ask();
    else {
      const isSharedBehind = shared !== undefined && shared.revision < message.revision;
      this.#subject.respondToProgress(isSharedBehind ? shared : message);
    }
  }
}
