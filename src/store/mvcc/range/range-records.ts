/**
 * Reads the KeyValues of one revision by reference. A reference is the key's id if the key's newest record is the
 * visible one, so that the key table has its fields. Otherwise it is the record's sequence number, encoded by
 * {@link logReference}. References are valid until the store changes.
 */

import {
  assert,
  type ByteWriter,
  copyBytes,
  EMPTY_BYTES,
  type PieceWriter,
} from '../../../base/stdx/index.ts';
import { LENT_BYTES_MIN, REPEATED_RING_SHARE } from '../limits.ts';
import type { Loads } from '../loads.ts';
import {
  appendKeyOnly,
  FRAME_TAG,
  frameBytes,
  framedBytesMax,
  KeyValueFields,
  putFrame,
  type Span,
} from '../records/key-value.ts';
import type { StoreState } from '../state.ts';
import type { RangeQuery } from './range-query.ts';
import { RepeatedReads } from './repeated-reads.ts';

/** The read revision that selects the newest state. Every revision is below it. */
export const NEWEST = Number.POSITIVE_INFINITY;
/** The reference of a key that is not live. */
export const NO_RECORD = -1;

function logReference(seq: number): number {
  return -2 - seq;
}

export class RangeRecords {
  readonly #state: StoreState;
  readonly #span: Span = { start: 0, end: 0 };
  readonly #reads = new RepeatedReads();
  /** Filled by {@link loadNumbers}. {@link loadValue} adds the location of the value. */
  readonly fields = new KeyValueFields();
  /** The revision read at. */
  revision = NEWEST;
  /** A run of framed records that are adjacent in the ring and not appended yet. */
  #runBuf = EMPTY_BYTES;
  #runStart = 0;
  #runEnd = 0;

  constructor(state: StoreState) {
    this.#state = state;
  }

  /** Returns the reference of a key's record at the revision, or {@link NO_RECORD} if the key is not live there. */
  visible(id: number): number {
    const { table } = this.#state.index;
    if (this.revision === NEWEST || table.modRevision(id) <= this.revision) {
      return table.version(id) > 0 ? id : NO_RECORD;
    }
    const seq = this.#state.seqAt(id, this.revision);
    return seq < 0 ? NO_RECORD : logReference(seq);
  }

  /** Returns a record's sequence number, which stays valid when the store changes. */
  seqOf(ref: number): number {
    return ref < 0 ? logReference(ref) : this.#state.index.table.seq(ref);
  }

  /** The inverse of {@link seqOf}. It works until the revision is compacted. */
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

  /** Fills {@link fields} and returns the buffer with the value, which is valid until the next record is loaded. */
  loadValue(ref: number): Uint8Array {
    const source = this.#fetch(ref);
    source.reader.reset(source.buf, source.start, source.end);
    this.fields.read(source.reader);
    return source.buf;
  }

  /** Appends the KeyValue to `out`. With `pieces`, `out` must be its buffer, and long records are not copied. */
  append(ref: number, query: RangeQuery, out: ByteWriter, pieces?: PieceWriter): void {
    this.appendToRun(ref, query, out, pieces);
    this.endRun(out, pieces);
  }

  /**
   * Like {@link append}, but may defer the work until {@link endRun}, which must be called before the store changes.
   * Keys that were written or cached in key order are adjacent in the ring and are appended together.
   */
  appendToRun(ref: number, query: RangeQuery, out: ByteWriter, pieces?: PieceWriter): void {
    if (query.keysOnly) {
      pieces?.makeRoom(framedBytesMax(this.#keyLength(ref), 0));
      this.#appendWithoutValue(ref, out);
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
    if (pieces !== undefined && runBytes >= LENT_BYTES_MIN && this.#state.ring.lend(this.#runBuf, runBytes)) {
      pieces.refer(this.#runBuf, this.#runStart, this.#runEnd);
    } else {
      pieces?.makeRoom(runBytes);
      out.raw(this.#runBuf, this.#runStart, this.#runEnd);
    }
    this.#runBuf = EMPTY_BYTES;
    this.#runStart = this.#runEnd;
  }

  /**
   * Caches a key's newest KeyValue from the backend in the ring, because a key that is read singly tends to be read
   * again.
   */
  keep(ref: number): void {
    assert(this.runBytes === 0, 'the slab of an open run is not released');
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

  /** True if a range should {@link keep} the record. */
  isWorthKeeping(ref: number): boolean {
    const { ring, index } = this.#state;
    if (ref < 0 || ring.has(index.table.slab(ref))) return false;
    return (
      ring.isGrowing || this.#reads.note(ref, index.table.kvLength(ref), ring.bytesMax * REPEATED_RING_SHARE)
    );
  }

  /** Adds the record to `loads` if appending it reads it. */
  load(ref: number, query: RangeQuery, loads: Loads): void {
    if (ref < 0) this.#state.load(logReference(ref), loads);
    else if (query.keysOnly) loads.pass();
    else this.#state.loadNewest(ref, loads);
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
    if (!source.isFramed) source.ring.noteMiss(table.slab(ref), source.end);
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

  #appendWithoutValue(ref: number, out: ByteWriter): void {
    const { index } = this.#state;
    this.loadNumbers(ref);
    const id = this.#idOf(ref);
    const address = index.table.address(id);
    const keyStart = index.arena.offsetOf(address);
    const { fields } = this;
    appendKeyOnly(
      out,
      index.arena.segmentOf(address),
      keyStart,
      keyStart + index.table.keyLength(id),
      fields.createRevision,
      fields.modRevision,
      fields.version,
      fields.leaseLow,
      fields.leaseHigh,
      this.#span,
    );
  }
}
