/**
 * Reads the database and the log in the background, so that damage is found while other replicas are still intact.
 * Damage in the database stops the member. A damaged log segment is simply released early, because the running member
 * has its entries in the database or in memory.
 */

import { type Clock, DiskError, type LogSink } from '../../../base/platform/index.ts';
import { attempt, whenLoaded } from '../../../base/stdx/index.ts';
import type { BackendReader, Store } from '../../../store/mvcc/index.ts';
import { readStatePoint } from '../../../store/state-machine/index.ts';
import { CorruptWalError, type SnapshotMarker, type Wal } from '../../../store/storage/index.ts';
import {
  SCRUB_FIRST_MS,
  SCRUB_INTERVAL_FACTOR,
  SCRUB_INTERVAL_MS_MAX,
  SCRUB_INTERVAL_MS_MIN,
  SCRUB_POLL_MS,
  SCRUB_SLICE_BYTES,
} from '../limits.ts';
import type { Pace } from './pacing.ts';
import { Pauses } from './pauses.ts';

export interface ScrubberParts {
  readonly store: Pick<Store, 'scrub'>;
  readonly backend: BackendReader;
  readonly wal: Pick<Wal, 'segmentNumbers' | 'scrub' | 'beginSegment'>;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly pace: Pace;
  /** The time between two passes. By default it grows with the cost of a pass. */
  readonly intervalMs?: number | undefined;
  /** True during the transfer of a snapshot, which needs the disk more urgently and verifies what it reads. */
  isSuspended?(): boolean;
  /** Releases the part of the log that the backend covers. */
  releaseLog(marker: SnapshotMarker): void;
  onRepaired(reason: string): void;
  /** Stops the member. */
  fail(error: Error): void;
}

class Stopped extends Error {}

export class Scrubber {
  readonly #parts: ScrubberParts;
  readonly #pauses: Pauses;
  #running: Promise<void> | undefined;
  #sliceBegan = 0;
  #workedMs = 0;

  constructor(parts: ScrubberParts) {
    this.#parts = parts;
    this.#pauses = new Pauses(parts.clock);
  }

  start(): void {
    this.#running = this.#run().catch((error: Error) => {
      if (!(error instanceof Stopped)) this.#parts.fail(error);
    });
  }

  async stop(): Promise<void> {
    this.#pauses.stop();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { intervalMs, wal } = this.#parts;
    for (let ms = Math.min(intervalMs ?? SCRUB_FIRST_MS, SCRUB_FIRST_MS); ;) {
      await this.#wait(ms);
      this.#workedMs = 0;
      await this.#scrubDatabase();
      for (const number of wal.segmentNumbers) await this.#scrubSegment(number);
      const earnedMs = Math.max(SCRUB_INTERVAL_MS_MIN, this.#workedMs * SCRUB_INTERVAL_FACTOR);
      ms = intervalMs ?? Math.min(earnedMs, SCRUB_INTERVAL_MS_MAX);
    }
  }

  async #wait(ms: number): Promise<void> {
    await this.#pauses.wait(ms);
    if (this.#pauses.isStopped) throw new Stopped();
    this.#sliceBegan = this.#parts.clock.now();
  }

  async #rest(maySuspend = true): Promise<void> {
    const tookMs = this.#parts.clock.now() - this.#sliceBegan;
    this.#workedMs += tookMs;
    await this.#wait(Math.min(this.#parts.pace(tookMs), this.#parts.intervalMs ?? SCRUB_FIRST_MS));
    while (maySuspend && this.#parts.isSuspended?.()) await this.#wait(SCRUB_POLL_MS);
  }

  async #scrubDatabase(): Promise<void> {
    const scrub = this.#parts.store.scrub();
    try {
      let isOver = false;
      const step = (): void => {
        isOver = scrub.step(SCRUB_SLICE_BYTES);
      };
      for (let loading = attempt(step); !isOver; loading = attempt(step)) {
        if (loading !== undefined) await loading;
        await this.#rest(!scrub.hasView);
      }
    } finally {
      scrub.close();
    }
  }

  async #scrubSegment(number: number): Promise<void> {
    try {
      await this.#parts.wal.scrub(number, () => this.#rest());
    } catch (error) {
      if (!(error instanceof CorruptWalError || error instanceof DiskError)) throw error;
      const isDamage = error instanceof CorruptWalError || error.code === 'ENOENT' || error.code === 'EIO';
      if (isDamage && this.#parts.wal.segmentNumbers.includes(number)) await this.#release(number, error);
    }
  }

  async #release(number: number, { message }: Error): Promise<void> {
    const { wal, backend, sink } = this.#parts;
    sink.log('error', 'found damage in the log, and will release that part of it', {
      error: message,
      detail:
        'the damaged segment of the write-ahead log will be deleted once the database has all of its entries',
      remedy: 'check the disk for errors',
    });
    while (wal.segmentNumbers.includes(number)) {
      if (this.#pauses.isStopped) throw new Stopped();
      if (wal.segmentNumbers.at(-1) === number) wal.beginSegment();
      const point = await whenLoaded(() => readStatePoint(backend));
      if (point !== undefined) this.#parts.releaseLog(point);
      await this.#wait(SCRUB_POLL_MS);
    }
    this.#parts.onRepaired(`${message}; the segment was deleted, because the database has its entries`);
  }
}
