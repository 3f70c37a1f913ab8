/**
 * Limits the size of the backend. The quota counts bytes in use rather than the file size, so deleting and compacting
 * frees space at once and the alarm can be cleared without defragmentation.
 */

import { bytesText, type LogSink } from '../../../base/platform/index.js';
import type { Backend } from '../../../store/mvcc/index.js';
import { QUOTA_BYTES_DEFAULT, QUOTA_BYTES_RECOMMENDED_MAX } from '../limits.js';

export class Quota {
  /** The quota as Status reports it. A negative value means that there is none. */
  readonly bytes: number;
  readonly #backend: Pick<Backend, 'size'>;
  #usedBytes = 0;
  #isUsedKnown = false;

  /** `bytes` 0 or undefined is the default. */
  constructor(bytes: number | undefined, backend: Pick<Backend, 'size'>, sink: LogSink) {
    this.bytes = bytes === undefined || bytes === 0 ? QUOTA_BYTES_DEFAULT : bytes;
    this.#backend = backend;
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

  /** True if a request of this cost fits. One without cost always does. */
  hasRoomFor(costBytes: number): boolean {
    if (costBytes === 0 || this.bytes < 0) return true;
    if (!this.#isUsedKnown) {
      this.#usedBytes = this.#backend.size().inUseBytes;
      this.#isUsedKnown = true;
    }
    return this.#usedBytes + costBytes < this.bytes;
  }

  /** Invalidates the cached backend size. */
  noteCommitted(): void {
    this.#isUsedKnown = false;
  }
}
