/**
 * Writes the Raft log to disk in update order, one write at a time. Orders that arrive during a write are combined into
 * the next one (group commit).
 */

import {
  type Clock,
  DiskError,
  durationText,
  type LogSink,
  type Timer,
} from '../../../base/platform/index.ts';
import { assert } from '../../../base/stdx/index.ts';
import type { AppendWork, Entry, HardState, Snapshot } from '../../../raft/index.ts';
import type { SnapshotMarker, Wal } from '../../../store/storage/index.ts';
import type { BatchTimes } from '../batch-times.ts';
import { DISK_FULL_RETRY_MS, ENTRY_OVERHEAD_BYTES, LOG_WRITE_BYTES_MAX, SLOW_WRITE_MS } from '../limits.ts';
import type { MemberCounters } from '../member-counters.ts';

/** One update's share of a write. */
export interface WriteOrder {
  readonly hardState: HardState | null;
  readonly entries: readonly Entry[];
  /** A snapshot replaces the log before it. An order with a snapshot has no entries. */
  readonly snapshot: Snapshot | null;
  readonly append: AppendWork | null;
  /** Called when this order and all before it are durable. */
  readonly onWritten?: () => void;
}

const NOTHING: WriteOrder = { hardState: null, entries: [], snapshot: null, append: null };

/** The part of the log that the writer needs. */
export type DurableLog = Pick<Wal, 'append' | 'seal' | 'failure'>;

export interface LogWriterParts {
  readonly wal: DurableLog;
  readonly clock: Clock;
  readonly sink: LogSink;
  readonly counters: MemberCounters;
  readonly times?: BatchTimes;
  readonly onDurable: (orders: readonly WriteOrder[], now: number) => void;
  /** Called when the log is broken. Nothing may be acknowledged afterwards. */
  readonly onFailure: (error: Error) => void;
  /** Called before each pause of a write that found no disk space. */
  readonly onDiskFull?: () => void;
}

export class LogWriter {
  readonly #parts: LogWriterParts;
  #waiting: WriteOrder[] = [];
  #writing: WriteOrder[] = [];
  #busy = false;
  /** The memory of all orders that are not durable yet, and of those that are being written. */
  #pendingBytes = 0;
  #writingBytes = 0;
  /** When the first attempt of the current write began. */
  #since = 0;
  /** A commit index alone does not justify a write, so it is saved with the next one. */
  #lazyHardState: HardState | undefined;
  #stopped = false;
  /** The last order that a stop still writes. */
  #lastOrder: WriteOrder | undefined;
  #idle: Promise<void> | undefined;
  #onIdle: (() => void) | undefined;

  /** Set during the pauses of a write that has found no disk space. */
  #retry: Timer | undefined;
  #isDiskFull = false;
  /** True if the last essential write is followed by one that may be lost. */
  #isProtected = false;
  /** True if anything was written since the last call of {@link sealWhenIdle}. */
  #wrote = false;

  constructor(parts: LogWriterParts) {
    this.#parts = parts;
  }

  /** True if an order is not durable yet. */
  get busy(): boolean {
    return this.#busy || this.#waiting.length > 0;
  }

  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /** True if the current write has found no disk space. */
  get isDiskFull(): boolean {
    return this.#isDiskFull;
  }

  /** True if nothing was written since the last tick. */
  get isIdle(): boolean {
    return !this.#busy && !this.#wrote;
  }

  /** Returns how long the current write has taken, including retries on a full disk, or 0 if there is none. */
  stalledMs(now: number): number {
    return this.#busy ? now - this.#since : 0;
  }

  /**
   * Remembers a hard state that need not be durable yet. It is newer than all earlier orders and is written with the
   * next one.
   */
  setLazyHardState(hardState: HardState): void {
    this.#lazyHardState = hardState;
  }

  write(order: WriteOrder): void {
    assert(order.snapshot === null || order.entries.length === 0, 'a snapshot is written without entries');
    const lazy = this.#lazyHardState;
    this.#lazyHardState = undefined;
    // An order's own hard state supersedes the lazy one. Otherwise the lazy one must be written with the order: a log
    // that holds a conf change must record the commit of the previous change, or after a restart the member would
    // campaign with an outdated set of voters.
    const isCarrier = order.hardState === null && lazy !== undefined;
    this.#waiting.push(isCarrier ? { ...order, hardState: lazy } : order);
    this.#pendingBytes += bytesOf(order);
    if (!this.#busy) this.#start();
  }

  /** Attaches an acknowledgement that needs no write of its own to the most recently ordered write. */
  follow(append: AppendWork): void {
    assert(this.busy, 'an acknowledgement follows a write that is not durable yet');
    this.#attach({ ...NOTHING, append });
  }

  /** Calls back when all that was ordered is durable. With `mustWrite`, an idle log first shows that its disk still works. */
  whenWritten(onWritten: () => void, mustWrite: boolean): void {
    if (this.busy) this.#attach({ ...NOTHING, onWritten });
    else if (mustWrite) this.write({ ...NOTHING, onWritten });
    else onWritten();
  }

  #attach(order: WriteOrder): void {
    (this.#waiting.length > 0 ? this.#waiting : this.#writing).push(order);
  }

  /**
   * Called at each tick. When the log is idle, writes the lazy hard state or else seals the last write. A last frame of
   * which the disk has dropped a sector looks like a torn write unless another frame follows it.
   */
  sealWhenIdle(): void {
    const isIdle = this.isIdle && !this.#stopped;
    const lazy = this.#lazyHardState;
    if (isIdle && lazy !== undefined) {
      // `quoinutl export` has only the entries that this log records as committed. The write also protects the
      // previous one and needs no protection itself.
      this.write({ ...NOTHING, hardState: lazy });
      this.#isProtected = true;
    } else if (isIdle && !this.#isProtected) {
      this.#parts.wal.seal();
    }
    this.#wrote = false;
  }

  /** Resolves when no write is in progress. No further write starts, except with `drains` those that are ordered already. */
  stop(drains = false): Promise<void> {
    this.#lastOrder = drains && !this.#stopped ? this.#waiting.at(-1) : undefined;
    this.#stopped = true;
    if (this.#retry !== undefined) {
      this.#retry.cancel();
      this.#busy = false;
      this.#lastOrder = undefined;
    }
    if (!this.#busy) return Promise.resolve();
    this.#idle ??= new Promise((resolve) => {
      this.#onIdle = resolve;
    });
    return this.#idle;
  }

