import type { BackendDisk, Table } from '../../../src/mvcc/index.js';
import { toHex } from '../../../src/stdx/index.js';
import { MemoryBackend } from '../../../src/storage/backend/memory-backend.js';

const AHEAD_BYTES = 512 * 1024;

/** A backend in which the first read of each revision waits for a disk, for a millisecond of its own clock. */
export class SlowBackend extends MemoryBackend {
  readonly loaded = new Set<string>();
  blockedReads = 0;
  prefetches = 0;
  readsAhead = 0;
  /** Reads take as long, but do not use the disk. */
  isOnlySlow = false;
  #now = 0;

  readonly disk: BackendDisk = {
    now: () => this.#now,
    waitCount: () => this.loaded.size,
    prefetch: async (records) => {
      this.prefetches++;
      for (let turn = 0; turn < 3; turn++) await new Promise((resolve) => setImmediate(resolve));
      for (const { key } of records) this.loaded.add(toHex(key));
    },
    readAhead: (from, bytesMax = AHEAD_BYTES) => {
      this.readsAhead++;
      let bytes = 0;
      this.scan('key', from, undefined, (key, value) => {
        this.loaded.add(toHex(key));
        bytes += key.length + value.length;
        return bytes < bytesMax;
      });
      return bytes;
    },
  };

  override get(table: Table, key: Uint8Array): Uint8Array | undefined {
    if (table === 'key' && !this.loaded.has(toHex(key))) {
      this.#now++;
      this.blockedReads++;
      if (!this.isOnlySlow) this.loaded.add(toHex(key));
    }
    return super.get(table, key);
  }
}
