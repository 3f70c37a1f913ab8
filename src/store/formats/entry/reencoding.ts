/**
 * Decides in one pass whether a request can go into the log as the client encoded it, which nearly all can. The
 * exceptions would be misread by etcd members or crash them: a `range_end` that is present but empty, an operation with
 * two requests (Quoin merges them, etcd takes the last), and fields that only lenient decoders skip.
 */
import { ByteReader, MalformedError } from '../../../base/stdx/index.ts';
import { MESSAGE_DEPTH_MAX, RequestKind, TxnKey } from '../../../rpc/wire/index.ts';

const reader = new ByteReader();

/** True if the request in `buf[start, end)` must be re-encoded. */
export function needsReencoding(kind: RequestKind, buf: Uint8Array, start: number, end: number): boolean {
  reader.reset(buf, start, end);
  try {
    if (kind === RequestKind.TXN) return inTxn(end, 0);
    return inFields(end, kind === RequestKind.DELETE_RANGE ? TxnKey.RANGE_END : TxnKey.NONE);
  } catch (error) {
    if (error instanceof MalformedError) return true;
    throw error;
  }
}

/** etcd 3.7 rejects bits beyond the 64th, which Quoin's decoder drops. */
function checkVarint(start: number): void {
  if (reader.pos - start === 10 && reader.buf[start + 9]! > 1) throw new MalformedError('overflow');
}

function nextKey(): number {
  const start = reader.pos;
  const key = reader.tag();
  checkVarint(start);
  return key;
}

/** Reads the length of a nested message and returns its end. */
function enter(): number {
  const start = reader.pos;
  const length = reader.length();
  checkVarint(start);
  return reader.pos + length;
}

function skip(key: number): void {
  const start = reader.pos;
  if ((key & 7) === 2) {
    reader.pos = enter();
  } else if ((key & 7) === 0) {
    reader.uvarint();
    checkVarint(start);
  } else {
    throw new MalformedError('no field of the API has this wire type');
  }
}

function inFields(end: number, rangeEnd: number): boolean {
  while (reader.pos < end) {
    const key = nextKey();
    if (key !== rangeEnd) {
      skip(key);
      continue;
    }
    const fieldEnd = enter();
    if (fieldEnd === reader.pos) return true;
    reader.pos = fieldEnd;
  }
  return false;
}

function inTxn(end: number, depth: number): boolean {
  // A more deeply nested request is rejected when it is fully decoded.
  if (depth > MESSAGE_DEPTH_MAX) return true;
  while (reader.pos < end) {
    const key = nextKey();
    if (key === TxnKey.COMPARE) {
      if (inFields(enter(), TxnKey.COMPARE_RANGE_END)) return true;
    } else if (key === TxnKey.SUCCESS || key === TxnKey.FAILURE) {
      if (inOp(enter(), depth + 1)) return true;
    } else {
      skip(key);
    }
  }
  return false;
}

function inOp(end: number, depth: number): boolean {
  if (reader.pos === end) return false;
  const key = nextKey();
  if (key === TxnKey.OP_RANGE || key === TxnKey.OP_DELETE) {
    if (inFields(enter(), TxnKey.RANGE_END)) return true;
  } else if (key === TxnKey.OP_PUT) {
    if (inFields(enter(), TxnKey.NONE)) return true;
  } else if (key === TxnKey.OP_TXN) {
    if (inTxn(enter(), depth)) return true;
  } else {
    skip(key);
  }
  return reader.pos < end;
}
