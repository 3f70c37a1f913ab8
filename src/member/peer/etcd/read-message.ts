/** Decodes Raft messages from any version of etcd. See `write-message.ts` for the format. */

import { type ByteReader, EMPTY_BYTES, equalBytes, MalformedError } from '../../../base/stdx/index.ts';
import {
  type AppendMessage,
  type BatchDeadlines,
  type Entry,
  type HeartbeatMessage,
  type HeartbeatResponseMessage,
  type Message,
  NOBODY,
  type ProposeMessage,
} from '../../../raft/index.ts';
import { HANDOVER_REASONS, HEALTH_STATES, type PeerNotice } from '../../server/index.ts';
import { readEntry, readNumber } from './entry-codec.ts';
import { ENTRIES_MAX } from './limits.ts';
import {
  CAMPAIGN_TRANSFER,
  contextOf,
  ENTRIES,
  MICROSECONDS_PER_MS,
  NOTICE_TYPES,
  Type,
} from './message-format.ts';
import { readSnapshot } from './snapshot-codec.ts';

const MAX_SAFE = BigInt(Number.MAX_SAFE_INTEGER);

/** The fields of a message, whatever its type. */
interface Fields {
  type: number;
  to: bigint;
  from: bigint;
  term: number;
  logTerm: number;
  index: number;
  entries: Entry[];
  commit: number;
  snapshot: Uint8Array;
  reject: boolean;
  rejectHint: number;
  context: Uint8Array;
}

function readFields(reader: ByteReader): Fields {
  const fields: Fields = {
    type: 0,
    to: NOBODY,
    from: NOBODY,
    term: 0,
    logTerm: 0,
    index: 0,
    entries: [],
    commit: 0,
    snapshot: EMPTY_BYTES,
    reject: false,
    rejectHint: 0,
    context: EMPTY_BYTES,
  };
  while (!reader.done) {
    const tag = reader.tag();
    if (tag === ENTRIES) readInnerEntry(reader, fields.entries);
    else if (tag === 0x08) fields.type = reader.uvarint();
    else if (tag === 0x10) fields.to = reader.uvarint64();
    else if (tag === 0x18) fields.from = reader.uvarint64();
    else if (tag === 0x20) fields.term = readNumber(reader);
    else if (tag === 0x28) fields.logTerm = readNumber(reader);
    else if (tag === 0x30) fields.index = readNumber(reader);
    else if (tag === 0x40) fields.commit = readNumber(reader);
    else if (tag === 0x4a) fields.snapshot = reader.bytes();
    else if (tag === 0x50) fields.reject = reader.bool();
    else if (tag === 0x58) fields.rejectHint = readNumber(reader);
    else if (tag === 0x62) fields.context = reader.bytes();
    else reader.skip(tag);
  }
  return fields;
}

function readInnerEntry(reader: ByteReader, entries: Entry[]): void {
  if (entries.length === ENTRIES_MAX) throw new MalformedError('too many entries in a message');
  const length = reader.length();
  const { end } = reader;
  reader.end = reader.pos + length;
  entries.push(readEntry(reader));
  reader.end = end;
}

/** Checks that the entries of an append are consecutive and follow `prevIndex`. */
export function checkPlaces(entries: readonly Entry[], prevIndex: number): void {
  for (let i = 0; i < entries.length; i++) {
    if (entries[i]!.index !== prevIndex + 1 + i)
      throw new MalformedError('the entries do not follow one another');
  }
}

function askedContext({ entries }: Fields): bigint {
  if (entries.length !== 1) throw new MalformedError('the read index request has no context');
  return contextOf(entries[0]!.data);
}

type Draft<M> = { -readonly [K in keyof M]: M[K] };

function stamped(message: Draft<AppendMessage | HeartbeatMessage>, { rejectHint }: Fields): Message {
  if (rejectHint !== 0) message.timestamp = rejectHint / MICROSECONDS_PER_MS;
  return message;
}

function heartbeat(fields: Fields): Message {
  const { from, to, term, commit, index, context } = fields;
  const message: Draft<HeartbeatMessage> = { kind: 'heartbeat', from, to, term, commit, readRound: 0 };
  if (context.length > 0) message.echo = contextOf(context);
  if (index !== 0) message.announced = index;
  return stamped(message, fields);
}

function heartbeatResponse({ from, to, term, logTerm, index, context }: Fields): Message {
  const message: Draft<HeartbeatResponseMessage> = {
    kind: 'heartbeat-response',
    from,
    to,
    term,
    readRound: 0,
  };
  if (context.length > 0) {
    message.echo = contextOf(context);
    if (message.echo <= MAX_SAFE) message.readRound = Number(message.echo);
  }
  if (logTerm !== 0) message.durable = index;
  return message;
}

function readIndexResponse(fields: Fields): Message {
  const { from, to, logTerm, index } = fields;
  const [kind, context] = ['read-index-response', askedContext(fields)] as const;
  if (logTerm === 0) return { kind, from, to, context, index, reject: false };
  return { kind, from, to, context, index, reject: false, tentativeInTerm: logTerm };
}

