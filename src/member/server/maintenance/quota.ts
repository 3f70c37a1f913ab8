/**
 * Limits the size of the data. The quota counts the records' bytes, which etcd's file cannot be smaller than, whereas
 * lmdb may need more pages for them than bbolt. Free pages do not count, so a compaction frees quota without a
 * defragmentation.
 */

import { bytesText, type LogSink, PAGES_PER_QUOTA_MAX } from '../../../base/platform/index.ts';
import type { Backend, BackendSize } from '../../../store/mvcc/index.ts';
import { QUOTA_BYTES_DEFAULT, QUOTA_BYTES_RECOMMENDED_MAX } from '../limits.ts';

const HALF_PAGE_BYTES = 2048;

/** What the state machine knows of its records. */
interface Records {
  readonly recordBytes: number;
  readonly store: { readonly halfPageRecords: number };
}

/**
 * The empty part of the pages that records share. Large records have pages of their own, which a defragmentation cannot
 * fill any better.
 */
export function looseBytesOf({ inUseBytes, leafBytes = 0 }: BackendSize, recordBytes: number): number {
  return leafBytes - Math.max(0, recordBytes - (inUseBytes - leafBytes));
}

export class Quota {
  /** The quota as Status reports it. A negative value means that there is none. */
  readonly bytes: number;
  readonly #backend: Pick<Backend, 'size'>;
  readonly #machine: Records;
  /** The last measurement, or the whole quota if it is out of date. */
  #usedBytes: number;

  /** `bytes` 0 or undefined is the default. */
  constructor(bytes: number | undefined, backend: Pick<Backend, 'size'>, machine: Records, sink: LogSink) {
    this.bytes = bytes === undefined || bytes === 0 ? QUOTA_BYTES_DEFAULT : bytes;
    this.#backend = backend;
    this.#machine = machine;
    this.#usedBytes = this.bytes;
    const size = { 'quota-size-bytes': this.bytes, 'quota-size': bytesText(this.bytes) };
    if (this.bytes < 0) {
      sink.log('info', 'disabled backend quota', { 'quota-size-bytes': this.bytes });
    } else if (this.bytes > QUOTA_BYTES_RECOMMENDED_MAX) {
      sink.log('warn', 'quota exceeds the maximum value', {
        ...size,
        'quota-maximum-size-bytes': QUOTA_BYTES_RECOMMENDED_MAX,
      });
    } else {
      const isDefault = this.bytes === QUOTA_BYTES_DEFAULT;
      sink.log(
        'info',
        isDefault ? 'enabled backend quota with default value' : 'enabled backend quota',
        size,
      );
    }
  }

  /**
   * What counts towards the quota. It never exceeds the pages in use, which releases up to 0.6 count, so a store that
   * fitted their quota fits this one.
   */
  measure(): number {
    const { inUseBytes } = this.#backend.size();
    const { recordBytes, store } = this.#machine;
    // Without this exception, a store of such records would be full at three quarters of what etcd takes.
    const pageBytes = inUseBytes - store.halfPageRecords * HALF_PAGE_BYTES;
    const leastBytes = Math.ceil(pageBytes / PAGES_PER_QUOTA_MAX);
    return Math.min(inUseBytes, Math.max(recordBytes, leastBytes));
  }

  /** Estimates by how much the counted figure would fall with a compaction of `historyBytes`, and then with a defragmentation. */
  reclaimable(historyBytes: number): Record<'compaction' | 'defragmentation', number> {
    const { recordBytes } = this.#machine;
    const usedBytes = this.measure();
    const share = historyBytes / Math.max(1, recordBytes);
    const looseBytes = looseBytesOf(this.#backend.size(), recordBytes) / PAGES_PER_QUOTA_MAX;
    const pageBytes = Math.max(0, Math.min(usedBytes - recordBytes, looseBytes));
    return {
      compaction: Math.round(usedBytes * share),
      defragmentation: Math.round(pageBytes * (1 - share)),
    };
  }

  /** True if less than this share of the quota is used, or if there is no quota. */
  isBelow(share: number): boolean {
    return this.bytes < 0 || this.measure() < this.bytes * share;
  }

  /** True if a request of this cost fits. One without cost always does. */
  hasRoomFor(costBytes: number): boolean {
    if (costBytes === 0 || this.bytes < 0) return true;
    if (this.#usedBytes + costBytes < this.bytes) return true;
    // A defragmentation or a snapshot can free quota without a commit, so only a new measurement refuses a request.
    this.#usedBytes = this.measure();
    return this.#usedBytes + costBytes < this.bytes;
  }

  /** Makes the next request measure again. */
  noteCommitted(): void {
    this.#usedBytes = this.bytes;
  }
}
