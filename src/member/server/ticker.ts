/** Ticks once per heartbeat interval, and less often while a tick has nothing to do, because each wake-up costs CPU time. */
import type { Clock, Timer } from '../../base/platform/index.ts';
import { assert } from '../../base/stdx/index.ts';
import type { AbandonedRequests } from './abandoned-requests.ts';
import type { Periods } from './batch-times.ts';
import { TICK_MS_MAX } from './limits.ts';

export interface TickerOptions {
  readonly heartbeatMs: number;
  readonly electionMs: number;
}

export interface TickerParts {
  readonly clock: Clock;
  /** Receives the periods in which a tick was overdue. */
  readonly stalls?: Periods;
  /** Learns how late a tick was that is left out, because input came first after a pause. */
  readonly abandoned: Pick<AbandonedRequests, 'noteTick'>;
  /** True for a member without peers during a trickle of writes, when it need not seal its log. */
  isQuietAndAlone(): boolean;
  /** True for a follower that has no requests and no writes in progress. */
  isQuietFollower(): boolean;
  /** Raft's time advances by `count` ticks. The timer has fired `lateMs` after its time. */
  tick(count: number, lateMs: number): void;
}

export class Ticker {
  readonly #heartbeatMs: number;
  /** How many intervals a quiet member sleeps. A follower wakes before its election timeout can pass. */
  readonly #restTicks: number;
  readonly #parts: TickerParts;
  #timer: Timer | undefined;
  #heartbeatAt = Number.NEGATIVE_INFINITY;
  /** The ticks that the timer stands for. */
  #dueTicks = 1;
  #dueAt = 0;

  constructor({ heartbeatMs, electionMs }: TickerOptions, parts: TickerParts) {
    this.#heartbeatMs = heartbeatMs;
    this.#restTicks = Math.max(1, Math.floor(Math.min(TICK_MS_MAX, electionMs / 2) / heartbeatMs));
    this.#parts = parts;
  }

  get isStarted(): boolean {
    return this.#timer !== undefined;
  }

  start(): void {
    assert(this.#timer === undefined, 'a member is started once');
    this.#sleep(1);
  }

  stop(): void {
    this.#timer?.cancel();
    this.#parts.stalls?.end(this.#parts.clock.now());
    this.#dueTicks = 1;
  }

  /** When the leader's last heartbeat arrived. */
  get heartbeatAt(): number {
    return this.#heartbeatAt;
  }

  /** The intervals since that heartbeat while a follower rests, and otherwise 0. */
  get sleptTicks(): number {
    if (this.#dueTicks === 1) return 0;
    return Math.floor((this.#parts.clock.now() - this.#heartbeatAt) / this.#heartbeatMs);
  }

  noteHeartbeat(): void {
    this.#heartbeatAt = this.#parts.clock.now();
  }

  /** A follower has work again. The caller has just reset Raft's election timer, so no tick is lost. */
  endRest(): void {
    if (this.#dueTicks === 1) return;
    const now = this.#parts.clock.now();
    this.#parts.abandoned.noteTick(now, now - this.#dueAt);
    this.stop();
    this.#sleep(1);
  }

  #sleep(intervals: number): void {
    const { clock } = this.#parts;
    this.#dueAt = clock.now() + intervals * this.#heartbeatMs;
    this.#parts.stalls?.begin(this.#dueAt);
    this.#timer = clock.setTimer(intervals * this.#heartbeatMs, this.#wake);
  }

  readonly #wake = (): void => {
    const { clock, isQuietAndAlone, isQuietFollower, tick } = this.#parts;
    const now = clock.now();
    const lateMs = now - this.#dueAt;
    this.#parts.stalls?.end(now);
    const silentTicks = Math.floor((now - this.#heartbeatAt) / this.#heartbeatMs);
    // The ticks before the last heartbeat would not have counted, so a rest does not change when an election begins.
    const count = Math.min(this.#dueTicks, silentTicks + 1);
    this.#dueTicks = silentTicks <= 1 && isQuietFollower() ? this.#restTicks : 1;
    this.#sleep(isQuietAndAlone() ? this.#restTicks : this.#dueTicks);
    tick(count, lateMs);
  };
}
