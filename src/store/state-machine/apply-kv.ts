/**
 * Executes one put, deletion or range on the store, either stand-alone or within a transaction. The caller opens and
 * closes the store's write transaction and writes the header.
 */

import { assert, ByteWriter, PieceWriter } from '../../base/stdx/index.ts';
import type { RangeRequest } from '../../rpc/wire/index.ts';
import { Reason, type Refusal } from '../../rpc/wire/index.ts';
import {
  type KeyValueCursor,
  RangePage,
  type RangeQuery,
  type SortOrder,
  type SortTarget,
  type Store,
} from '../mvcc/index.ts';
import { sortTargetOf } from './check-request.ts';
import type { ResponseBuilder } from './response-builder.ts';
import type { Slices } from './slices.ts';

/** A put, given as offsets into buffers that are not retained. */
export interface PutFields {
  readonly keyBuf: Uint8Array;
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly valueBuf: Uint8Array;
  readonly valueStart: number;
  readonly valueEnd: number;
  readonly lease: bigint;
  readonly prevKv: boolean;
  readonly ignoreValue: boolean;
  readonly ignoreLease: boolean;
}

/** Reports whether a lease exists. */
export interface LeaseTable {
  has(lease: bigint): boolean;
}

/** Holds a value that is put back into the store from which it was read. */
const kept = new ByteWriter(4096);

/** A range is read page by page. The first page is copied into the response buffer. */
const firstPage = new RangePage(60 * 1024, 1000);
const nextPage = new RangePage(512 * 1024, 1024);
/** Copying this many bytes takes about as long as visiting a key. */
export const BYTES_PER_VISIT = 512;
/** An upper bound on the size of a field's tag and length. */
const FIELD_HEAD_BYTES = 16;

/** True if a put keeps the key's value or lease, in which case the key must exist. */
export function needsKey(put: Pick<PutFields, 'ignoreValue' | 'ignoreLease'>): boolean {
  return put.ignoreValue || put.ignoreLease;
}

/** Checks a stand-alone put: first that its lease exists, and then that the key exists if an ignore flag needs it. */
export function checkPutNow(store: Store, leases: LeaseTable, put: PutFields): Refusal | undefined {
  if (put.lease !== 0n && !leases.has(put.lease)) return Reason.LEASE_NOT_FOUND;
  if (needsKey(put) && store.find(put.keyBuf, put.keyStart, put.keyEnd) === undefined) {
    return Reason.KEY_NOT_FOUND;
  }
  return undefined;
}

/**
 * Puts within the open write transaction. With `prevKv` it appends the previous KeyValue to `prev` as field 2 of the
 * response. The put must have been checked, so a key that it needs exists.
 */
export function executePut(store: Store, put: PutFields, prev: ByteWriter | undefined): void {
  let { valueBuf, valueStart, valueEnd, lease } = put;
  if (needsKey(put) || (put.prevKv && prev !== undefined)) {
    const before = store.find(put.keyBuf, put.keyStart, put.keyEnd);
    assert(
      before !== undefined || !needsKey(put),
      'a put that keeps what its key holds was checked for the key',
    );
    if (before !== undefined) {
      if (put.prevKv && prev !== undefined) {
        prev.bytesFieldAlways(2, before.buf, before.start, before.end);
      }
      if (put.ignoreLease) lease = before.lease;
      if (put.ignoreValue) {
        kept.reset();
        kept.raw(before.buf, before.valueStart, before.valueEnd);
        valueBuf = kept.buf;
        valueStart = 0;
        valueEnd = kept.len;
      }
    }
  }
  store.put(put.keyBuf, put.keyStart, put.keyEnd, valueBuf, valueStart, valueEnd, lease);
}

/** A compaction or a snapshot has invalidated a read between two slices. The read must be restarted. */
export const OVERTAKEN: Refusal = { ...Reason.COMPACTED };

/** The bytes of an interval, or of one key. */
export interface KeyInterval {
  readonly buf: Uint8Array;
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly rangeEndBuf: Uint8Array;
  readonly rangeEndStart: number;
  readonly rangeEndEnd: number;
}

