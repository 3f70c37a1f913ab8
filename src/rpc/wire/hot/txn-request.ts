/**
 * TxnRequest into the same records as the table codec makes, several times faster: each record is one object literal
 * and the operations are read by the views of this folder. The rare message that gives a oneof member twice, which
 * calls for merging, goes to the table codec as a whole.
 */
import { ByteReader, EMPTY_BYTES, MalformedError } from '../../../base/stdx/index.ts';
import { MESSAGE_DEPTH_MAX } from '../limits.ts';
import {
  Compare,
  type DeleteRangeRequest,
  type PutRequest,
  type RangeRequest,
  RequestOp,
  type TxnRequest,
} from '../rpc-kv.ts';
import { readEnum, readKey, readLength, skipValue, WIRE_LENGTH, wrongWireType } from '../tag.ts';
import { DeleteRangeRequestView } from './delete-range-request.ts';
import { PutRequestView } from './put-request.ts';
import { RangeRequestView } from './range-request.ts';

const put = new PutRequestView();
const range = new RangeRequestView();
const deletion = new DeleteRangeRequestView();

/**
 * Reads `buf[start, end)`. Byte strings are views of `buf`.
 *
 * @throws MalformedError
 */
export function decodeTxnRequest(buf: Uint8Array, start: number, end: number): TxnRequest {
  return readTxn(new ByteReader(buf, start, end), 0);
}

/** The compares and operations that may still be read. */
let itemsLeft = Number.POSITIVE_INFINITY;
const TOO_MANY_ITEMS = new RangeError('the transaction has too many compares and operations');

/** Like {@link decodeTxnRequest}, but returns undefined if there are more than `itemsMax` compares and operations in all. */
export function decodeTxnRequestWithin(
  buf: Uint8Array,
  start: number,
  end: number,
  itemsMax: number,
): TxnRequest | undefined {
  itemsLeft = itemsMax;
  try {
    return decodeTxnRequest(buf, start, end);
  } catch (error) {
    if (error === TOO_MANY_ITEMS) return undefined;
    throw error;
  } finally {
    itemsLeft = Number.POSITIVE_INFINITY;
  }
}

function readTxn(reader: ByteReader, depth: number): TxnRequest {
  // Its compares and operations lie one deeper: nothing may pass here that the table codec refuses.
  if (depth + (reader.done ? 0 : 1) > MESSAGE_DEPTH_MAX)
    throw new MalformedError('proto: exceeded maximum recursion depth');
  let compare: Compare[] | undefined;
  let success: RequestOp[] | undefined;
  let failure: RequestOp[] | undefined;
  const end = reader.end;
  while (reader.pos < end) {
    const key = readKey(reader, 'TxnRequest');
    switch (key) {
      case 0x0a:
        enter(reader);
        compare = appended(compare, readCompare(reader));
        break;
      case 0x12:
        enter(reader);
        success = appended(success, readOp(reader, depth + 1));
        break;
      case 0x1a:
        enter(reader);
        failure = appended(failure, readOp(reader, depth + 1));
        break;
      default:
        unknownOrWrong(reader, key, TXN_FIELDS);
    }
    reader.end = end;
  }
  return { compare: compare ?? [], success: success ?? [], failure: failure ?? [] };
}

/** Most lists have one item, and the first push to an empty array allocates space for seventeen. */
function appended<T>(list: T[] | undefined, item: T): T[] {
  if (--itemsLeft < 0) throw TOO_MANY_ITEMS;
  if (list === undefined) return [item];
  list.push(item);
  return list;
}

const TXN_FIELDS: readonly string[] = ['', 'Compare', 'Success', 'Failure'];
const OP_FIELDS: readonly string[] = ['', 'RequestRange', 'RequestPut', 'RequestDeleteRange', 'RequestTxn'];

/** Narrows the reader to the message whose length comes next. The caller widens it again. */
function enter(reader: ByteReader): void {
  const length = readLength(reader);
  reader.end = reader.pos + length;
}

/** Handles a field that no case matched: its number is unknown, or its wire type is wrong. */
function unknownOrWrong(reader: ByteReader, key: number, names: readonly string[]): void {
  const wireType = key & 7;
  const name = names[(key - wireType) / 8];
  if (name !== undefined) throw wrongWireType(wireType, name);
  skipValue(reader, wireType);
}

