/**
 * Appends that say nothing but the commit index. Raft sends one to each follower after every commit, which wakes it and is
 * answered. While entries follow one another closely the next append says the same: then such news wait a moment for it.
 *
 * They do not wait for a follower that passes on what its clients propose, or asks for the read index: these clients wait
 * until it has applied their entries.
 */
import type { Clock, Timer } from '../../platform/index.js';
import type { AppendMessage } from '../../raft/index.js';
import { ASKING_MS, NEWS_MS } from './limits.js';

function says(message: AppendMessage, { term, prevIndex, commit }: AppendMessage): boolean {
  return message.term === term && message.prevIndex === prevIndex && message.commit >= commit;
}

export class CommitNews {
  readonly #clock: Clock;
  readonly #write: (message: AppendMessage) => void;
  #waiting: AppendMessage | undefined;
  /** When the last news were to be sent. */
  #newsAt = Number.NEGATIVE_INFINITY;
  /** The last news were followed by entries in time. */
  #isFollowed = false;
  #askedAt = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  /** `write` sends a message, in the order in which it is called. */
  constructor(clock: Clock, write: (message: AppendMessage) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  /** Sends the message now, or soon. News must follow on what was sent last. */
  send(message: AppendMessage, isContinuation: boolean): void {
    const now = this.#clock.now();
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting !== undefined && !says(message, waiting)) this.#write(waiting);
    if (message.entries.length > 0) {
      this.#isFollowed = now - this.#newsAt <= NEWS_MS;
    } else if (isContinuation) {
      if (waiting === undefined) this.#newsAt = now;
      if (this.#isFollowed && now - this.#askedAt > ASKING_MS) {
        this.#waiting = message;
        this.#timer ??= this.#clock.setTimer(NEWS_MS, () => this.#look());
        return;
      }
    }
    this.#write(message);
  }

  /** The follower's clients wait. */
  hurry(): void {
    this.#askedAt = this.#clock.now();
    this.release();
  }

  /** Sends what waits. */
  release(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting !== undefined) this.#write(waiting);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#waiting = undefined;
  }

  /** The timer goes on for news that came after it was set. */
  #look(): void {
    this.#timer = undefined;
    if (this.#waiting === undefined) return;
    const leftMs = this.#newsAt + NEWS_MS - this.#clock.now();
    if (leftMs > 0) {
      this.#timer = this.#clock.setTimer(leftMs, () => this.#look());
      return;
    }
    this.#isFollowed = false;
    this.release();
  }
}
