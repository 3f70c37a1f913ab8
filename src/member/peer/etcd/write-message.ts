/**
 * Encodes Raft messages as etcd does: `Message {1 type, 2 to, 3 from, 4 term, 5 log term, 6 index, 7 entries, 8 commit,
 * 9 snapshot, 10 reject, 11 reject hint, 12 context}`. Like etcd 3.7, this writes fields in order and omits zeros. The
 * decoder accepts the encoding of any version. Timestamps, deadlines and announcements take fields that etcd ignores in
 * those messages (docs/decisions/0028-deadlines-of-writes.md and 0029-one-round-trip.md).
 */

import {
  assert,
  ByteWriter,
  type PieceWriter,
  putUint32BE,
  unreachable,
  varintLength,
} from '../../../base/stdx/index.ts';
import {
  type Entry,
  EntryKind,
  type HeartbeatMessage,
  type HeartbeatResponseMessage,
  type Message,
  type ProposedEntry,
} from '../../../raft/index.ts';
import { HANDOVER_REASONS, HEALTH_STATES, type PeerNotice } from '../../server/index.ts';
import { entryLength, writeEntry } from './entry-codec.ts';
import {
  CAMPAIGN_TRANSFER,
  contextBytes,
  ENTRIES,
  MICROSECONDS_PER_MS,
  NOTICE_TYPES,
  Type,
} from './message-format.ts';
import { writeSnapshot } from './snapshot-codec.ts';

const NO_ENTRIES: readonly Entry[] = [];

/** The size of a frame's length prefix. */
export const LENGTH_BYTES = 8;

/** Room for the tag and length of an entry. */
const ENTRY_KEY_BYTES = 11;

/** Messages without entries are a few dozen bytes, but snapshot messages carry the members in JSON. */
const HEAD_BYTES_KEPT = 4096;

/** The parts of a message before and after its entries. */
const head = new ByteWriter(HEAD_BYTES_KEPT);
const tail = new ByteWriter(64);

function readEntryOf(context: bigint): ProposedEntry {
  return { kind: EntryKind.NORMAL, data: contextBytes(context) };
}

function toMicroseconds(ms: number): number {
  return Math.floor(ms * MICROSECONDS_PER_MS);
}

function writeEnvelope(type: number, to: bigint, from: bigint, term: number): void {
  head.intField(1, type);
  head.int64Field(2, to);
  head.int64Field(3, from);
  head.intField(4, term);
}

function writeLogPosition(term: number, index: number): void {
  head.intField(5, term);
  head.intField(6, index);
}

/**
 * Writes the context that a heartbeat carries and its response echoes: another leader's, or this member's read round.
 */
function writeRound({ echo, readRound }: HeartbeatMessage | HeartbeatResponseMessage): void {
  const context = echo ?? BigInt(readRound);
  if (echo !== undefined || readRound !== 0) tail.bytesField(12, contextBytes(context));
}

/** Fills {@link head} and {@link tail}; returns the entries between them. */
function writeFields(message: Message, timestamp: number): readonly ProposedEntry[] {
  const { kind, to, from } = message;
  switch (kind) {
    case 'append':
      writeEnvelope(Type.APP, to, from, message.term);
      writeLogPosition(message.prevTerm, message.prevIndex);
      tail.intField(8, message.commit);
      tail.intField(11, toMicroseconds(timestamp));
      return message.entries;
    case 'append-response':
      writeEnvelope(Type.APP_RESP, to, from, message.term);
      writeLogPosition(message.hintTerm, message.index);
      tail.boolField(10, message.reject);
      tail.intField(11, message.hintIndex);
      return NO_ENTRIES;
    case 'vote':
    case 'pre-vote':
      writeEnvelope(kind === 'vote' ? Type.VOTE : Type.PRE_VOTE, to, from, message.term);
      writeLogPosition(message.lastTerm, message.lastIndex);
      if (message.transfer) tail.bytesField(12, CAMPAIGN_TRANSFER);
      return NO_ENTRIES;
    case 'vote-response':
    case 'pre-vote-response':
      writeEnvelope(kind === 'vote-response' ? Type.VOTE_RESP : Type.PRE_VOTE_RESP, to, from, message.term);
      tail.boolField(10, message.reject);
      return NO_ENTRIES;
    case 'heartbeat':
      writeEnvelope(Type.HEARTBEAT, to, from, message.term);
      writeLogPosition(0, message.announced ?? 0);
      tail.intField(8, message.commit);
      tail.intField(11, toMicroseconds(timestamp));
      writeRound(message);
      return NO_ENTRIES;
    case 'heartbeat-response':
      writeEnvelope(Type.HEARTBEAT_RESP, to, from, message.term);
      // The term marks a report, whose index may be 0.
      if (message.durable !== undefined) writeLogPosition(message.term, message.durable);
      writeRound(message);
      return NO_ENTRIES;
    case 'snapshot': {
      writeEnvelope(Type.SNAP, to, from, message.term);
      const snapshot = new ByteWriter(message.snapshot.data.length + 256);
      writeSnapshot(snapshot, message.snapshot);
      head.bytesField(9, snapshot.view());
      return NO_ENTRIES;
    }
    case 'timeout-now':
      writeEnvelope(Type.TIMEOUT_NOW, to, from, message.term);
      return NO_ENTRIES;
    case 'propose':
      writeEnvelope(Type.PROP, to, from, message.boundTerm ?? 0);
      if (message.serial !== undefined) writeLogPosition(message.serial.run, message.serial.number);
      tail.intField(8, message.deadlines?.term ?? 0);
      return message.entries;
    case 'read-index':
      writeEnvelope(Type.READ_INDEX, to, from, 0);
      writeLogPosition(message.askedInTerm ?? 0, 0);
      return [readEntryOf(message.context)];
    case 'read-index-response':
      assert(!message.reject, 'a rejected read is not sent, because etcd would take it for index 0');
      writeEnvelope(Type.READ_INDEX_RESP, to, from, 0);
      writeLogPosition(message.tentativeInTerm ?? 0, message.index);
      return [readEntryOf(message.context)];
    case 'transfer-leader':
      writeEnvelope(Type.TRANSFER_LEADER, to, message.transferee, 0);
      return NO_ENTRIES;
    default:
      return unreachable(kind);
  }
}

