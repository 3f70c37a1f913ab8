/**
 * Keeps a connection's waiting writes from blocking its other calls (docs/design/overload.md). A client queues its calls in
 * order, so a renewal can only get past writes that the server has taken. If small writes fill the stream limit and make little
 * progress, the connection therefore gets extra streams, as far as the memory allows. If those are used up too and the server's
 * writes have stalled, the services refuse further writes, which empties the client's queue.
 */
import type { Timer } from '../../../base/platform/index.ts';
import type { Http2Connection } from '../http2/connection.ts';
import type { StreamLimit } from '../http2/stream-limit.ts';
import {
  BACKLOG_CHECK_MS,
  BACKLOG_REVIEW_MS,
  BRISK_CALLS_PER_CHECK,
  EXTRA_STREAMS_MAX,
  EXTRA_STREAMS_STEP,
  SERVER_EXTRA_STREAMS_MAX,
  SMALL_REQUEST_BYTES_MAX,
} from './limits.ts';
import type { RequestHead } from './request-head.ts';
import type { GrpcServerCall } from './server-call.ts';
import type { ServerOptions } from './server-options.ts';
import type { WriteProgress } from './write-progress.ts';

/** Writes are a backlog if they take this share of the usual limit. */
const BACKLOG_SHARE_MIN = 1 / 4;
/** The extra streams for each waiting write: when the limit is raised, and after a review. */
const RAISED_FACTOR = 4;
const KEPT_FACTOR = 2;

/** A connection's calls that are open, and all that it has begun. Those that wait in a `CallQueue` are neither. */
interface BegunCalls {
  calls(): GrpcServerCall[];
  readonly callCount: number;
  readonly begunCount: number;
}

export class WriteBacklog {
  readonly #connection: Http2Connection<GrpcServerCall, RequestHead>;
  readonly #calls: BegunCalls;
  readonly #limit: StreamLimit;
  readonly #options: ServerOptions;
  readonly #progress: WriteProgress;
  readonly #announce: () => void;
  #timer: Timer | undefined;
  #checks = 0;
  #checkedCount = 0;
  #extraCount = 0;
  /** The most writes that have waited since the last review. */
  #peakCount = 0;
  /** The average memory of a waiting write's call. */
  #callBytes = 0;
  #isRefusing = false;

  constructor(
    connection: Http2Connection<GrpcServerCall, RequestHead>,
    calls: BegunCalls,
    limit: StreamLimit,
    options: ServerOptions,
    progress: WriteProgress,
    announce: () => void,
  ) {
    this.#connection = connection;
    this.#calls = calls;
    this.#limit = limit;
    this.#options = options;
    this.#progress = progress;
    this.#announce = announce;
  }

  /** True if the write that has just arrived has taken one of the streams that are kept for other calls. */
  get refusesWrites(): boolean {
    return this.#isRefusing && this.#calls.callCount > this.#limit.base + this.#extraCount;
  }

  /** The memory of the extra streams that the client has not opened yet. It must not be promised to anybody else. */
  get promisedBytes(): number {
    if (this.#extraCount === 0) return 0;
    const usedCount = Math.max(0, this.#calls.callCount - this.#limit.base);
    return Math.max(0, this.#extraCount - usedCount) * this.#callBytes;
  }

  noteOpened(): void {
    if (this.#timer === undefined && this.#limit.isNearlyReachedAt(this.#calls.callCount)) this.#arm();
  }

  stop(): void {
    this.#timer?.cancel();
    this.#setExtraCount(0);
  }

  #arm(): void {
    this.#checkedCount = this.#calls.begunCount;
    this.#timer = this.#options.clock.setTimer(BACKLOG_CHECK_MS, () => this.#check());
  }

  #check(): void {
    this.#timer = undefined;
    const limit = this.#limit;
    const { callCount, begunCount } = this.#calls;
    // At its limit, a connection begins as many calls as have ended.
    const isBlocked =
      limit.isNearlyReachedAt(callCount) && begunCount - this.#checkedCount < BRISK_CALLS_PER_CHECK;
    if (isBlocked || limit.isRaised) this.#adjust(isBlocked);
    // Announcing a limit may have ended the connection.
    if (this.#connection.closed) return;
    if (limit.isRaised || limit.isNearlyReachedAt(callCount)) this.#arm();
    if (this.#extraCount > 0) this.#options.onHeld?.();
  }

  #adjust(isBlocked: boolean): void {
    const { usual } = this.#limit;
    const count = this.#countBacklog();
    const before = this.#extraCount;
    let wanted = before;
    this.#peakCount = Math.max(this.#peakCount, count);
    if (++this.#checks % (BACKLOG_REVIEW_MS / BACKLOG_CHECK_MS) === 0) {
      wanted = Math.min(wanted, this.#peakCount * KEPT_FACTOR);
      this.#peakCount = count;
    }
    const isBusy = this.#progress.isBusyWith(count);
    if (isBlocked && !isBusy) wanted = Math.max(wanted, count * RAISED_FACTOR);
    const extra = wanted === 0 ? 0 : this.#grant(wanted);
    const isStalled = count > 0 && this.#progress.isStalled() && !isBusy;
    this.#isRefusing = isStalled && (this.#isRefusing || (isBlocked && extra <= before));
    this.#setExtraCount(extra);
    // Refused writes and the other calls need streams beyond those of the writes that have been taken.
    if (this.#limit.setExtra(this.#isRefusing ? Math.max(extra + usual, count) : extra)) this.#announce();
  }

  /** Returns how many of the wanted extra streams the connection may have, with those that it has. */
  #grant(wanted: number): number {
    const spareCount = Math.min(
      (this.#options.spareBytes?.() ?? 0) / this.#callBytes,
      SERVER_EXTRA_STREAMS_MAX - this.#progress.extraStreamCount,
    );
    const count = Math.max(0, Math.min(wanted, this.#extraCount + spareCount, EXTRA_STREAMS_MAX));
    return Math.floor(count / EXTRA_STREAMS_STEP) * EXTRA_STREAMS_STEP;
  }

  #setExtraCount(count: number): void {
    this.#progress.extraStreamCount += count - this.#extraCount;
    this.#extraCount = count;
  }

  /** Returns the number of small writes that wait for their results, or 0 if they are too few to block anything. */
  #countBacklog(): number {
    let count = 0;
    let bytes = 0;
    for (const call of this.#calls.calls()) {
      if (!call.dispatched || call.finished || call.requestBytes > SMALL_REQUEST_BYTES_MAX) continue;
      if (!this.#progress.isWrite(call.path)) continue;
      count++;
      bytes += call.ownBytes;
    }
    if (count < this.#limit.usual * BACKLOG_SHARE_MIN) return 0;
    this.#callBytes = Math.ceil(bytes / count);
    return count;
  }
}
