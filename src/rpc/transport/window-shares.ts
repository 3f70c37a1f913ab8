/**
 * Sizes the windows of a server's connections. Credit cannot be taken back, so what all of them may send without asking
 * must fit the memory that there is for it.
 */
import type { Clock } from '../../base/platform/index.ts';
import {
  CONNECTION_WINDOW_BYTES,
  NARROW_STREAM_WINDOW_BYTES,
  STREAM_WINDOW_BYTES,
  WINDOW_BYTES_DEFAULT,
} from './http2/limits.ts';
import type { WindowSizer } from './http2/receive-windows.ts';

/** The memory holds the smallest windows of this many connections, or the windows of half as many streams. */
const WINDOWS_MAX = 576;
/** The share of the memory that the windows of the busy connections have together. A lone connection starts with it. */
const BUSY_SHARE = 2 / 9;
/**
 * Each open connection reduces the first window of the next by this factor. A large one keeps pipelined requests in order,
 * because clients send the rest of a message that the window has cut after all their other messages.
 */
const OPENING_DECAY = 1 / 2;
/** A window grows by at most this factor whenever half of it has been used. */
const GROWTH = 4;
/** A connection counts as busy for between one and two such periods. */
const BUSY_MS = 1000;

const within = (least: number, bytes: number, most: number): number =>
  Math.max(least, Math.min(most, Math.floor(bytes)));

export class WindowShares {
  readonly #clock: Clock;
  readonly #memoryBytes: () => number;
  #openCount = 0;
  #busy = { period: 0, count: 0, countBefore: 0 };

  constructor(clock: Clock, memoryBytes: () => number) {
    this.#clock = clock;
    this.#memoryBytes = memoryBytes;
  }

  /** The window of the streams of a new connection. */
  get streamBytes(): number {
    return within(WINDOW_BYTES_DEFAULT, (2 * this.#memoryBytes()) / WINDOWS_MAX, STREAM_WINDOW_BYTES);
  }

  /** The opening frames must add something to the default. */
  get #leastBytes(): number {
    return within(WINDOW_BYTES_DEFAULT + 1, this.#memoryBytes() / WINDOWS_MAX, CONNECTION_WINDOW_BYTES);
  }

  get #sharedBytes(): number {
    return this.#memoryBytes() * BUSY_SHARE;
  }

  /**
   * When all connections begin a large request at once, each sends a window of it, and one read of at most 64 KiB waits for
   * its turn. Half of the memory holds those of the first connections. Later ones get ever smaller windows, whose sum stays
   * within the other half, and pay a round trip for a request that is larger.
   */
  get #streamBytesMax(): number {
    const wideCount = this.#memoryBytes() / 2 / WINDOW_BYTES_DEFAULT;
    if (this.#openCount < wideCount) return STREAM_WINDOW_BYTES;
    const bytes = WINDOW_BYTES_DEFAULT * (wideCount / this.#openCount) ** 2;
    return within(NARROW_STREAM_WINDOW_BYTES, bytes, WINDOW_BYTES_DEFAULT);
  }

  /** {@link close} must follow when the connection ends. */
  open(): WindowSizer {
    let busyPeriod = 0;
    return {
      streamBytesMax: this.#streamBytesMax,
      initialBytes: this.#limit(this.#sharedBytes * OPENING_DECAY ** this.#openCount++),
      nextBytes: (bytes) => {
        const busy = this.#busyNow();
        if (busyPeriod !== busy.period) busy.count++;
        busyPeriod = busy.period;
        return this.#limit(
          Math.min(bytes * GROWTH, this.#sharedBytes / Math.max(busy.count, busy.countBefore)),
        );
      },
    };
  }

  close(): void {
    this.#openCount--;
  }

  #limit(bytes: number): number {
    return within(this.#leastBytes, bytes, CONNECTION_WINDOW_BYTES);
  }

  #busyNow(): { readonly period: number; count: number; readonly countBefore: number } {
    const period = 1 + Math.floor(this.#clock.now() / BUSY_MS);
    const last = this.#busy;
    if (period !== last.period)
      this.#busy = { period, count: 0, countBefore: period === last.period + 1 ? last.count : 0 };
    return this.#busy;
  }
}
