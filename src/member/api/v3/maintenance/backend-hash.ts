/**
 * etcd's Hash: CRC-32C over the whole backend, table by table in their order: its name, then key and value of each record.
 * Differences between members that hold the same (identity, applied index) do not count. Taken of one
 * view, in slices.
 */

import { encodeUtf8, RunningCrc32c } from '../../../../base/stdx/index.ts';
import { type BackendSnapshot, TABLES, TableScan } from '../../../../store/mvcc/index.ts';
import { isAppliedRecord, isIdentityRecord } from '../../../../store/state-machine/index.ts';

export class BackendHash {
  readonly #view: BackendSnapshot;
  readonly #scans = TABLES.map((table) => new TableScan(table));
  readonly #crc = new RunningCrc32c();

  constructor(view: BackendSnapshot) {
    this.#view = view;
    this.#crc.add(encodeUtf8(TABLES[0]));
  }

  /** Valid once {@link step} has returned true. */
  get hash(): number {
    return this.#crc.value;
  }

  /** Processes at most `recordsMax` records. Returns true when the hash is complete. It may be interrupted. */
  step(recordsMax: number): boolean {
    const scan = this.#scans[0]!;
    let left = recordsMax;
    const isOver = scan.resume(this.#view, (key, value) => {
      if (!isAppliedRecord(scan.table, key) && !isIdentityRecord(scan.table, key)) {
        this.#crc.add(key);
        this.#crc.add(value);
      }
      return --left > 0;
    });
    if (!isOver) return false;
    this.#scans.shift();
    const [next] = this.#scans;
    if (next !== undefined) this.#crc.add(encodeUtf8(next.table));
    return next === undefined;
  }
}
