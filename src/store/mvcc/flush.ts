import { allocateBytes, assert, EMPTY_BYTES, type Loading, noteActivity } from '../../base/stdx/index.ts';
import { type BackendTransaction, OUTLINED_BYTES_MAX, type Table } from './backend.ts';
import type { Compaction } from './compaction.ts';
import {
  FLUSHED_AT_ONCE_PER_SLICE_KEY,
  FLUSHED_PART_BYTES_MAX,
  FLUSHED_PER_SLICE_KEY,
  TOMBSTONE_BUFFER_BYTES,
} from './limits.ts';
import { Loads } from './loads.ts';
import { keyFieldBytes, putKeyField } from './records/key-value.ts';
import { putRevisionKey, TOMBSTONE_KEY_BYTES } from './records/revision-key.ts';
import type { StoreState } from './state.ts';

export interface CapturedFlush {
  /** Starts to load the stored records that {@link write} reads. Ask again after each load. */
  load(): Loading;
  /** Resolves when it is committed. `onPart` is called for each part of a long one. */
  write(onPart?: () => void): Promise<void>;
}

/** What a flush writes besides its records. An undefined value stands for a deletion. */
type Change = readonly [
  table: Table,
  key: Uint8Array,
  value: Uint8Array | undefined,
  valueBytesMin?: number | undefined,
];

interface Capture {
  readonly from: number;
  readonly end: number;
  readonly records: number;
  readonly changes: readonly Change[];
}

/**
 * Captures everything that the backend lacks, to be written as one transaction. The metadata is taken now, because the next
 * entry changes it. Values are references into the ring, which keeps their slabs until the transaction has committed.
 */
export function captureFlush(
  state: StoreState,
  compaction: Compaction,
  extra: (tx: BackendTransaction) => void,
): CapturedFlush {
  assert(!state.isTxnOpen, 'a flush takes whole revisions');
  assert(!state.isFlushingInParts, 'a flush in parts has the backend to itself');
  assert(state.capturedSeq === Number.POSITIVE_INFINITY, 'a captured flush is written before the next');
  const changes: Change[] = [];
  const noter: BackendTransaction = {
    put: (table, key, value) => void changes.push([table, key, value]),
    delete: (table, key, valueBytesMin) => void changes.push([table, key, undefined, valueBytesMin]),
  };
  const onCommitted = compaction.flush(noter);
  extra(noter);
  const isLong =
    state.pendingRecords > state.slice.keys * FLUSHED_AT_ONCE_PER_SLICE_KEY ||
    state.pendingBytes > state.ring.bytes + FLUSHED_PART_BYTES_MAX;
  const capture = { from: state.flushedSeq, end: state.log.end, records: state.pendingRecords, changes };
  state.capturedSeq = capture.from;
  state.flushedSeq = capture.end;
  state.pendingRecords = 0;
  state.pendingBytes = 0;
  const write: CapturedFlush['write'] = async (onPart) => {
    const isInParts = isLong && state.backend.commitInParts !== undefined;
    state.capturedSeq = Number.POSITIVE_INFINITY;
    const committing = isInParts ? commitInParts(state, capture, onPart) : commitAtOnce(state, capture);
    state.isFlushingInParts = isInParts;
    await committing;
    // Only the long flush clears the flag, because an earlier short one may finish during it.
    if (isInParts) state.isFlushingInParts = false;
    // Transactions commit in call order, but their promises may settle in any order.
    if (capture.end > state.committedSeq) state.committedSeq = capture.end;
    onCommitted();
    state.releaseSlabs();
  };
  return { load: loaderOf(state, changes), write };
}

/** A commit reads the checksum of each record that it replaces, and the neighbours of a short one that it deletes. */
function loaderOf({ backend: { disk } }: StoreState, changes: readonly Change[]): () => Loading {
  let from = 0;
  return () => {
    while (disk !== undefined && from < changes.length) {
      const loads = new Loads();
      let at = from;
      for (; at < changes.length && !loads.isFull; at++) {
        const [table, key, value, bytes = 0] = changes[at]!;
        if (table === 'key' && value === undefined && disk.deletesUnread?.(key) === true) continue;
        if (bytes <= OUTLINED_BYTES_MAX) loads.add(() => disk.touch(table, key, bytes));
      }
      if (loads.loading !== undefined) return loads.loading;
      from = at;
    }
    return undefined;
  };
}

function commitAtOnce(state: StoreState, { from, end, records, changes }: Capture): Promise<void> {
  return state.backend.commit((tx) => {
    putRecords(state, tx, from, end, records, Number.POSITIVE_INFINITY);
    putChanges(tx, changes);
  });
}

/** Writes the records first, and the metadata with the last part. */
function commitInParts(state: StoreState, capture: Capture, onPart: (() => void) | undefined): Promise<void> {
  const { end, changes } = capture;
  let { from } = capture;
  return state.backend.commitInParts!((tx) => {
    onPart?.();
    from = putRecords(state, tx, from, end, state.slice.keys * FLUSHED_PER_SLICE_KEY, FLUSHED_PART_BYTES_MAX);
    if (from < end) return true;
    putChanges(tx, changes);
    return false;
  });
}

function putChanges(tx: BackendTransaction, changes: readonly Change[]): void {
  for (const [table, key, value, valueBytesMin] of changes) {
    if (value === undefined) tx.delete(table, key, valueBytesMin);
    else tx.put(table, key, value);
  }
}

/**
 * Puts log entries from `from` to `end`: at most `recordsMax`, and only until `encodedMax` bytes of tombstones were encoded.
 * Returns the sequence number to continue from.
 */
function putRecords(
  state: StoreState,
  tx: BackendTransaction,
  from: number,
  end: number,
  recordsMax: number,
  encodedMax: number,
): number {
  const { log, ring, index } = state;
  const keys = new Uint8Array(tx.putRevision === undefined ? recordsMax * TOMBSTONE_KEY_BYTES : 0);
  let at = 0;
  let tombstones = EMPTY_BYTES;
  let filled = 0;
  let encoded = 0;
  // A backend leaves about this much garbage for each record.
  noteActivity(recordsMax * 64);
  let seq = log.seekFrom(from);
  for (let records = 0; seq < end; seq = log.seekFrom(seq + 1)) {
    if (records++ === recordsMax || encoded >= encodedMax) return seq;
    const { main, sub, isDelete, slab } = log;
    const length = isDelete ? keyFieldBytes(index.table.keyLength(log.id)) : log.kvLength;
    let start = log.kvOffset;
    let buf: Uint8Array;
    if (isDelete && slab === 0) {
      if (filled + length > tombstones.length) {
        tombstones = allocateBytes(Math.max(length, TOMBSTONE_BUFFER_BYTES));
        filled = 0;
      }
      buf = tombstones;
      start = filled;
      const address = index.table.address(log.id);
      const keyStart = index.arena.offsetOf(address);
      const keyEnd = keyStart + index.table.keyLength(log.id);
      filled = putKeyField(buf, start, index.arena.segmentOf(address), keyStart, keyEnd);
      encoded += length;
    } else {
      buf = ring.bufOf(slab);
    }
    const end = start + length;
    if (tx.putRevision !== undefined) {
      tx.putRevision(main, sub, isDelete, buf, start, end);
      continue;
    }
    const keyEnd = putRevisionKey(keys, at, main, sub, isDelete);
    tx.put('key', keys.subarray(at, keyEnd), buf.subarray(start, end));
    at = keyEnd;
  }
  return end;
}
