/**
 * The KeyValues of one revision, each known by a reference: the key's id as long as its newest record is the one, which the
 * key table answers for; otherwise the record's number in the log, as {@link logReference}. References hold until the
 * store changes.
 */
import { assert, type ByteWriter, copyBytes, EMPTY_BYTES, type PieceWriter } from '../../stdx/index.js';
import { LENT_BYTES_MIN, REPEATED_RING_SHARE } from '../limits.js';
import {
  appendKeyOnly,
  FRAME_TAG,
  frameBytes,
  framedBytesMax,
  KeyValueFields,
  putFrame,
  type Span,
} from '../records/key-value.js';
import type { StoreState } from '../state.js';
import { type RangeQuery, SORT_BY_VALUE } from './range-query.js';
import { RepeatedReads } from './repeated-reads.js';

/** Stands for "newest" where a read revision is asked for: every revision is below it. */
export const NEWEST = Number.POSITIVE_INFINITY;
/** The key does not live. */
export const NO_RECORD = -1;

function logReference(seq: number): number {
  return -2 - seq;
}

export class RangeRecords {
  readonly #state: StoreState;
  readonly #span: Span = { start: 0, end: 0 };
  readonly #reads = new RepeatedReads();
  /** Filled by {@link loadNumbers}, and where the value is by {@link loadValue}. */
  readonly fields = new KeyValueFields();
  /** The revision read at. */
  revision = NEWEST;
  /** Framed records that follow one another in the ring, and are not appended yet. */
  #runBuf = EMPTY_BYTES;
  #runStart = 0;
  #runEnd = 0;

  constructor(state: StoreState) {
    this.#state = state;
  }

  /** The reference of the record that a key shows at the revision, {@link NO_RECORD} if it does not live there. */
  visible(id: number): number {
    const { table } = this.#state.index;
    if (this.revision === NEWEST || table.modRevision(id) <= this.revision) {
      return table.version(id) > 0 ? id : NO_RECORD;
    }
    const seq = this.#state.seqAt(id, this.revision);
    return seq < 0 ? NO_RECORD : logReference(seq);
  }

  /** The number of a record in the log, which stays what it is when the store changes. */
  seqOf(ref: number): number {
    return ref < 0 ? logReference(ref) : this.#state.index.table.seq(ref);
  }

  /** The reverse of {@link seqOf}, at any time before a compaction overtakes the revision. */
  refOf(seq: number): number {
    const { log, index } = this.#state;
    const found = log.seek(seq);
    assert(found, 'what is visible at a readable revision is in the log');
    return index.table.seq(log.id) === seq ? log.id : logReference(seq);
  }

  /** Fills revisions, version and lease of {@link fields}: from the key table, or from the record. */
  loadNumbers(ref: number): void {
    if (ref < 0) {
      this.loadValue(ref);
      return;
    }
    const { fields } = this;
    const { table } = this.#state.index;
    fields.createRevision = table.createRevision(ref);
    fields.modRevision = table.modRevision(ref);
    fields.version = table.version(ref);
    fields.leaseLow = table.leaseLow(ref);
    fields.leaseHigh = table.leaseHigh(ref);
  }

  /** Fills {@link fields}; returns the bytes that the value lies in until the next record is looked at. */
  loadValue(ref: number): Uint8Array {
    const source = this.#fetch(ref);
    source.reader.reset(source.buf, source.start, source.end);
    this.fields.read(source.reader);
    return source.buf;
  }

  /** Appends the KeyValue to `out`, which is that of `pieces` if there are any: then long ones are not copied. */
  append(ref: number, query: RangeQuery, out: ByteWriter, pieces?: PieceWriter): void {
    this.appendToRun(ref, query, out, pieces);
    this.endRun(out, pieces);
  }

