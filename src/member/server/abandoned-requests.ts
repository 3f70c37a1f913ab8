/**
 * Decides whether a request may still be proposed. A write whose client has given up could overwrite what that client has
 * written since, so each one is checked when it is handed to Raft, wherever it has waited before.
 *
 * While the process does not run, requests and their cancellations pile up in its sockets. It therefore catches up on its
 * input before it proposes again. Sockets do not say when their data arrived, so what it reads then dates from the start of
 * the pause.
 */
import type { Clock } from '../../base/platform/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import type { Period } from './batch-times.ts';
import {
  CATCH_UP_MS_MAX,
  CATCH_UP_MS_MIN,
  CATCH_UP_POLLS,
  HALF_CLOSE_MS,
  LARGE_REQUEST_BYTES,
  PAUSE_MEMORY_TIMEOUTS,
  PAUSE_MS_MIN,
  PROPOSAL_GAP_MS,
} from './limits.ts';
import type { Requester } from './waiter.ts';

export interface ClientSockets {
  /** The connections that were accepted so far. */
  readonly acceptedCount: number;
}

interface CatchUp {
  pollsLeft: number;
  acceptedCount: number;
  /** New connections prolong it until this time at the most, because connected clients wait meanwhile. */
  endsBy: number;
  pausedAt: number | undefined;
  readonly waiting: Set<() => void>;
}

export class AbandonedRequests {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #sockets: ClientSockets | undefined;
  #catchUp: CatchUp | undefined;
  #caughtUpAt = Number.NEGATIVE_INFINITY;
  /** The recent pauses, each with its catch-up, oldest first. */
  #pauses: Period[] = [];
  #lastPauseEnd = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, requestTimeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = requestTimeoutMs;
  }

  /** Called when the held connections begin to be read. A member without sockets has no input to catch up on. */
  follow(sockets: ClientSockets): void {
    this.#sockets = sockets;
    this.#begin(this.#clock.now());
  }

  /** The time after which the request is no longer proposed, wherever it waits. */
  deadlineOf(requester: Requester): number {
    return this.#earliest(requester.arrivedAt ?? this.#clock.now()) + this.#timeoutMs;
  }

  /** The earliest time at which the client may give up by its own timeout. */
  clientDeadlineOf({ arrivedAt, timeoutMs, deadlineAt }: Requester, now: number): number {
    if (timeoutMs === undefined || timeoutMs === Number.POSITIVE_INFINITY) return Number.POSITIVE_INFINITY;
    const headersAt = (deadlineAt ?? Number.POSITIVE_INFINITY) - timeoutMs;
    return this.#earliest(Math.min(arrivedAt ?? now, headersAt)) + timeoutMs;
  }

  /** Returns why the request must not be proposed at `now`, if so. */
  refusalOf(requester: Requester, now: number): Refusal | undefined {
    const waitedMs = now - this.#earliest(requester.arrivedAt ?? now);
    const hasLeft = requester.isHalfClosed === true ? waitedMs >= HALF_CLOSE_MS : requester.finished === true;
    if (hasLeft || now >= this.clientDeadlineOf(requester, now)) return Reason.DEADLINE_EXCEEDED;
    return waitedMs > this.#timeoutMs ? Reason.TIMEOUT : undefined;
  }

  /** Returns false if a cancellation may be unread. `retry` is then called once the input has been read. */
  isCaughtUp(now: number, retry: () => void): boolean {
    if (this.#sockets === undefined) return true;
    if (this.#catchUp === undefined && now - this.#caughtUpAt < PROPOSAL_GAP_MS) {
      this.#caughtUpAt = now;
      return true;
    }
    this.#begin(now).waiting.add(retry);
    return false;
  }

  /** Checks a request that has an effect before this member proposes it. */
  check(requester: Requester, done: (refusal: Refusal | undefined) => void): void {
    const decide = (): void => done(this.refusalOf(requester, this.#clock.now()));
    if (this.isCaughtUp(this.#clock.now(), decide)) decide();
  }

  /** A large request may take longer to read than a catch-up lasts, and its connection's end is only read after it. */
  noteRequest({ arrivedAt }: Requester, bytes: number): void {
    if (bytes < LARGE_REQUEST_BYTES || arrivedAt === undefined || this.#sockets === undefined) return;
    const now = this.#clock.now();
    if (now - arrivedAt >= PAUSE_MS_MIN) this.#begin(now);
  }

  noteTick(now: number, lateMs: number): void {
    if (lateMs < PAUSE_MS_MIN || this.#sockets === undefined) return;
    const catchUp = this.#begin(now);
    // A member whose ticks are all late must still propose.
    if (catchUp.pausedAt !== undefined) return;
    catchUp.pausedAt = now - lateMs;
    catchUp.pollsLeft = CATCH_UP_POLLS;
    catchUp.endsBy = now + Math.min(lateMs, CATCH_UP_MS_MAX);
  }

  #earliest(readAt: number): number {
    if (readAt > this.#lastPauseEnd) return readAt;
    return this.#pauses.find(({ from, to }) => from <= readAt && readAt <= to)?.from ?? readAt;
  }

  #begin(now: number): CatchUp {
    if (this.#catchUp !== undefined) return this.#catchUp;
    this.#clock.defer(this.#afterPoll);
    this.#catchUp = {
      pollsLeft: CATCH_UP_POLLS,
      acceptedCount: this.#sockets!.acceptedCount,
      endsBy: now + CATCH_UP_MS_MIN,
      pausedAt: undefined,
      waiting: new Set(),
    };
    return this.#catchUp;
  }

  readonly #afterPoll = (): void => {
    const catchUp = this.#catchUp!;
    const { acceptedCount } = this.#sockets!;
    const now = this.#clock.now();
    // libuv accepts one waiting connection per poll.
    if (acceptedCount > catchUp.acceptedCount && now < catchUp.endsBy) catchUp.pollsLeft = CATCH_UP_POLLS;
    catchUp.acceptedCount = acceptedCount;
    if (--catchUp.pollsLeft > 0) return this.#clock.defer(this.#afterPoll);
    this.#catchUp = undefined;
    this.#caughtUpAt = now;
    if (catchUp.pausedAt !== undefined) {
      this.#pauses = this.#pauses.filter(({ to }) => now - to <= PAUSE_MEMORY_TIMEOUTS * this.#timeoutMs);
      this.#pauses.push({ from: catchUp.pausedAt, to: now });
      this.#lastPauseEnd = now;
    }
    for (const retry of catchUp.waiting) retry();
  };
}