/**
 * Deletes within the open write transaction, in slices, and returns the number of deleted keys. With `prev` it writes
 * the previous KeyValues there as field 3 of the response.
 */
export function* executeDeleteRange(
  store: Store,
  { buf, keyStart, keyEnd, rangeEndBuf, rangeEndStart, rangeEndEnd }: KeyInterval,
  prev: ResponseBuilder | undefined,
): Slices<number> {
  const first =
    prev === undefined
      ? undefined
      : (kv: KeyValueCursor): void => {
          if (prev.fits()) prev.out.bytesFieldAlways(3, kv.buf, kv.start, kv.end);
        };
  let deleted = store.deleteRange(buf, keyStart, keyEnd, rangeEndBuf, rangeEndStart, rangeEndEnd, first);
  if (!store.isDeleting) return deleted;
  const pieces = new PieceWriter();
  const rest = (kv: KeyValueCursor): void => {
    if (!prev!.fits(pieces)) return;
    pieces.makeRoom(kv.end - kv.start + FIELD_HEAD_BYTES);
    pieces.out.bytesFieldAlways(3, kv.buf, kv.start, kv.end);
  };
  while (store.isDeleting) {
    yield;
    deleted += store.deleteMore(prev && rest);
  }
  prev?.insert(pieces.finish());
  return deleted;
}

/**
 * Runs `range` in slices and appends fields 2 to 4 of a RangeResponse. On an error nothing is appended. The error is
 * {@link OVERTAKEN} if the revision became unavailable between slices.
 */
export function* executeQuery(
  store: Store,
  range: RangeQuery,
  response: ResponseBuilder,
): Slices<Refusal | undefined> {
  const { out } = response;
  const lengthBefore = out.len;
  firstPage.visits = 0;
  const run = store.beginRange(range, firstPage, out);
  store.slice.spend(firstPage.visits + (out.len - lengthBefore) / BYTES_PER_VISIT);
  if (run === undefined) return endRange(range, out);
  const pieces = new PieceWriter();
  let isOver = false;
  let mayPause = true;
  while (!isOver) {
    if (!response.fits(pieces, run.heldBytes)) return undefined;
    if (run.loading !== undefined) mayPause = (yield run.loading) === true;
    else if (store.slice.isOver) yield;
    const bytesBefore = pieces.bytes;
    nextPage.visits = 0;
    isOver = run.step(nextPage, pieces.out, pieces, mayPause);
    store.slice.spend(nextPage.visits + (pieces.bytes - bytesBefore) / BYTES_PER_VISIT + 1);
  }
  if (run.isOvertaken) return OVERTAKEN;
  response.insert(pieces.finish());
  return endRange(run.query, out);
}

/** Returns the range's error, or writes the fields that follow the KeyValues. */
export function endRange(range: RangeQuery, out: ByteWriter): Refusal | undefined {
  if (range.status === 'compacted') return Reason.COMPACTED;
  if (range.status === 'future') return Reason.FUTURE_REVISION;
  out.boolField(3, range.more);
  out.intField(4, range.count);
  return undefined;
}

/** Fills `query` from a request. */
export function fillQuery(query: RangeQuery, request: RangeRequest): void {
  query.keyBuf = request.key;
  query.keyStart = 0;
  query.keyEnd = request.key.length;
  query.rangeEndBuf = request.rangeEnd;
  query.rangeEndStart = 0;
  query.rangeEndEnd = request.rangeEnd.length;
  query.limit = request.limit;
  query.revision = request.revision;
  query.sortOrder = request.sortOrder as SortOrder;
  query.sortTarget = sortTargetOf(request.sortOrder, request.sortTarget) as SortTarget;
  query.keysOnly = request.keysOnly;
  query.countOnly = request.countOnly;
  query.minModRevision = request.minModRevision;
  query.maxModRevision = request.maxModRevision;
  query.minCreateRevision = request.minCreateRevision;
  query.maxCreateRevision = request.maxCreateRevision;
}