function deadlinesOf({ commit, entries }: Fields): BatchDeadlines {
  return {
    term: commit,
    times: entries.map(({ index }) => (index === 0 ? Number.POSITIVE_INFINITY : index / MICROSECONDS_PER_MS)),
    requestIds: entries.map(({ term }) => term),
  };
}

function proposal(fields: Fields): Message {
  const { from, to, term, logTerm, index } = fields;
  const entries = fields.entries.map(({ kind, data }) => ({ kind, data }));
  const message: Draft<ProposeMessage> = { kind: 'propose', from, to, entries };
  if (term !== 0) message.boundTerm = term;
  if (term !== 0 && index !== 0) message.serial = { run: logTerm, number: index };
  if (fields.commit !== 0) message.deadlines = deadlinesOf(fields);
  return message;
}

function noticeOf(fields: Fields): PeerNotice | undefined {
  const { type, from, to, term, logTerm, index, commit, rejectHint } = fields;
  if (type === NOTICE_TYPES['leader-lost'])
    return { kind: 'leader-lost', from, to, term, lastIndex: index, lastTerm: logTerm };
  if (type === NOTICE_TYPES['cpu-request']) return { kind: 'cpu-request', from, to, term };
  if (type === NOTICE_TYPES['cpu-response']) return { kind: 'cpu-response', from, to, term, percent: index };
  if (type === NOTICE_TYPES['lock-abandoned'])
    return { kind: 'lock-abandoned', from, to, term, key: fields.context, createRevision: index };
  if (type === NOTICE_TYPES['write-dropped'])
    return { kind: 'write-dropped', from, to, term, requestId: index };
  if (type === NOTICE_TYPES['log-replicated']) return { kind: 'log-replicated', from, to, term, index };
  const [health, reason] = [HEALTH_STATES[index], HANDOVER_REASONS[index]];
  if (type === NOTICE_TYPES.health && health !== undefined)
    return {
      kind: 'health',
      from,
      to,
      term,
      health,
      writeMs: logTerm,
      connectedVoters: commit,
      attempts: rejectHint,
    };
  if (type === NOTICE_TYPES.handover && reason !== undefined)
    return { kind: 'handover', from, to, term, reason, transferee: contextOf(fields.context) };
  return undefined;
}

/**
 * Reads a message that extends to the reader's end. Its entries are views. Returns undefined for keepalives, local
 * messages and types from later versions. A notice goes to `onNotice` instead.
 *
 * @throws MalformedError
 */
export function readMessage(
  reader: ByteReader,
  onNotice?: (notice: PeerNotice) => void,
): Message | undefined {
  const fields = readFields(reader);
  const { type, from, to, term, logTerm, index, reject } = fields;
  if (from === NOBODY || to === NOBODY) return undefined;
  // Avoid object spreads here. V8 builds those objects in its runtime, some with a new shape each time.
  switch (type) {
    case Type.APP: {
      const { commit, entries } = fields;
      checkPlaces(entries, index);
      return stamped(
        { kind: 'append', from, to, term, prevIndex: index, prevTerm: logTerm, commit, entries },
        fields,
      );
    }
    case Type.APP_RESP: {
      const { rejectHint: hintIndex } = fields;
      return { kind: 'append-response', from, to, term, index, reject, hintIndex, hintTerm: logTerm };
    }
    case Type.VOTE:
    case Type.PRE_VOTE: {
      const kind = type === Type.VOTE ? 'vote' : 'pre-vote';
      const transfer = equalBytes(fields.context, CAMPAIGN_TRANSFER);
      return { kind, from, to, term, lastIndex: index, lastTerm: logTerm, transfer };
    }
    case Type.VOTE_RESP:
    case Type.PRE_VOTE_RESP: {
      const kind = type === Type.VOTE_RESP ? 'vote-response' : 'pre-vote-response';
      return { kind, from, to, term, reject, commitIndex: 0, commitTerm: 0 };
    }
    case Type.HEARTBEAT:
      return heartbeat(fields);
    case Type.HEARTBEAT_RESP:
      return heartbeatResponse(fields);
    case Type.SNAP:
      return { kind: 'snapshot', from, to, term, snapshot: readSnapshot(fields.snapshot) };
    case Type.TIMEOUT_NOW:
      return { kind: 'timeout-now', from, to, term };
    case Type.PROP:
      return proposal(fields);
    case Type.READ_INDEX:
      if (logTerm === 0) return { kind: 'read-index', from, to, context: askedContext(fields) };
      return { kind: 'read-index', from, to, context: askedContext(fields), askedInTerm: logTerm };
    case Type.READ_INDEX_RESP:
      return readIndexResponse(fields);
    case Type.TRANSFER_LEADER:
      return { kind: 'transfer-leader', from, to, transferee: from };
    default: {
      const notice = noticeOf(fields);
      if (notice !== undefined) onNotice?.(notice);
      return undefined;
    }
  }
}