/** A proposed entry has no term yet, so its request ID takes that place. */
function termOf(message: Message, at: number): number {
  if (message.kind === 'append') return message.entries[at]!.term;
  return message.kind === 'propose' ? (message.deadlines?.requestIds[at] ?? 0) : 0;
}

/** A proposed entry has no index yet, so its deadline takes that place. Zero means that it has none. */
function indexOf(message: Message, at: number): number {
  if (message.kind === 'append') return message.entries[at]!.index;
  if (message.kind !== 'propose' || message.deadlines === undefined) return 0;
  const time = message.deadlines.times[at]!;
  return time === Number.POSITIVE_INFINITY ? 0 : Math.max(1, toMicroseconds(time));
}

/**
 * Writes the message and returns its length. With `isFramed`, that length precedes it in 8 bytes. A heartbeat or an append
 * carries the timestamp, unless it is 0.
 */
export function writeMessage(
  pieces: PieceWriter,
  message: Message,
  isFramed: boolean,
  timestamp = 0,
): number {
  head.resetWithin(HEAD_BYTES_KEPT);
  tail.reset();
  const entries = writeFields(message, timestamp);
  let length = head.len + tail.len;
  for (let at = 0; at < entries.length; at++) {
    const bytes = entryLength(entries[at]!, termOf(message, at), indexOf(message, at));
    length += 1 + varintLength(bytes) + bytes;
  }
  pieces.makeRoom(LENGTH_BYTES + head.len);
  if (isFramed) writeLength(pieces.out, length);
  pieces.out.raw(head.buf, 0, head.len);
  for (let at = 0; at < entries.length; at++) {
    const entry = entries[at]!;
    const term = termOf(message, at);
    const index = indexOf(message, at);
    pieces.makeRoom(ENTRY_KEY_BYTES);
    pieces.out.byte(ENTRIES);
    pieces.out.varint(entryLength(entry, term, index));
    writeEntry(pieces, entry, term, index);
  }
  pieces.makeRoom(tail.len);
  pieces.out.raw(tail.buf, 0, tail.len);
  return length;
}

/** Writes a notice for a stream. Its values take the places of a message's fields. */
export function writeNotice(pieces: PieceWriter, notice: PeerNotice): void {
  head.resetWithin(HEAD_BYTES_KEPT);
  writeEnvelope(NOTICE_TYPES[notice.kind], notice.to, notice.from, notice.term);
  if (notice.kind === 'leader-lost') writeLogPosition(notice.lastTerm, notice.lastIndex);
  else if (notice.kind === 'cpu-response') writeLogPosition(0, notice.percent);
  else if (notice.kind === 'health') {
    writeLogPosition(notice.writeMs, HEALTH_STATES.indexOf(notice.health));
    head.intField(8, notice.connectedVoters);
    head.intField(11, notice.attempts);
  } else if (notice.kind === 'handover') {
    writeLogPosition(0, HANDOVER_REASONS.indexOf(notice.reason));
    head.bytesField(12, contextBytes(notice.transferee));
  } else if (notice.kind === 'lock-abandoned') {
    writeLogPosition(0, notice.createRevision);
    head.bytesField(12, notice.key);
  } else if (notice.kind === 'write-dropped') writeLogPosition(0, notice.requestId);
  else if (notice.kind === 'log-replicated') writeLogPosition(0, notice.index);
  pieces.makeRoom(LENGTH_BYTES + head.len);
  writeLength(pieces.out, head.len);
  pieces.out.raw(head.buf, 0, head.len);
}

/** Writes a length as 8 big-endian bytes. */
export function writeLength(out: ByteWriter, length: number): void {
  out.reserve(LENGTH_BYTES);
  putUint32BE(out.buf, out.len, Math.floor(length / 2 ** 32));
  out.len = putUint32BE(out.buf, out.len + 4, length % 2 ** 32);
}
