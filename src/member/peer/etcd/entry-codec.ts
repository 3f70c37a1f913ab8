/** Encodes Raft entries as etcd does: `Entry {1 type, 2 term, 3 index, 4 data}`. */

import {
  assert,
  type ByteReader,
  EMPTY_BYTES,
  MalformedError,
  type PieceWriter,
  varintLength,
} from '../../../base/stdx/index.ts';
import { type Entry, EntryKind, type ProposedEntry } from '../../../raft/index.ts';

const TYPE = 0x08;
const TERM = 0x10;
const INDEX = 0x18;
const DATA = 0x22;

/** The largest size of an entry without its data: three numbers, a length, and their tags. */
export const ENTRY_HEAD_BYTES = 40;

/** Data of at least this size is sent by reference rather than copied. */
const REFERRED_BYTES_MIN = 4096;

function fieldBytes(value: number): number {
  return value === 0 ? 0 : 1 + varintLength(value);
}

/** Length of what {@link writeEntry} writes. */
export function entryLength({ kind, data }: ProposedEntry, term: number, index: number): number {
  const dataBytes = data.length === 0 ? 0 : 1 + varintLength(data.length) + data.length;
  return fieldBytes(kind) + fieldBytes(term) + fieldBytes(index) + dataBytes;
}

/** A ConfChangeV2 entry is not allowed, because an etcd member that applies one crashes. */
export function writeEntry(pieces: PieceWriter, entry: ProposedEntry, term: number, index: number): void {
  assert(entry.kind !== EntryKind.CONF_CHANGE_V2, 'etcd members support only single-member conf changes');
  const { data } = entry;
  const isReferred = data.length >= REFERRED_BYTES_MIN;
  pieces.makeRoom(ENTRY_HEAD_BYTES + (isReferred ? 0 : data.length));
  const { out } = pieces;
  out.intField(1, entry.kind);
  out.intField(2, term);
  out.intField(3, index);
  if (data.length === 0) return;
  out.byte(DATA);
  out.varint(data.length);
  if (isReferred) pieces.refer(data, 0, data.length);
  else out.raw(data);
}

/** Reads an index, a term or a log position. */
export function readNumber(reader: ByteReader): number {
  const value = reader.uvarint();
  if (!Number.isSafeInteger(value)) throw new MalformedError('number out of range');
  return value;
}

/** Reads up to the reader's end. The data is a view. */
export function readEntry(reader: ByteReader): Entry {
  let kind = 0;
  let term = 0;
  let index = 0;
  let data = EMPTY_BYTES;
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === DATA) data = reader.bytes();
    else if (tag === INDEX) index = readNumber(reader);
    else if (tag === TERM) term = readNumber(reader);
    else if (tag === TYPE) kind = reader.uvarint();
    else reader.skip(tag);
  }
  if (kind > EntryKind.CONF_CHANGE_V2) throw new MalformedError('unknown type of entry');
  return { index, term, kind: kind as EntryKind, data };
}
