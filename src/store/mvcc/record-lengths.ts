/**
 * Provides the keys and lengths of a view's leading `key` records from the in-memory log. That is all a file layout
 * needs, and reading them from the view would take a quarter of a snapshot's time, plus disk reads for a large store.
 * The log and the view agree on everything that was committed when the view was created, until a compaction removes
 * something. The caller reads the remaining records from the view.
 */
import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import type { BackendReader, BackendSnapshot, KnownRecords } from './backend.ts';
import type { Compaction } from './compaction.ts';
import { committedRecord } from './corrupt-store.ts';
import { LENGTHS_AT_ONCE, LENGTHS_PER_READ } from './limits.ts';
import { putRevisionKey, REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import type { StoreState } from './state.ts';

/** A view of the store's backend, with what the store knows of its records. */
export function knownView(state: StoreState, compaction: Compaction): BackendSnapshot {
  const view = state.backend.snapshot();
  return {
    get: (table, key) => view.get(table, key),
    scan: (...args) => view.scan(...args),
    outline: view.outline,
    known: new RecordLengths(state, compaction.finished, view),
    close: () => view.close(),
  };
}

class RecordLengths implements KnownRecords {
  readonly #state: StoreState;
  /** The last compaction whose deletions are all in the view. */
  readonly #compacted: number;
  readonly #view: BackendReader;
  readonly #end: number;
  readonly #tombstoneKey = new Uint8Array(TOMBSTONE_KEY_BYTES);
  readonly #putKey = this.#tombstoneKey.subarray(0, REVISION_KEY_BYTES);
  #next = 0;
  /** The revision of the last record shown. */
  #last = 0;
  #lastSub = 0;

  constructor(state: StoreState, compacted: number, view: BackendReader) {
    this.#state = state;
    this.#compacted = compacted;
    this.#view = view;
    this.#end = state.committedSeq;
  }

  showMore(visit: (key: Uint8Array, valueBytes: number) => void): boolean {
    const { log, compactedRevision } = this.#state;
    if (compactedRevision !== this.#compacted) return false;
    for (let work = 0; work < LENGTHS_AT_ONCE; work++) {
      const seq = log.seekFrom(this.#next);
      if (seq >= this.#end) return work > 0;
      const { isDelete } = log;
      putRevisionKey(this.#tombstoneKey, 0, log.main, log.sub, isDelete);
      const key = isDelete ? this.#tombstoneKey : this.#putKey;
      if (isDelete) work += LENGTHS_PER_READ;
      // The log has the length of a tombstone's event rather than its record, and imported tombstones may have any
      // encoding.
      visit(key, isDelete ? committedRecord(this.#view, key).length : log.kvLength);
      this.#next = seq + 1;
      this.#last = log.main;
      this.#lastSub = log.sub;
    }
    return true;
  }

  get rest(): Uint8Array {
    const key = new Uint8Array(REVISION_KEY_BYTES);
    putRevisionKey(key, 0, this.#last, this.#lastSub + 1, false);
    return this.#next === 0 ? EMPTY_BYTES : key;
  }
}
