import assert from 'node:assert/strict';
import { test } from 'node:test';
import { entriesAfter, randomMessages } from '../../../../tests/support/fixtures/peer/etcd-messages.ts';
import { concatBytes, MalformedError, PieceWriter, Prng } from '../../../base/stdx/index.ts';
import type { AppendMessage, Message } from '../../../raft/index.ts';
import { APPEND_SIGN_OF_LIFE, AppendStreamReader, AppendStreamWriter } from './append-stream.ts';
import { MESSAGE_KEEPALIVE, MessageStreamReader } from './message-stream.ts';
import { writeMessage } from './write-message.ts';

const SEED = Number(process.env['RAFT_MESSAGE_SEED'] ?? 1);
const FROM = 1n;
const TO = 2n;

interface Reader {
  push(chunk: Uint8Array): void;
}

/** Feeds the bytes in chunks of any size, many of them tiny. */
function pushCut(prng: Prng, reader: Reader, bytes: Uint8Array): void {
  const most = prng.pick([3, 50, 5000, 200_000]);
  for (let at = 0; at < bytes.length;) {
    const end = Math.min(bytes.length, at + prng.between(1, most));
    reader.push(bytes.slice(at, end));
    at = end;
  }
}

test(`a stream of messages gives the same ones wherever it is cut (seed ${SEED})`, () => {
  const prng = new Prng(SEED);
  for (let round = 0; round < 60; round++) {
    const pieces = new PieceWriter();
    const sent: Message[] = [];
    const parts: Uint8Array[] = [];
    for (const message of prng.shuffle(randomMessages(prng))) {
      writeMessage(pieces, message, true);
      sent.push(message);
      if (!prng.chance(0.3)) continue;
      parts.push(...pieces.take(), MESSAGE_KEEPALIVE);
    }
    parts.push(...pieces.take());
    const received: Message[] = [];
    pushCut(prng, new MessageStreamReader((message) => received.push(message)), concatBytes(parts));
    assert.deepEqual(received, sent);
  }
});

/** Generates appends as a leader sends them. Most continue the previous one, some go back, and terms change. */
function appends(prng: Prng): AppendMessage[] {
  let term = 1 + prng.below(3);
  let prevIndex = prng.below(10);
  let prevTerm = term;
  return Array.from({ length: 40 }, () => {
    if (prng.chance(0.1)) prevTerm = term++;
    if (prng.chance(0.1)) prevIndex = prng.below(prevIndex + 1);
    const entries = entriesAfter(prng, prevIndex, () => term);
    const commit = prng.below(prevIndex + 3);
    const message = {
      kind: 'append',
      from: FROM,
      to: TO,
      term,
      prevIndex,
      prevTerm,
      commit,
      entries,
    } as const;
    prevIndex += entries.length;
    if (entries.length > 0) prevTerm = term;
    return message;
  });
}

test(`a stream of appends gives the same ones wherever it is cut (seed ${SEED})`, () => {
  const prng = new Prng(SEED);
  for (let round = 0; round < 15; round++) {
    const pieces = new PieceWriter();
    const writer = new AppendStreamWriter();
    const sent = appends(prng);
    const parts: Uint8Array[] = [];
    for (const message of sent) {
      writer.write(pieces, message);
      if (prng.chance(0.3)) parts.push(...pieces.take(), APPEND_SIGN_OF_LIFE);
    }
    parts.push(...pieces.take());
    const received: Message[] = [];
    const reader = new AppendStreamReader(FROM, TO, (message) => received.push(message));
    pushCut(prng, reader, concatBytes(parts));
    assert.deepEqual(received, sent);
  }
});

test('a consecutive append takes 17 bytes', () => {
  const pieces = new PieceWriter();
  const writer = new AppendStreamWriter();
  const message = {
    kind: 'append',
    from: FROM,
    to: TO,
    term: 1,
    prevIndex: 5,
    prevTerm: 1,
    commit: 5,
    entries: [],
  } as const;
  writer.write(pieces, message);
  pieces.take();
  writer.write(pieces, message);
  assert.equal(concatBytes(pieces.take()).length, 17);
});

test(`noise ends a stream as malformed, or waits for more (seed ${SEED})`, () => {
  const prng = new Prng(SEED);
  const good = new PieceWriter();
  const writer = new AppendStreamWriter();
  for (const message of appends(prng).slice(0, 6)) writer.write(good, message);
  const stream = concatBytes(good.take());
  for (let round = 0; round < 3000; round++) {
    const bytes = prng.chance(0.5) ? prng.bytes(200) : stream.slice(0, 5000);
    for (let i = prng.below(4); i >= 0; i--)
      bytes[prng.below(Math.min(300, bytes.length))]! ^= 1 << prng.below(8);
    const readers = [new AppendStreamReader(FROM, TO, () => {}), new MessageStreamReader(() => {})];
    for (const reader of readers) {
      try {
        pushCut(prng, reader, bytes);
      } catch (error) {
        assert.ok(error instanceof MalformedError, String(error));
      }
    }
  }
});

test('lengths and counts out of bounds are refused before anything follows them', () => {
  const long = Uint8Array.of(0, 0, 0, 1, 0, 0, 0, 0);
  const appendsReader = (): AppendStreamReader => new AppendStreamReader(FROM, TO, () => {});
  assert.throws(() => new MessageStreamReader(() => {}).push(long), MalformedError);
  assert.throws(() => appendsReader().push(concatBytes([Uint8Array.of(1), long])), MalformedError);
  assert.throws(() => appendsReader().push(concatBytes([Uint8Array.of(2), long])), MalformedError);
  assert.throws(() => appendsReader().push(Uint8Array.of(3)), MalformedError);
});