  /**
   * {@link append}, at the latest by {@link endRun}, which is due before the store changes: keys that were written, or kept, in their order
   * are neighbours in the ring, and go together.
   */
  appendToRun(ref: number, query: RangeQuery, out: ByteWriter, pieces?: PieceWriter): void {
    if (query.keysOnly) {
      pieces?.makeRoom(framedBytesMax(this.#keyLength(ref), 0));
      this.#appendWithoutValue(ref, query, out);
      return;
    }
    const source = this.#fetch(ref);
    const length = source.end - source.start;
    const start = source.start - frameBytes(length);
    if (source.buf === this.#runBuf && start === this.#runEnd) {
      this.#runEnd = source.end;
      return;
    }
    this.endRun(out, pieces);
    if (source.isFramed) {
      this.#runBuf = source.buf;
      this.#runStart = start;
      this.#runEnd = source.end;
      return;
    }
    pieces?.makeRoom(framedBytesMax(0, length));
    out.byte(FRAME_TAG);
    out.varint(length);
    out.raw(source.buf, source.start, source.end);
  }

  get runBytes(): number {
    return this.#runEnd - this.#runStart;
  }

  endRun(out: ByteWriter, pieces?: PieceWriter): void {
    const { runBytes } = this;
    if (runBytes === 0) return;
    if (pieces !== undefined && runBytes >= LENT_BYTES_MIN) {
      this.#state.ring.lend(this.#runBuf);
      pieces.refer(this.#runBuf, this.#runStart, this.#runEnd);
    } else {
      pieces?.makeRoom(runBytes);
      out.raw(this.#runBuf, this.#runStart, this.#runEnd);
    }
    this.#runBuf = EMPTY_BYTES;
    this.#runStart = this.#runEnd;
  }

  /**
   * Takes a KeyValue that lies in the backend into the ring, if it is the newest of its key: what is asked for singly is
   * asked for again.
   */
  keep(ref: number): void {
    assert(this.runBytes === 0, 'the slab of a run is not given away');
    const { ring, index, log, committedSeq } = this.#state;
    if (ref < 0 || ring.has(index.table.slab(ref))) return;
    ring.release(committedSeq);
    if (!ring.hasRoom) return;
    const { buf, start: from, end } = this.#fetch(ref);
    const length = end - from;
    ring.reserve(framedBytesMax(0, length), log.end);
    const start = ring.len + frameBytes(length);
    copyBytes(ring.buf, start, buf, from, end);
    putFrame(ring.buf, start, length);
    ring.len = start + length;
    index.table.setPlace(ref, ring.slab, start);
  }

  /** True if a range should {@link keep} it. */
  isReadAgain(ref: number): boolean {
    const { ring, index } = this.#state;
    if (ref < 0 || ring.has(index.table.slab(ref))) return false;
    return this.#reads.note(ref, index.table.kvLength(ref), ring.bytesMax * REPEATED_RING_SHARE);
  }

  #fetch(ref: number): StoreState['source'] {
    const { source, log, index } = this.#state;
    if (ref < 0) {
      log.seek(logReference(ref));
      source.fetch(log.slab, log.kvOffset, log.kvLength, log.main, log.sub);
      return source;
    }
    const { table } = index;
    source.fetch(
      table.slab(ref),
      table.kvOffset(ref),
      table.kvLength(ref),
      table.modRevision(ref),
      table.sub(ref),
    );
    return source;
  }

  #idOf(ref: number): number {
    if (ref >= 0) return ref;
    this.#state.log.seek(logReference(ref));
    return this.#state.log.id;
  }

  #keyLength(ref: number): number {
    return this.#state.index.table.keyLength(this.#idOf(ref));
  }

  #appendWithoutValue(ref: number, query: RangeQuery, out: ByteWriter): void {
    const { index } = this.#state;
    this.loadNumbers(ref);
    const id = this.#idOf(ref);
    const address = index.table.address(id);
    const keyStart = index.arena.offsetOf(address);
    const { fields } = this;
    const hasLease = query.sortTarget === SORT_BY_VALUE;
    appendKeyOnly(
      out,
      index.arena.segmentOf(address),
      keyStart,
      keyStart + index.table.keyLength(id),
      fields.createRevision,
      fields.modRevision,
      fields.version,
      hasLease ? fields.leaseLow : 0,
      hasLease ? fields.leaseHigh : 0,
      this.#span,
    );
  }
}
