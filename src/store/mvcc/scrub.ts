/**
 * Reads every record of the backend once, in slices, so that a backend with checksums finds damage in cold data. The
 * records of the `key` table are looked up as a read would do it, which also tests the path to each of them.
 */

import { type BackendSnapshot, TABLES } from './backend.ts';
import { committedRecord } from './corrupt-store.ts';
import { putRevisionKey, REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import type { StoreState } from './state.ts';
import { TableScan } from './table-scan.ts';

/** What a record costs besides its bytes, expressed in bytes. */
const RECORD_COST_BYTES = 512;

export class Scrub {
  readonly #currentState: () => StoreState;
  readonly #state: StoreState;
  /** Later records were written too recently to be cold. */
  readonly #end: number;
  readonly #tombstoneKey = new Uint8Array(TOMBSTONE_KEY_BYTES);
  readonly #putKey = this.#tombstoneKey.subarray(0, REVISION_KEY_BYTES);
  #seq = 0;
  readonly #tables = TABLES.filter((table) => table !== 'key').map((table) => new TableScan(table));
  /** The other tables are small, and are complete only as of one moment, so one view is kept for all of them. */
  #view: BackendSnapshot | undefined;

  constructor(currentState: () => StoreState) {
    this.#currentState = currentState;
    this.#state = currentState();
    this.#end = this.#state.committedSeq;
  }

  /** True while it keeps pages from being reused. */
  get hasView(): boolean {
    return this.#view !== undefined;
  }

  /** Reads about `bytesMax` bytes. Returns true when the pass is over. Throws DamageError. It may be interrupted. */
  step(bytesMax: number): boolean {
    // A snapshot that has replaced the content was verified when it arrived.
    if (this.#currentState() !== this.#state) return true;
    const table = this.#tables[0];
    if (table === undefined) return this.#readRevisions(bytesMax);
    this.#readTable(table, bytesMax);
    return false;
  }

  close(): void {
    this.#view?.close();
    this.#view = undefined;
  }

  #readTable(table: TableScan, bytesMax: number): void {
    this.#view ??= this.#state.backend.snapshot();
    let left = bytesMax;
    const isOver = table.resume(this.#view, (_, value) => {
      left -= value.length + RECORD_COST_BYTES;
      return left > 0;
    });
    if (isOver) this.#tables.shift();
    if (this.#tables.length === 0) this.close();
  }

  #readRevisions(bytesMax: number): boolean {
    const { log, backend } = this.#state;
    const view = backend.snapshot();
    try {
      for (let left = bytesMax; left > 0;) {
        const seq = log.seekFrom(this.#seq);
        if (seq >= this.#end) return true;
        putRevisionKey(this.#tombstoneKey, 0, log.main, log.sub, log.isDelete);
        left -= committedRecord(view, log.isDelete ? this.#tombstoneKey : this.#putKey).length;
        left -= RECORD_COST_BYTES;
        this.#seq = seq + 1;
      }
      return false;
    } finally {
      view.close();
    }
  }
}
