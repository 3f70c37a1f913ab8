/**
 * Delays commit notifications, which are appends that carry only the commit index. Raft sends one to each follower
 * after every commit, and each costs the follower a wakeup and a response. Under load the next append carries the same
 * index, so a notification briefly waits for it.
 *
 * Notifications are not delayed for a follower that forwards proposals or requests read indexes, because its clients
 * are waiting for it to apply entries.
 */
import type { Clock, Timer } from '../../../base/platform/index.ts';
import type { AppendMessage } from '../../../raft/index.ts';
import { ASKING_MS, COMMIT_NOTIFICATION_DELAY_MS } from './limits.ts';

function says(message: AppendMessage, { term, prevIndex, commit }: AppendMessage): boolean {
  return message.term === term && message.prevIndex === prevIndex && message.commit >= commit;
}

export class CommitNotifier {
  readonly #clock: Clock;
  readonly #write: (message: AppendMessage) => void;
  #waiting: AppendMessage | undefined;
  /** When the last notification was requested. */
  #notifiedAt = Number.NEGATIVE_INFINITY;
  /** True if entries followed the last notification within the delay. */
  #isFollowed = false;
  #askedAt = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;

  /** `write` sends messages in the order of its calls. */
  constructor(clock: Clock, write: (message: AppendMessage) => void) {
    this.#clock = clock;
    this.#write = write;
  }

  /** Sends the message now or soon. A notification is delayed only if it continues the last message sent. */
  send(message: AppendMessage, isContinuation: boolean): void {
    const now = this.#clock.now();
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting !== undefined && !says(message, waiting)) this.#write(waiting);
    if (message.entries.length > 0) {
      this.#isFollowed = now - this.#notifiedAt <= COMMIT_NOTIFICATION_DELAY_MS;
    } else if (isContinuation) {
      if (waiting === undefined) this.#notifiedAt = now;
      if (this.#isFollowed && now - this.#askedAt > ASKING_MS) {
        this.#waiting = message;
        this.#timer ??= this.#clock.setTimer(COMMIT_NOTIFICATION_DELAY_MS, () => this.#look());
        return;
      }
    }
    this.#write(message);
  }

  /** Stops delaying notifications for a while, because the follower's clients are waiting. */
  hurry(): void {
    this.#askedAt = this.#clock.now();
    this.release();
  }

  /** Sends the delayed notification, if any. */
  release(): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting !== undefined) this.#write(waiting);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#waiting = undefined;
  }

  /** Restarts the timer for a notification that arrived after it was set. */
  #look(): void {
    this.#timer = undefined;
    if (this.#waiting === undefined) return;
    const leftMs = this.#notifiedAt + COMMIT_NOTIFICATION_DELAY_MS - this.#clock.now();
    if (leftMs > 0) {
      this.#timer = this.#clock.setTimer(leftMs, () => this.#look());
      return;
    }
    this.#isFollowed = false;
    this.release();
  }
}
