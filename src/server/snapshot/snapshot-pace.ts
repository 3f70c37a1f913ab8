/**
 * Limits how fast a snapshot is read. Reading, sending and storing a snapshot would use all available CPU time, disk
 * and network, so it is throttled while clients wait for this member. The throttle is lifted when the log kept for the
 * receiver grows too long, because a snapshot is useless if the entries after it are gone when it arrives.
 */
import type { Clock } from '../../platform/index.js';
import {
  FOLLOWER_LOG_BUFFERS,
  FOLLOWER_LOG_BYTES_MAX,
  SNAPSHOT_BURST_MS,
  SNAPSHOT_BYTES_PER_MS,
  SNAPSHOT_CALM_MS,
  SNAPSHOT_PACED_MS_MAX,
} from '../limits.js';

export interface SnapshotPaceParts {
  readonly clock: Clock;
  /** Returns the number of client requests that have no response yet. */
  pendingProposals(): number;
  /** Bytes of the log in memory. */
  keptLogBytes(): number;
  /** See `MemberOptions`. */
  readonly bufferBytesMax?: number | undefined;
}

export class SnapshotPace {
  readonly #parts: SnapshotPaceParts;
  readonly #stateBytes: () => number;
  #busyUntil = Number.NEGATIVE_INFINITY;
  /** When the bytes read so far would have been finished at the target rate. */
  #dueAt = Number.NEGATIVE_INFINITY;

  constructor(parts: SnapshotPaceParts, stateBytes: () => number) {
    this.#stateBytes = stateBytes;
    this.#parts = parts;
  }

  /** Counts `bytes` that were just read. Returns how many milliseconds to wait before reading more, which may be 0. */
  pauseAfter(bytes: number): number {
    const { clock, pendingProposals, keptLogBytes, bufferBytesMax = Number.POSITIVE_INFINITY } = this.#parts;
    const keptBytesMax = Math.min(FOLLOWER_LOG_BYTES_MAX, bufferBytesMax * FOLLOWER_LOG_BUFFERS);
    const now = clock.now();
    if (pendingProposals() > 0) this.#busyUntil = now + SNAPSHOT_CALM_MS;
    if (now >= this.#busyUntil || keptLogBytes() > keptBytesMax / 2) {
      this.#dueAt = now;
      return 0;
    }
    const bytesPerMs = Math.max(SNAPSHOT_BYTES_PER_MS, this.#stateBytes() / SNAPSHOT_PACED_MS_MAX);
    this.#dueAt = Math.max(this.#dueAt, now - SNAPSHOT_BURST_MS) + bytes / bytesPerMs;
    return Math.max(0, this.#dueAt - now);
  }
}
