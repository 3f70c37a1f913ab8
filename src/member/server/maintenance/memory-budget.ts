/**
 * Counts what a member holds, and keeps its plan for the memory up to date. The data is what stays until somebody
 * removes it: the index, with memory for the tombstones of all keys, and the leases. Watchers, open calls and
 * connections take what the data leaves (docs/decisions/0016-memory-for-data.md).
 */

import {
  heapNeededFor,
  type Memory,
  type MemoryPlan,
  memoryNeededFor,
  memoryPlan,
  UNLIMITED_PLAN,
  WARNING_SHARE,
} from '../../../base/memory/index.ts';
import { bytesText, type Clock, type LogSink, mebibytesText } from '../../../base/platform/index.ts';
import type { Lessor } from '../../../store/lease/index.ts';
import type { Store } from '../../../store/mvcc/index.ts';

/** These follow the RSS of a member that has started with 100,000 leases, which includes the garbage collector's headroom. */
export const LEASE_BYTES = 380;
/** A lease with keys also has a set of them. */
const KEY_SET_BYTES = 200;
const LEASED_KEY_BYTES = 32;

export function leaseBytesFor(count: number, attachedCount: number): number {
  return (
    count * LEASE_BYTES + Math.min(count, attachedCount) * KEY_SET_BYTES + attachedCount * LEASED_KEY_BYTES
  );
}

/** A container can be resized while it runs. Reading its limit takes several system calls. */
const MEMORY_READ_MS = 10_000;
const WARNING_MS = 10 * 60_000;

/**
 * New ones are admitted up to this share of the plan's burst, and all together are shed above the whole of it. The order lets a
 * client still connect and renew its leases when watchers have leaked.
 */
const HOLDERS = {
  watchers: { share: 2 / 3, shedding: 'cancelled watchers, because the data needs their memory' },
  calls: { share: 0.8, shedding: 'ended open calls, because the data needs their memory' },
  connections: { share: 0.9, shedding: 'closed connections, because the data needs their memory' },
} as const;
export type HolderName = keyof typeof HOLDERS;
/** Each holder may have this share of the burst, whatever the others have. */
const ASSURED_SHARE = 1 / 3;

/** The fields of a log line about memory. */
export function memoryFields(dataBytes: number, plan: MemoryPlan): Record<string, string> {
  return {
    'data-memory': bytesText(dataBytes),
    'data-memory-limit': bytesText(plan.dataBytes),
    memory: mebibytesText(plan.memoryBytes),
    'memory-needed': mebibytesText(memoryNeededFor(dataBytes)),
  };
}

/** The fields of a log line about the limits that apply. */
export function limitFields(memory: Memory): Record<string, string> {
  const plan = memoryPlan(memory);
  return {
    memory: mebibytesText(memory.bytes),
    'memory-source': memory.source,
    'heap-limit': mebibytesText(memory.heapBytes),
    'data-memory-limit': bytesText(plan.dataBytes),
    'lease-memory-limit': bytesText(Math.min(plan.dataBytes, plan.leaseBytes)),
  };
}

/** Something that clients make a member hold, and that the member may refuse or take away. */
export interface MemoryHolder {
  readonly bytes: number;
  /** The part of that which is in the heap. Default: all. */
  readonly heapBytes?: number;
  /** Is called before each update. */
  recount?(): void;
  /** Releases what nobody uses, and returns true if there was any. It is counted until the next update. */
  closeIdle?(): boolean;
  /** Releases about this much, the newest first. */
  shed(bytes: number): void;
}

export interface CountedWatchers {
  readonly watcherBytes: number;
  /** Cancels watchers of about this size. */
  shed(bytes: number): void;
}

export interface MemoryBudgetParts {
  readonly store: Pick<
    Store,
    'neededBytes' | 'lingeringBytes' | 'compactedRevision' | 'finishedCompactRevision'
  >;
  readonly lessor: Pick<Lessor, 'count' | 'attachedCount'>;
  readonly watchers: CountedWatchers;
  readonly calls?: MemoryHolder | undefined;
  readonly connections?: MemoryHolder | undefined;
  /** The bytes of the log in memory. */
  readonly logBytes?: () => number;
  readonly clock: Clock;
  readonly sink: LogSink;
  /** By default the memory has no limit. */
  readonly readMemory?: (() => Memory) | undefined;
  /** Is called when the plan has followed a new size of the memory. */
  readonly onResize?: () => void;
}

