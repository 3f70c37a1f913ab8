import { crc32c } from '../stdx/index.js';
import { HASHED_AT_ONCE_BYTES, SCANS_PER_DELETE } from './limits.js';
import { keyFieldBytes } from './records/key-value.js';
import { LogRecord } from './records/log-record.js';
import { putRevisionKey, TOMBSTONE_KEY_BYTES } from './records/revision-key.js';
import type { StoreState } from './state.js';

/** The table's name, with which every checksum begins. */
const TABLE_NAME = new Uint8Array([0x6b, 0x65, 0x79]);

/**
 * etcd's HashKV, in slices: CRC-32C over the name `key` and then, in revision order, key and value of each record up
 * to the hashed revision. Of the records up to a compaction only those count that show a live key at the hashed
 * revision, so that it does not matter how far the removal has come; but if no key lives there, etcd makes no such
 * choice, and all that the compaction leaves counts. A tombstone at exactly the compacted revision never counts: old
 * versions of etcd remove it, newer ones keep it, and their hashes have to agree.
 *
 * The revisions to be counted must stay in the log until the end.
 */
export class HashPass {
  readonly revision: number;
  /** The compaction that the hash takes into account, −1 if none. */
  readonly compactRevision: number;
  readonly #state: StoreState;
  readonly #record: LogRecord;
  readonly #key = new Uint8Array(TOMBSTONE_KEY_BYTES);
  /** Where a key must live for its records up to the compaction to count. */
  #liveAt: number;
  /** Keys up to this number do not live at the hashed revision; Infinity once it does not matter any more. */
  #searchedId = Number.POSITIVE_INFINITY;
  #seq = 0;
  /** Valid once {@link step} has returned true. */
  hash = crc32c(TABLE_NAME);

  constructor(state: StoreState, revision: number, compactRevision: number) {
    this.#state = state;
    this.#record = new LogRecord(state);
    this.revision = revision;
    this.compactRevision = compactRevision;
    this.#liveAt = revision;
    if (compactRevision < 0) return;
    if (revision < state.revision) this.#searchedId = 0;
    else if (state.keyCount === 0) this.#liveAt = compactRevision;
  }

  /** Looks for a key that lives at the hashed revision; true once it is known whether there is one. */
  #search(idsMax: number): boolean {
    const { idBound } = this.#state.index.table;
    const from = this.#searchedId;
    if (from === Number.POSITIVE_INFINITY) return true;
    const to = Math.min(from + idsMax, idBound);
    const isFound = this.#state.hasLiveAmong(from, to, this.revision);
    if (!isFound && to === idBound) this.#liveAt = this.compactRevision;
    const isOver = isFound || to === idBound;
    this.#searchedId = isOver ? Number.POSITIVE_INFINITY : to;
    return isOver;
  }

  /** Works on at most `recordsMax` records, and on fewer if they are large; true when the hash stands. */
  step(recordsMax: number): boolean {
    const { log } = this.#state;
    if (!this.#search(recordsMax * SCANS_PER_DELETE)) return false;
    let bytes = 0;
    for (let work = 0; work < recordsMax && bytes < HASHED_AT_ONCE_BYTES; work++) {
      const seq = log.seekFrom(this.#seq);
      if (seq >= log.end || log.main > this.revision) return true;
      this.#seq = seq + 1;
      if (log.main <= this.compactRevision && this.#state.seqAt(log.id, this.#liveAt) !== seq) continue;
      log.seek(seq);
      bytes += log.kvLength;
      this.#add(seq);
    }
    return false;
  }

  /** Adds the log's current entry. */
  #add(seq: number): void {
    const log = this.#state.log;
    const keyEnd = putRevisionKey(this.#key, 0, log.main, log.sub, log.isDelete);
    const record = this.#record.load(seq);
    const end = record.isDelete ? record.start + keyFieldBytes(record.keyEnd - record.keyStart) : record.end;
    this.hash = crc32c(this.#key, this.hash, 0, keyEnd);
    this.hash = crc32c(record.buf, this.hash, record.start, end);
  }
}
