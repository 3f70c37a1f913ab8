/**
 * Compares the memory that a member's data needs with the memory that it has. The data is what stays until somebody
 * removes it: the index, with room for the tombstones of all keys, and the leases. Watchers take what the data leaves
 * (docs/decisions/0016-memory-for-data.md).
 */

import { bytesText, type Clock, type LogSink } from '../../../base/platform/index.js';
import type { Lessor } from '../../../store/lease/index.js';
import type { Store } from '../../../store/mvcc/index.js';

const MIB = 2 ** 20;
/** The memory for the program, its buffers and its garbage in a container of 256 MiB. */
const OVERHEAD_BYTES = 156 * MIB;
const SMALL_MEMORY_BYTES = 256 * MIB;
/** Buffers and garbage grow with the memory, up to a limit. */
const OVERHEAD_SHARE = 1 / 5;
const OVERHEAD_BYTES_MAX = 1536 * MIB;
/** A member with less memory than it should have is still useful for a little data. */
const DATA_SHARE_MIN = 1 / 4;

/** The member warns from this share of the limit on. */
const WARNING_SHARE = 0.75;
/**
 * In ordinary operation a part of the overhead is idle, and these shares of it are lent. The grace is for data that a
 * compaction is about to reduce, and for the first watchers. The stretch is the most for watchers and for data found at a start.
 */
const GRACE_SHARE = 1 / 15;
const BURST_SHARE = 1 / 5;

/** These follow the RSS of a member that has started with 100,000 leases, which includes the collector's room. */
const LEASE_BYTES = 380;
/** A lease with keys also has a set of them. */
const KEY_SET_BYTES = 200;
const LEASED_KEY_BYTES = 32;

/** A container can be resized while it runs. Reading its limit takes several system calls. */
const MEMORY_READ_MS = 10_000;
const WARNING_MS = 10 * 60_000;

/** The most memory that the data may need on a member with `memoryBytes`. */
export function dataBytesMax(memoryBytes: number): number {
  const overhead = OVERHEAD_BYTES + Math.max(0, memoryBytes - SMALL_MEMORY_BYTES) * OVERHEAD_SHARE;
  return Math.floor(
    Math.max(memoryBytes - Math.min(overhead, OVERHEAD_BYTES_MAX), memoryBytes * DATA_SHARE_MIN),
  );
}

/** The memory with which a member holds `dataBytes` without a warning, in steps of 64 MiB. */
export function memoryNeededFor(dataBytes: number): number {
  const limit = dataBytes / WARNING_SHARE;
  const growing = SMALL_MEMORY_BYTES + (limit - dataBytesMax(SMALL_MEMORY_BYTES)) / (1 - OVERHEAD_SHARE);
  const memory = Math.max(SMALL_MEMORY_BYTES, Math.min(growing, limit + OVERHEAD_BYTES_MAX));
  return Math.ceil(memory / (64 * MIB)) * 64 * MIB;
}

/** The fields of a log line about memory. */
export function memoryFields(dataBytes: number, memoryBytes: number): Record<string, string> {
  return {
    'data-memory': bytesText(dataBytes),
    'data-memory-limit': bytesText(dataBytesMax(memoryBytes)),
    memory: `${Math.round(memoryBytes / MIB)} MiB`,
    'memory-needed': `${memoryNeededFor(dataBytes) / MIB} MiB`,
  };
}

export interface MemoryBudgetParts {
  readonly store: Pick<
    Store,
    'neededBytes' | 'lingeringBytes' | 'compactedRevision' | 'finishedCompactRevision'
  >;
  readonly lessor: Pick<Lessor, 'count' | 'attachedCount'>;
  readonly watchers: CountedWatchers;
  readonly clock: Clock;
  readonly sink: LogSink;
  /** The memory of the machine or the container. By default it has no limit. */
  readonly memoryBytes?: (() => number) | undefined;
}

export interface CountedWatchers {
  readonly watcherBytes: number;
  /** Cancels watchers of about this size. */
  shed(bytes: number): void;
}

export class MemoryBudget {
  readonly watchers: CountedWatchers;
  /** True if the stored data must not grow, as of the last {@link update}. */
  isFull = false;
  memoryBytes = Number.POSITIVE_INFINITY;
  /** The limit of the stored data. */
  limitBytes = Number.POSITIVE_INFINITY;
  /** What the data and the watchers left of the regular limit at the last update. */
  freeBytes = Number.POSITIVE_INFINITY;
  readonly #parts: MemoryBudgetParts;
  #regularBytes = Number.POSITIVE_INFINITY;
  #overheadBytes = 0;
  #foundBytes = 0;
  #readAt = Number.NEGATIVE_INFINITY;
  #warnedAt = Number.NEGATIVE_INFINITY;
  /** The last finished compaction, and the size of the data when this member first saw it. */
  #compacted = { revision: Number.NaN, dataBytes: 0 };