function readOp(reader: ByteReader, depth: number): RequestOp {
  const { buf, pos: start, end } = reader;
  let requestRange: RangeRequest | undefined;
  let requestPut: PutRequest | undefined;
  let requestDeleteRange: DeleteRangeRequest | undefined;
  let requestTxn: TxnRequest | undefined;
  let members = 0;
  while (reader.pos < end) {
    const key = readKey(reader, 'RequestOp');
    if ((key & 7) === WIRE_LENGTH && key <= 0x22) {
      if (++members > 1) return readOpByTable(reader, start, depth);
      enter(reader);
      if (key === 0x0a) requestRange = readRange(buf, reader.pos, reader.end);
      else if (key === 0x12) requestPut = readPut(buf, reader.pos, reader.end);
      else if (key === 0x1a) requestDeleteRange = readDeletion(buf, reader.pos, reader.end);
      else requestTxn = readTxn(reader, depth + 1);
      reader.pos = reader.end;
      reader.end = end;
    } else {
      unknownOrWrong(reader, key, OP_FIELDS);
    }
  }
  return { requestRange, requestPut, requestDeleteRange, requestTxn };
}

/** Starts over, since the last member wins and equal members merge. */
function readOpByTable(reader: ByteReader, start: number, depth: number): RequestOp {
  reader.pos = start;
  const op = RequestOp.blank();
  RequestOp.readInto(op, reader, depth);
  return op;
}

function bytesOf(buf: Uint8Array, start: number, end: number): Uint8Array {
  return start === end ? EMPTY_BYTES : buf.subarray(start, end);
}

function readPut(buf: Uint8Array, start: number, end: number): PutRequest {
  put.decode(buf, start, end);
  return {
    key: bytesOf(buf, put.keyStart, put.keyEnd),
    value: bytesOf(buf, put.valueStart, put.valueEnd),
    lease: put.lease,
    prevKv: put.prevKv,
    ignoreValue: put.ignoreValue,
    ignoreLease: put.ignoreLease,
  };
}

function readRange(buf: Uint8Array, start: number, end: number): RangeRequest {
  range.decode(buf, start, end);
  return {
    key: bytesOf(buf, range.keyStart, range.keyEnd),
    rangeEnd: bytesOf(buf, range.rangeEndStart, range.rangeEndEnd),
    limit: range.limit,
    revision: range.revision,
    sortOrder: range.sortOrder,
    sortTarget: range.sortTarget,
    serializable: range.serializable,
    keysOnly: range.keysOnly,
    countOnly: range.countOnly,
    minModRevision: range.minModRevision,
    maxModRevision: range.maxModRevision,
    minCreateRevision: range.minCreateRevision,
    maxCreateRevision: range.maxCreateRevision,
  };
}

function readDeletion(buf: Uint8Array, start: number, end: number): DeleteRangeRequest {
  deletion.decode(buf, start, end);
  return {
    key: bytesOf(buf, deletion.keyStart, deletion.keyEnd),
    rangeEnd: bytesOf(buf, deletion.rangeEndStart, deletion.rangeEndEnd),
    prevKv: deletion.prevKv,
  };
}

function readBytes(reader: ByteReader): Uint8Array {
  const length = readLength(reader);
  const start = reader.pos;
  reader.pos = start + length;
  return bytesOf(reader.buf, start, reader.pos);
}

/**
 * Reads a compare in the form that clients send. An unknown field, two values or a wrong type go to the table
 * codec.
 */
function readCompare(reader: ByteReader): Compare {
  const { pos: start, end } = reader;
  let result = 0;
  let target = 0;
  let key = EMPTY_BYTES;
  let rangeEnd = EMPTY_BYTES;
  let version: number | undefined;
  let createRevision: number | undefined;
  let modRevision: number | undefined;
  let value: Uint8Array | undefined;
  let lease: bigint | undefined;
  let values = 0;
  while (reader.pos < end) {
    const fieldKey = readKey(reader, 'Compare');
    if (fieldKey >= 0x20 && fieldKey <= 0x40) values++;
    if (fieldKey === 0x08) result = readEnum(reader);
    else if (fieldKey === 0x10) target = readEnum(reader);
    else if (fieldKey === 0x1a) key = readBytes(reader);
    else if (fieldKey === 0x20) version = reader.varint();
    else if (fieldKey === 0x28) createRevision = reader.varint();
    else if (fieldKey === 0x30) modRevision = reader.varint();
    else if (fieldKey === 0x3a) value = readBytes(reader);
    else if (fieldKey === 0x40) lease = reader.varint64();
    else if (fieldKey === 0x202) rangeEnd = readBytes(reader);
    else values = 2;
    if (values > 1) return readCompareByTable(reader, start, end);
  }
  return { result, target, key, version, createRevision, modRevision, value, lease, rangeEnd };
}

function readCompareByTable(reader: ByteReader, start: number, end: number): Compare {
  reader.pos = end;
  return Compare.decode(reader.buf, start, end);
}