  #start(): void {
    if (this.#waiting.length === 0) return;
    if (this.#stopped && (this.#lastOrder === undefined || !this.#waiting.includes(this.#lastOrder))) return;
    assert(!this.#busy && this.#writing.length === 0, 'one write is in progress at a time');
    this.#takeTogether();
    this.#busy = true;
    this.#isProtected = false;
    this.#since = this.#parts.clock.now();
    this.#parts.times?.logWrites.begin(this.#since);
    this.#wrote = true;
    let hardState: HardState | undefined;
    const entries: Entry[] = [];
    for (const order of this.#writing) {
      if (order.hardState !== null) hardState = order.hardState;
      if (order.entries.length > 0) appendTo(entries, order.entries);
    }
    const { snapshot } = this.#writing[0]!;
    const marker: SnapshotMarker | undefined = snapshot ?? undefined;
    this.#append(hardState, entries, marker, this.#since);
  }

  /** Takes the orders for one write. A snapshot is written alone, because the entries around it are not contiguous. */
  #takeTogether(): void {
    const waiting = this.#waiting;
    let count = 1;
    let bytes = bytesOf(waiting[0]!);
    const joins = (order: WriteOrder | undefined): boolean =>
      order?.snapshot === null && waiting[0]!.snapshot === null && bytes < LOG_WRITE_BYTES_MAX;
    while (joins(waiting[count])) bytes += bytesOf(waiting[count++]!);
    this.#waiting = waiting.splice(count);
    this.#writing = waiting;
    this.#writingBytes = bytes;
  }

  #warnOfSlowWrite(tookMs: number): void {
    const fields = { took: durationText(tookMs), 'expected-duration': durationText(SLOW_WRITE_MS) };
    this.#parts.sink.log('warn', 'slow fdatasync', fields);
  }

  #append(
    hardState: HardState | undefined,
    entries: readonly Entry[],
    marker: SnapshotMarker | undefined,
    began = this.#parts.clock.now(),
  ): void {
    const { wal, clock, counters } = this.#parts;
    const done = (error?: Error): void => {
      const tookMs = clock.now() - began;
      counters.logWriteSeconds.observe(tookMs / 1000);
      if (tookMs > SLOW_WRITE_MS) this.#warnOfSlowWrite(tookMs);
      if (error === undefined) this.#finish(began + tookMs);
      else if (this.#lacksSpace(error)) this.#tryAgain(hardState, entries, marker, error);
      else this.#fail(error);
    };
    wal.append(hardState, entries, done, marker);
  }

  #finish(now: number): void {
    assert(this.#busy && this.#writing.length > 0, 'a write completes once');
    this.#parts.times?.logWrites.end(now);
    const orders = this.#writing;
    this.#writing = [];
    this.#pendingBytes -= this.#writingBytes;
    this.#busy = this.#isDiskFull = false;
    this.#parts.onDurable(orders, now);
    if (!this.#busy) this.#start();
    if (!this.#busy) this.#onIdle?.();
  }

  /**
   * True if there was no free disk space for a new segment and nothing was written. The log is intact, so the write can
   * be retried.
   */
  #lacksSpace(error: Error): boolean {
    return this.#parts.wal.failure === undefined && error instanceof DiskError && error.code === 'ENOSPC';
  }

  /** While the disk is full, writes wait and eventually time out. Reads are still served. */
  #tryAgain(
    hardState: HardState | undefined,
    entries: readonly Entry[],
    marker: SnapshotMarker | undefined,
    error: Error,
  ): void {
    if (this.#stopped) {
      this.#busy = false;
      this.#lastOrder = undefined;
      this.#onIdle?.();
      return;
    }
    this.#parts.sink.log('warn', 'the disk is full; the log tries again', {
      error: error.message,
      remedy:
        'free disk space or enlarge the volume; the member keeps retrying the write to its write-ahead log',
    });
    this.#isDiskFull = true;
    this.#parts.onDiskFull?.();
    this.#retry = this.#parts.clock.setTimer(DISK_FULL_RETRY_MS, () => {
      this.#retry = undefined;
      this.#append(hardState, entries, marker);
    });
  }

  #fail(error: Error): void {
    this.#writing = [];
    this.#busy = false;
    this.#stopped = true;
    this.#lastOrder = undefined;
    this.#onIdle?.();
    this.#parts.onFailure(error);
  }
}

function bytesOf({ entries }: WriteOrder): number {
  let bytes = 0;
  for (const { data } of entries) bytes += data.length + ENTRY_OVERHEAD_BYTES;
  return bytes;
}

/** Later entries overwrite earlier ones from their first index on. */
function appendTo(entries: Entry[], later: readonly Entry[]): void {
  const keptCount = entries.length === 0 ? 0 : later[0]!.index - entries[0]!.index;
  assert(keptCount <= entries.length, 'appends leave no gap in the log');
  if (keptCount < entries.length) entries.length = Math.max(0, keptCount);
  for (const entry of later) entries.push(entry);
}