  constructor(parts: MemoryBudgetParts) {
    this.#parts = parts;
    this.watchers = parts.watchers;
    this.update();
  }

  /** The index and the leases. */
  get dataBytes(): number {
    const { store, lessor } = this.#parts;
    const { count, attachedCount } = lessor;
    const leases =
      count * LEASE_BYTES + Math.min(count, attachedCount) * KEY_SET_BYTES + attachedCount * LEASED_KEY_BYTES;
    return store.neededBytes + leases;
  }

  /** The data and the watchers. */
  get usedBytes(): number {
    return this.dataBytes + this.watchers.watcherBytes;
  }

  get fields(): Record<string, string> {
    return memoryFields(this.usedBytes, this.memoryBytes);
  }

  /** If the data exceeds the limit already, raises that a little above it, so that a store that release 0.3 has filled stays writable. */
  tolerate(): void {
    this.#foundBytes = this.dataBytes;
    this.update();
  }

  /** True if the data stays below this share of the limit once the keys that were deleted and compacted are gone. */
  isBelow(share: number): boolean {
    return !this.isFull && this.dataBytes - this.#parts.store.lingeringBytes < this.limitBytes * share;
  }

  hasRoomForWatcher(bytes: number): boolean {
    return bytes <= this.#roomForWatchers(BURST_SHARE - GRACE_SHARE);
  }

  update(): void {
    const { store, clock, sink, memoryBytes } = this.#parts;
    if (memoryBytes === undefined) return;
    const now = clock.now();
    if (now - this.#readAt >= MEMORY_READ_MS || this.isFull) {
      this.#readAt = now;
      this.memoryBytes = memoryBytes();
      this.#regularBytes = dataBytesMax(this.memoryBytes);
      this.#overheadBytes = this.memoryBytes - this.#regularBytes;
    }
    const { dataBytes } = this;
    const regular = this.#regularBytes;
    const tolerated = Math.min(
      this.#foundBytes + this.#overheadBytes * GRACE_SHARE,
      regular + this.#overheadBytes * BURST_SHARE,
    );
    this.limitBytes = this.#foundBytes > regular ? Math.floor(Math.max(regular, tolerated)) : regular;
    if (store.finishedCompactRevision !== this.#compacted.revision)
      this.#compacted = { revision: store.finishedCompactRevision, dataBytes };
    this.isFull = dataBytes > this.limitBytes && !this.#isExcused(dataBytes);
    const excessBytes = -this.#roomForWatchers(BURST_SHARE);
    const { watcherBytes } = this.watchers;
    if (excessBytes > 0) this.watchers.shed(excessBytes);
    if (this.watchers.watcherBytes < watcherBytes)
      sink.log('warn', 'cancelled watchers, because the data needs their memory', this.fields);
    const { usedBytes } = this;
    this.freeBytes = Math.max(0, regular - usedBytes);
    if (usedBytes < regular * WARNING_SHARE || now - this.#warnedAt < WARNING_MS) return;
    this.#warnedAt = now;
    sink.log('warn', 'memory is running short; add memory, or delete keys and compact', this.fields);
  }

  /** Watchers get what the data leaves of the regular limit and of a share of the overhead, but at least the grace. */
  #roomForWatchers(share: number): number {
    const left = this.#regularBytes + this.#overheadBytes * share - this.dataBytes;
    return Math.max(left, this.#overheadBytes * GRACE_SHARE) - this.watchers.watcherBytes;
  }

  /**
   * True if a compaction is about to bring the data below the limit. Keys that were deleted at the compacted revision stay
   * until a later revision is compacted, so writes must be possible however far these keys exceed the limit.
   */
  #isExcused(dataBytes: number): boolean {
    const { store } = this.#parts;
    const { limitBytes } = this;
    const graceBytes = this.#overheadBytes * GRACE_SHARE;
    if (store.finishedCompactRevision < store.compactedRevision && dataBytes <= limitBytes + graceBytes)
      return true;
    const ceiling = Math.max(limitBytes, this.#compacted.dataBytes) + graceBytes;
    return dataBytes <= ceiling && dataBytes - store.lingeringBytes <= limitBytes;
  }
}