const NO_HOLDER: MemoryHolder = { bytes: 0, shed() {} };
const heapBytesOf = (holder: MemoryHolder): number => holder.heapBytes ?? holder.bytes;

export class MemoryBudget {
  readonly watchers: CountedWatchers;
  /** The budgets as of the last {@link update}. */
  plan = UNLIMITED_PLAN;
  /** The last reading, if there is a limit. */
  reading: Memory | undefined;
  /** True if the stored data must not grow, as of the last {@link update}. */
  isFull = false;
  /** The limit of the stored data. If the leases will fill the heap first, it is the size that the data will have then. */
  limitBytes = Number.POSITIVE_INFINITY;
  isDefragmenting = false;
  /** The size of the database while it is locked in memory. Buffers cannot borrow that, but the data can displace it. */
  lockedBytes = 0;
  /** Returns what large requests have borrowed. */
  lentBytes = (): number => 0;
  readonly #parts: MemoryBudgetParts;
  readonly #holders: Readonly<Record<HolderName, MemoryHolder>>;
  #foundBytes = 0;
  #readAt = Number.NEGATIVE_INFINITY;
  #warnedAt = Number.NEGATIVE_INFINITY;
  /** The last finished compaction, and the size of the data when this member first saw it. */
  #compacted = { revision: Number.NaN, dataBytes: 0 };

