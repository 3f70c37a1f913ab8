/** Splits a snapshot into chunks for the network, one per event-loop iteration, paced to leave capacity for clients. */
import type { Clock } from '../../../base/platform/index.ts';
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import { SNAPSHOT_CHUNK_BYTES } from '../limits.ts';
import type { Pace } from '../maintenance/pacing.ts';

type Read = () => Uint8Array | Promise<void> | undefined;

export class PacedChunks {
  readonly #clock: Clock;
  readonly #pace: Pace;
  readonly #read: Read;
  /** The current piece, and how much of it has been returned. */
  #piece: Uint8Array = EMPTY_BYTES;
  #at = 0;
  /** When the last slice began. The wait for the network and the receiver counts as work, because clients share them too. */
  #beganAt: number | undefined;

  /**
   * `read` returns the next piece, which may have any size and is valid until the next call. It returns an empty piece
   * if it needs more time, a promise if it needs a load, and undefined at the end.
   */
  constructor(clock: Clock, pace: Pace, read: Read) {
    this.#clock = clock;
    this.#pace = pace;
    this.#read = read;
  }

  next(): Promise<Uint8Array | undefined> {
    return new Promise((resolve, reject) => {
      const read = (): void => {
        try {
          this.#beganAt ??= this.#clock.now();
          const chunk = this.#next();
          if (chunk instanceof Promise) void chunk.then(read);
          else if (chunk?.length === 0) this.#clock.defer(read);
          else resolve(chunk);
        } catch (error) {
          reject(error as Error);
        }
      };
      const now = this.#clock.now();
      const pauseMs = this.#pace(now - (this.#beganAt ?? now));
      this.#beganAt = undefined;
      // Each slice gets its own event-loop iteration, however fast chunks are requested.
      if (pauseMs < 1) this.#clock.defer(read);
      else this.#clock.setTimer(pauseMs, read);
    });
  }

  #next(): ReturnType<Read> {
    if (this.#at === this.#piece.length) {
      const piece = this.#read();
      if (piece === undefined || piece instanceof Promise) return piece;
      this.#piece = piece;
      this.#at = 0;
    }
    const end = Math.min(this.#at + SNAPSHOT_CHUNK_BYTES, this.#piece.length);
    const chunk = this.#piece.subarray(this.#at, end);
    this.#at = end;
    return chunk;
  }
}
