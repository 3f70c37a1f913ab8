/**
 * Loads pages of an lmdb file before they are needed. The map has no read-ahead, because for scattered records the kernel
 * would read a hundred times as much, and evict useful pages for it.
 */

import { DamageError } from '../../../base/stdx/index.js';
import type { BackendDisk, BackendSnapshot, WantedRecord } from '../../../store/mvcc/index.js';
import { threadPool } from '../thread-pool.js';

/** A thread waits for one page at a time, so a prefetch is divided among several. */
const RECORDS_PER_THREAD = 64;
/** Reading ahead blocks the main thread. The time limit is for pages that are scattered over the file. */
const AHEAD_BYTES_MAX = 512 * 1024;
const AHEAD_MS_MAX = 5;

/** What an open database offers to its disk. */
export interface MappedFile {
  /** Touches the pages of these records of the `key` table in a thread of the pool. Does nothing once the file is closed. */
  touch(keys: Uint8Array[]): Promise<void>;
  snapshot(): BackendSnapshot;
}

export class LmdbDisk implements BackendDisk {
  readonly #file: () => MappedFile;
  #aheadWaits = 0;

  /** `file` returns the current database, which a snapshot or a defragmentation may replace at any time. */
  constructor(file: () => MappedFile) {
    this.#file = file;
  }

  now(): number {
    return performance.now();
  }

  waitCount(): number {
    return process.resourceUsage().majorPageFault + this.#aheadWaits;
  }

  async prefetch(records: readonly WantedRecord[]): Promise<void> {
    const parts: Promise<void>[] = [];
    for (let at = 0; at < records.length; at += RECORDS_PER_THREAD) {
      const keys = records.slice(at, at + RECORDS_PER_THREAD).map(({ key }) => key);
      parts.push(threadPool.run('prefetch', () => this.#file().touch(keys)));
    }
    await Promise.all(parts);
  }

  /** A view reads the file instead of the map, and there the kernel turns sequential reads into large ones. */
  readAhead(from: Uint8Array, bytesMax = AHEAD_BYTES_MAX): number {
    const { fsRead } = process.resourceUsage();
    const deadline = this.now() + AHEAD_MS_MAX;
    let bytes = 0;
    let view: BackendSnapshot | undefined;
    try {
      view = this.#file().snapshot();
      view.scan('key', from, undefined, (key, value) => {
        bytes += key.length + value.length;
        return bytes < bytesMax && this.now() < deadline;
      });
    } catch (error) {
      // The read that needs the damaged page reports it.
      if (!(error instanceof DamageError)) throw error;
    } finally {
      view?.close();
    }
    if (process.resourceUsage().fsRead !== fsRead) this.#aheadWaits++;
    return bytes;
  }
}