  constructor(parts: MemoryBudgetParts) {
    const { watchers, calls = NO_HOLDER, connections = NO_HOLDER } = parts;
    this.#parts = parts;
    this.watchers = watchers;
    this.#holders = {
      watchers: {
        get bytes(): number {
          return watchers.watcherBytes;
        },
        shed: (bytes) => watchers.shed(bytes),
      },
      calls,
      connections,
    };
    this.update();
  }

  get memoryBytes(): number {
    return this.plan.memoryBytes;
  }

  /** What was left of the regular limit at the last update. */
  get freeBytes(): number {
    return this.plan.freeBytes;
  }

  /** The index and the leases. */
  get dataBytes(): number {
    return this.#parts.store.neededBytes + this.leaseBytes;
  }

  /** The open calls and the connections. */
  get connectionBytes(): number {
    return this.#holders.calls.bytes + this.#holders.connections.bytes;
  }

  /** The data, the watchers, the open calls and the connections. */
  get usedBytes(): number {
    return this.dataBytes + this.watchers.watcherBytes + this.connectionBytes;
  }

  /** The part of {@link usedBytes} that is in the heap. */
  get usedHeapBytes(): number {
    const { watchers, calls, connections } = this.#holders;
    return this.leaseBytes + watchers.bytes + heapBytesOf(calls) + heapBytesOf(connections);
  }

  /** The heap with which the member would hold all that without a warning. */
  get heapNeededBytes(): number {
    return heapNeededFor(this.usedHeapBytes, this.plan.burstBytes);
  }

  get fields(): Record<string, string> {
    const fields = memoryFields(this.usedBytes, this.plan);
    if (!this.#isHeapShort) return fields;
    const heap = mebibytesText(this.plan.heapBytes);
    return { ...fields, 'heap-limit': heap, 'heap-needed': mebibytesText(this.heapNeededBytes) };
  }

  /** The part of {@link dataBytes} that is in the heap. */
  get leaseBytes(): number {
    const { count, attachedCount } = this.#parts.lessor;
    return leaseBytesFor(count, attachedCount);
  }

  /** True if the heap is nearly used, and is smaller than the memory would allow. */
  get #isHeapShort(): boolean {
    const { leaseBytes, dataBytes } = this.plan;
    return leaseBytes < dataBytes && this.usedHeapBytes >= leaseBytes * WARNING_SHARE;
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

  /** True if the holder may take `bytes` more, of which `heapBytes` are in the heap. */
  hasRoomFor(name: HolderName, bytes: number, heapBytes = bytes): boolean {
    if (this.reading === undefined) return true;
    const holder = this.#holders[name];
    const { share } = HOLDERS[name];
    return (
      bytes <= Math.max(this.#room(share), this.plan.burstBytes * ASSURED_SHARE - holder.bytes) &&
      heapBytes <=
        Math.max(this.#heapRoom(share), this.plan.heapBurstBytes * ASSURED_SHARE - heapBytesOf(holder))
    );
  }

  update(): void {
    const { store, clock, sink, readMemory } = this.#parts;
    if (readMemory === undefined) return;
    const now = clock.now();
    const before = this.reading;
    if (now - this.#readAt >= MEMORY_READ_MS || this.isFull) {
      this.#readAt = now;
      this.reading = readMemory();
    }
    const reading = this.reading!;
    for (const holder of Object.values(this.#holders)) holder.recount?.();
    const logBytes = this.#parts.logBytes?.() ?? 0;
    const { usedHeapBytes: heapBytes, isDefragmenting } = this;
    const heldBytes = this.usedBytes + this.lockedBytes;
    this.plan = memoryPlan(reading, {
      heldBytes,
      heapBytes,
      logBytes,
      lentBytes: this.lentBytes(),
      isDefragmenting,
    });
    if (before !== undefined && before.bytes !== reading.bytes) {
      sink.log('info', 'the memory limit has changed', limitFields(reading));
      this.#parts.onResize?.();
    }
    const { dataBytes, plan } = this;
    if (store.finishedCompactRevision !== this.#compacted.revision)
      this.#compacted = { revision: store.finishedCompactRevision, dataBytes };
    const limitBytes = this.#toleratedBytes();
    const heapShare = this.leaseBytes / plan.leaseBytes;
    this.limitBytes = heapShare > 0 ? Math.min(limitBytes, Math.floor(dataBytes / heapShare)) : limitBytes;
    this.isFull = heapShare > 1 || (dataBytes > limitBytes && !this.#isExcused(dataBytes, limitBytes));
    if (this.#room(1) < 0 || this.#heapRoom(1) < 0) this.#shed();
    const isShort = this.usedBytes >= plan.dataBytes * WARNING_SHARE || this.#isHeapShort;
    if (!isShort || now - this.#warnedAt < WARNING_MS) return;
    this.#warnedAt = now;
    sink.log('warn', 'memory is running short; add memory, or delete keys and compact', this.fields);
  }

  #toleratedBytes(): number {
    const { dataBytes, graceBytes, burstBytes } = this.plan;
    if (this.#foundBytes <= dataBytes) return dataBytes;
    return Math.min(this.#foundBytes + graceBytes, dataBytes + burstBytes);
  }

  #room(burstShare: number): number {
    return this.plan.dataBytes + this.plan.burstBytes * burstShare - this.usedBytes;
  }

  #heapRoom(burstShare: number): number {
    return this.plan.leaseBytes + this.plan.heapBurstBytes * burstShare - this.usedHeapBytes;
  }

  /** The largest holder gives way first. */
  #shed(): void {
    const isShort = this.#room(1) < 0 || this.#heapRoom(1) < 0;
    if (isShort && this.#holders.connections.closeIdle?.() === true) return;
    const { burstBytes, heapBurstBytes } = this.plan;
    const holders = Object.entries(this.#holders).sort(([, a], [, b]) => b.bytes - a.bytes);
    for (const [name, holder] of holders) {
      const { bytes } = holder;
      const heapBytes = heapBytesOf(holder);
      if (bytes === 0) continue;
      const excess = Math.min(-this.#room(1), bytes - burstBytes * ASSURED_SHARE);
      const heapExcess = Math.min(-this.#heapRoom(1), heapBytes - heapBurstBytes * ASSURED_SHARE);
      const shedBytes = Math.max(excess, heapExcess * (bytes / heapBytes));
      if (shedBytes > 0) holder.shed(shedBytes);
      if (holder.bytes < bytes)
        this.#parts.sink.log('warn', HOLDERS[name as HolderName].shedding, this.fields);
    }
  }

  /**
   * True if a compaction is about to bring the data below the limit. Keys that were deleted at the compacted revision stay
   * until a later revision is compacted, so writes must be possible however far these keys exceed the limit.
   */
  #isExcused(dataBytes: number, limitBytes: number): boolean {
    const { store } = this.#parts;
    const { graceBytes } = this.plan;
    if (store.finishedCompactRevision < store.compactedRevision && dataBytes <= limitBytes + graceBytes)
      return true;
    const ceiling = Math.max(limitBytes, this.#compacted.dataBytes) + graceBytes;
    return dataBytes <= ceiling && dataBytes - store.lingeringBytes <= limitBytes;
  }
}
