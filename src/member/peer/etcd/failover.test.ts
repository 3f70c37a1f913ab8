import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, PieceWriter } from '../../../base/stdx/index.ts';
import { EntryKind, type Message } from '../../../raft/index.ts';
import type { PeerNotice } from '../../server/index.ts';
import { MessageStreamReader } from './message-stream.ts';
import { writeMessage, writeNotice } from './write-message.ts';

const ENVELOPE = { from: 2n ** 64n - 1n, to: 2n };
const ENTRIES = [{ kind: EntryKind.NORMAL, data: Uint8Array.of(1, 2, 3) }];
const MESSAGES: Message[] = [
  { kind: 'propose', ...ENVELOPE, entries: ENTRIES, boundTerm: 7 },
  { kind: 'propose', ...ENVELOPE, entries: ENTRIES },
  { kind: 'propose', ...ENVELOPE, entries: ENTRIES, boundTerm: 7, serial: { run: 2 ** 47, number: 9 } },
];
const NOTICES: PeerNotice[] = [
  { kind: 'leader-lost', ...ENVELOPE, term: 7, lastIndex: 2 ** 40, lastTerm: 6 },
  { kind: 'cpu-request', ...ENVELOPE, term: 7 },
  { kind: 'log-replicated', ...ENVELOPE, term: 7, index: 2 ** 40 },
  { kind: 'cpu-response', ...ENVELOPE, term: 7, percent: 0 },
  { kind: 'cpu-response', ...ENVELOPE, term: 7, percent: 97 },
  { kind: 'health', ...ENVELOPE, term: 7, health: 'healthy', writeMs: 0, connectedVoters: 0, attempts: 0 },
  { kind: 'health', ...ENVELOPE, term: 7, health: 'starved', writeMs: 250, connectedVoters: 4, attempts: 6 },
  { kind: 'lock-abandoned', ...ENVELOPE, term: 7, key: Uint8Array.of(0, 47, 255), createRevision: 2 ** 40 },
  { kind: 'handover', ...ENVELOPE, term: 7, reason: 'move-leader', transferee: 2n ** 64n - 2n },
  { kind: 'handover', ...ENVELOPE, term: 7, reason: 'priority', transferee: 3n },
];

test('a stream carries notices between its messages, and the term of a bound proposal', () => {
  const pieces = new PieceWriter();
  writeMessage(pieces, MESSAGES[0]!, true);
  for (const notice of NOTICES) writeNotice(pieces, notice);
  for (const message of MESSAGES.slice(1)) writeMessage(pieces, message, true);
  const read: unknown[] = [];
  const note = (each: unknown): void => void read.push(each);
  new MessageStreamReader(note, note).push(concatBytes(pieces.take()));
  assert.deepEqual(read, [MESSAGES[0], ...NOTICES, ...MESSAGES.slice(1)]);
});
