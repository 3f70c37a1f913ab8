import { allocateBytes, assert, EMPTY_BYTES, noteActivity } from '../../base/stdx/index.js';
import type { BackendTransaction, Table } from './backend.js';
import type { Compaction } from './compaction.js';
import {
  FLUSHED_AT_ONCE_PER_SLICE_KEY,
  FLUSHED_PART_BYTES_MAX,
  FLUSHED_PER_SLICE_KEY,
  TOMBSTONE_BUFFER_BYTES,
} from './limits.js';
import { keyFieldBytes, putKeyField } from './records/key-value.js';
import { putRevisionKey, TOMBSTONE_KEY_BYTES } from './records/revision-key.js';
import type { StoreState } from './state.js';

/**
 * Writes everything that the backend lacks in one transaction. Values are references into the ring, which keeps their
 * slabs until the transaction has committed.
 */
export async function flushPending(
  state: StoreState,
  compaction: Compaction,
  extra: (tx: BackendTransaction) => void,
): Promise<void> {
  assert(!state.isTxnOpen, 'a flush takes whole revisions');
  assert(!state.isFlushingInParts, 'a flush in parts has the backend to itself');
  const end = state.log.end;
  const isLong =
    (state.pendingRecords > state.slice.keys * FLUSHED_AT_ONCE_PER_SLICE_KEY ||
      state.pendingBytes > state.ring.bytes + FLUSHED_PART_BYTES_MAX) &&
    state.backend.commitInParts !== undefined;
  const { committing, onCommitted } = isLong
    ? commitInParts(state, compaction, extra)
    : commitAtOnce(state, compaction, extra);
  state.isFlushingInParts = isLong;
  state.flushedSeq = end;
  state.pendingRecords = 0;
  state.pendingBytes = 0;
  await committing;
  // Only the long flush clears the flag, because an earlier short one may finish during it.
  if (isLong) state.isFlushingInParts = false;
  // Transactions commit in call order, but their promises may settle in any order.
  if (end > state.committedSeq) state.committedSeq = end;
  onCommitted();
  state.releaseSlabs();
}

interface Commit {
  readonly committing: Promise<void>;
  readonly onCommitted: () => void;
}

function commitAtOnce(
  state: StoreState,
  compaction: Compaction,
  extra: (tx: BackendTransaction) => void,
): Commit {
  let onCommitted: () => void = () => {};
  const committing = state.backend.commit((tx) => {
    putRecords(state, tx, state.flushedSeq, state.log.end, state.pendingRecords, Number.POSITIVE_INFINITY);
    onCommitted = compaction.flush(tx);
    extra(tx);
  });
  return { committing, onCommitted };
}

/**
 * Writes the records first. The metadata is captured now, because the next entry changes it, and is written with the
 * last part.
 */
function commitInParts(
  state: StoreState,
  compaction: Compaction,
  extra: (tx: BackendTransaction) => void,
): Commit {
  const rest: [Table, Uint8Array, Uint8Array | undefined][] = [];
  const noter: BackendTransaction = {
    put: (table, key, value) => void rest.push([table, key, value]),
    delete: (table, key) => void rest.push([table, key, undefined]),
  };
  const onCommitted = compaction.flush(noter);
  extra(noter);
  const end = state.log.end;
  let from = state.flushedSeq;
  const committing = state.backend.commitInParts!((tx) => {
    from = putRecords(state, tx, from, end, state.slice.keys * FLUSHED_PER_SLICE_KEY, FLUSHED_PART_BYTES_MAX);
    if (from < end) return true;
    for (const [table, key, value] of rest) {
      if (value === undefined) tx.delete(table, key);
      else tx.put(table, key, value);
    }
    return false;
  });
  return { committing, onCommitted };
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
