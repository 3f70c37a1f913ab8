/**
 * etcd's Hash: CRC-32C over the whole backend, table by table in their order: its name, then key and value of each record.
 * Differences between members that hold the same (identity, applied index) do not count. Taken of one
 * view, in slices.
 */

import { crc32c, EMPTY_BYTES, encodeUtf8, successorOf } from '../../../../base/stdx/index.js';
import { type BackendSnapshot, TABLES } from '../../../../store/mvcc/index.js';
import { isAppliedRecord, isIdentityRecord } from '../../../../store/state-machine/index.js';

export class BackendHash {
  readonly #view: BackendSnapshot;
  #tableIndex = 0;
  #from = EMPTY_BYTES;
  /** Valid once {@link step} has returned true. */
  hash = 0;

  constructor(view: BackendSnapshot) {
    this.#view = view;
    this.hash = crc32c(encodeUtf8(TABLES[0]));
  }

  /** Processes at most `recordsMax` records. Returns true when the hash is complete. */
  step(recordsMax: number): boolean {
    const table = TABLES[this.#tableIndex]!;
    let left = recordsMax;
    let last: Uint8Array | undefined;
    this.#view.scan(table, this.#from, undefined, (key, value) => {
      if (!isAppliedRecord(table, key) && !isIdentityRecord(table, key)) {
        this.hash = crc32c(value, crc32c(key, this.hash));
      }
      left--;
      if (left === 0) last = key.slice();
      return left > 0;
    });
    if (last !== undefined) {
      this.#from = successorOf(last);
      return false;
    }
    const next = TABLES[++this.#tableIndex];
    if (next === undefined) return true;
    this.#from = EMPTY_BYTES;
    this.hash = crc32c(encodeUtf8(next), this.hash);
    return false;
  }
}
