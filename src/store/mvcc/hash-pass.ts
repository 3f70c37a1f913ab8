import { RunningCrc32c } from '../../base/stdx/index.ts';
import { OUTLINED_BYTES_MAX } from './backend.ts';
import {
  HASHED_AT_ONCE_BYTES,
  HASHED_BYTES_PER_DELETE,
  HASHED_PER_DELETE,
  SCAN_SKIPPED_BYTES_MAX,
  SCANS_PER_DELETE,
} from './limits.ts';
import { keyFieldBytes } from './records/key-value.ts';
import { LogRecord } from './records/log-record.ts';
import {
  mainOfRevisionKey,
  putRevisionKey,
  REVISION_KEY_BYTES,
  subOfRevisionKey,
  TOMBSTONE_KEY_BYTES,
} from './records/revision-key.ts';
import type { StoreState } from './state.ts';

/** The table's name, which is the first input to every hash. */
const TABLE_NAME = new Uint8Array([0x6b, 0x65, 0x79]);

/**
 * Computes etcd's HashKV in slices: CRC-32C over the name `key` and then, in revision order, the key and value of each
 * record up to the hashed revision. Records up to the compacted revision count only if they hold a key that is live at
 * the hashed revision, so the result does not depend on the progress of their removal. If no key is live there, etcd
 * does not filter, and every record that the compaction keeps counts. A tombstone exactly at the compacted revision
 * never counts, because old etcd versions remove it, newer ones keep it, and their hashes must agree.
 *
 * The hashed revisions must stay in the log until the pass ends.
 */
export class HashPass {
  readonly revision: number;
  /** The compaction that the hash accounts for, or −1 if there is none. */
  readonly compactRevision: number;
  readonly #state: StoreState;
  readonly #record: LogRecord;
  readonly #key = new Uint8Array(TOMBSTONE_KEY_BYTES);
  /** The revision at which a key must be live for its records up to the compaction to count. */
  #liveAt: number;
  /** Keys up to this id are not live at the hashed revision. Infinity once the search is over. */
  #searchedId = Number.POSITIVE_INFINITY;
  #seq = 0;
  #isOver = false;
  /** What the current step may still process. */
  #recordsLeft = 0;
  #bytesLeft = 0;
  /** The size of the records that were passed over since the scan's last one. */
  #skippedBytes = 0;
  readonly #crc = new RunningCrc32c();
  /** The work so far, in deletions. */
  work = 0;

  constructor(state: StoreState, revision: number, compactRevision: number) {
    this.#state = state;
    this.#crc.add(TABLE_NAME);
    this.#record = new LogRecord(state, false);
    this.revision = revision;
    this.compactRevision = compactRevision;
    this.#liveAt = revision;
    if (compactRevision < 0) return;
    if (revision < state.revision) this.#searchedId = 0;
    else if (state.keyCount === 0) this.#liveAt = compactRevision;
  }

  /** Valid once {@link step} has returned true. */
  get hash(): number {
    return this.#crc.value;
  }

  /** The share of the log that lies behind the pass. */
  get share(): number {
    return this.#seq / Math.max(1, this.#state.log.end);
  }

  /** Searches for a key that is live at the hashed revision. Returns true once the search is over. */
  #search(idsMax: number): boolean {
    const { idBound } = this.#state.index.table;
    const from = this.#searchedId;
    if (from === Number.POSITIVE_INFINITY) return true;
    const to = Math.min(from + idsMax, idBound);
    this.work += (to - from) / SCANS_PER_DELETE;
    const isFound = this.#state.hasLiveAmong(from, to, this.revision);
    if (!isFound && to === idBound) this.#liveAt = this.compactRevision;
    const isOver = isFound || to === idBound;
    this.#searchedId = isOver ? Number.POSITIVE_INFINITY : to;
    return isOver;
  }

  /** Processes at most `recordsMax` records, or fewer if they are large. Returns true when the hash is complete. */
  step(recordsMax: number): boolean {
    if (!this.#search(recordsMax * SCANS_PER_DELETE)) return false;
    this.#recordsLeft = recordsMax;
    this.#bytesLeft = HASHED_AT_ONCE_BYTES;
    while (this.#seekWanted()) {
      const seq = this.#seq;
      if (this.#isStored() && this.#state.log.kvLength < OUTLINED_BYTES_MAX) this.#addByScan();
      // A lookup also reports a record that the scan has not found.
      if (this.#seq === seq) this.#add();
    }
    return this.#isOver;
  }

  /** Makes the next record that counts the log's current entry. Returns false at the end of the step or of the pass. */
  #seekWanted(): boolean {
    const { log } = this.#state;
    for (; this.#recordsLeft > 0 && this.#bytesLeft > 0; this.#advance(0)) {
      const seq = log.seekFrom(this.#seq);
      this.#isOver = seq >= log.end || log.main > this.revision;
      if (this.#isOver) return false;
      this.#seq = seq;
      if (log.main > this.compactRevision) return true;
      const { kvLength } = log;
      if (this.#state.seqAt(log.id, this.#liveAt) === seq) return log.seek(seq);
      this.#skippedBytes += kvLength;
    }
    return false;
  }

  /** Called only after a record is hashed, because its read may be interrupted. */
  #advance(bytes: number): void {
    this.#seq++;
    this.#recordsLeft--;
    this.#bytesLeft -= bytes;
    this.work += 1 / HASHED_PER_DELETE + bytes / HASHED_BYTES_PER_DELETE;
  }

  /** Adds records from the log's current entry on by a scan, which costs less than looking each one up. */
  #addByScan(): void {
    const { log, backend } = this.#state;
    const from = new Uint8Array(REVISION_KEY_BYTES);
    putRevisionKey(from, 0, log.main, log.sub, false);
    backend.scan('key', from, undefined, (key, value) => {
      const order = mainOfRevisionKey(key) - log.main || subOfRevisionKey(key) - log.sub;
      if (order < 0) return (this.#bytesLeft -= key.length + value.length) > 0;
      if (order > 0 || key.length !== REVISION_KEY_BYTES || value.length !== log.kvLength) return false;
      this.#skippedBytes = 0;
      this.#crc.add(key);
      this.#crc.add(value);
      this.#advance(value.length);
      while (this.#seekWanted()) {
        if (this.#isStored()) return this.#skippedBytes < SCAN_SKIPPED_BYTES_MAX;
        this.#add();
      }
      return false;
    });
  }

  /** True if only the backend has the bytes of the log's current entry. */
  #isStored(): boolean {
    const { log, ring } = this.#state;
    return !log.isDelete && !ring.has(log.slab);
  }

  /** Adds the log's current entry. */
  #add(): void {
    const log = this.#state.log;
    const { kvLength } = log;
    const keyEnd = putRevisionKey(this.#key, 0, log.main, log.sub, log.isDelete);
    const record = this.#record.load(this.#seq);
    const end = record.isDelete ? record.start + keyFieldBytes(record.keyEnd - record.keyStart) : record.end;
    this.#crc.add(this.#key, 0, keyEnd);
    this.#crc.add(record.buf, record.start, end);
    this.#advance(kvLength);
  }
}
