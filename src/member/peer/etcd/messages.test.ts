import assert from 'node:assert/strict';
import { test } from 'node:test';
import { randomMessages } from '../../../../tests/support/fixtures/peer/etcd-messages.ts';
import {
  AssertionError,
  ByteReader,
  concatBytes,
  EMPTY_BYTES,
  MalformedError,
  PieceWriter,
  Prng,
} from '../../../base/stdx/index.ts';
import { EMPTY_CONF_STATE, EntryKind, type Message } from '../../../raft/index.ts';
import { readMessage } from './read-message.ts';
import { writeMessage } from './write-message.ts';

function decode(bytes: Uint8Array): Message | undefined {
  return readMessage(new ByteReader(bytes));
}

const SEED = Number(process.env['RAFT_MESSAGE_SEED'] ?? 1);

function encode(message: Message): Uint8Array {
  const pieces = new PieceWriter();
  const length = writeMessage(pieces, message, false);
  const bytes = concatBytes(pieces.take());
  assert.equal(bytes.length, length);
  return bytes;
}

test(`every kind of message is read back as it was written (seed ${SEED})`, () => {
  const prng = new Prng(SEED);
  for (let round = 0; round < 200; round++) {
    for (const message of randomMessages(prng)) assert.deepEqual(decode(encode(message)), message);
  }
});

test(`a damaged message is malformed, another one or none (seed ${SEED})`, () => {
  const prng = new Prng(SEED);
  for (let round = 0; round < 40; round++) {
    for (const message of randomMessages(prng)) {
      const bytes = encode(message);
      for (let i = 0; i < 20; i++) {
        const damaged = bytes.slice(0, prng.chance(0.3) ? prng.below(bytes.length) : bytes.length);
        if (damaged.length > 0) damaged[prng.below(damaged.length)]! ^= 1 << prng.below(8);
        try {
          decode(damaged);
        } catch (error) {
          assert.ok(error instanceof MalformedError, String(error));
        }
      }
    }
  }
});

test('deadlines travel in whole microseconds, and never become later or get lost', () => {
  const entries = [1, 2, 3].map((byte) => ({ kind: EntryKind.NORMAL, data: Uint8Array.of(byte) }));
  const proposal = (times: number[]): Message => ({
    ...{ kind: 'propose', from: 1n, to: 2n, entries },
    deadlines: { term: 5, times, requestIds: [7, 8, 9] },
  });
  assert.deepEqual(
    decode(encode(proposal([1e10 + 0.0019, Number.POSITIVE_INFINITY, -3]))),
    proposal([1e10 + 0.001, Number.POSITIVE_INFINITY, 0.001]),
  );
});

test('a read round travels with a heartbeat and returns, also through an etcd member', () => {
  const ends = { from: 1n, to: 2n, term: 3 };
  const heartbeat = decode(encode({ kind: 'heartbeat', ...ends, commit: 4, readRound: 77 }));
  assert.deepEqual(heartbeat, { kind: 'heartbeat', ...ends, commit: 4, readRound: 0, echo: 77n });
  const response = encode({ kind: 'heartbeat-response', ...ends, readRound: 0, echo: 77n });
  const expected = { kind: 'heartbeat-response', ...ends, readRound: 77, echo: 77n };
  assert.deepEqual(decode(response), expected);
  // A foreign leader's context may be any number.
  const echo = 0xfedc_ba98_7654_3210n;
  const foreign = decode(encode({ kind: 'heartbeat-response', ...ends, readRound: 0, echo }));
  assert.deepEqual(foreign, { kind: 'heartbeat-response', ...ends, readRound: 0, echo });
});

test('messages of a member to itself, unknown types and signs of life say nothing', () => {
  const from = [0x10, 2, 0x18, 1];
  for (const type of [0, 1, 10, 11, 12, 19, 22, 23, 99]) {
    assert.equal(decode(Uint8Array.of(8, type, ...from)), undefined);
  }
  assert.equal(decode(Uint8Array.of(8, 8, 0x10, 0, 0x18, 0)), undefined);
  assert.equal(decode(Uint8Array.of(8, 14, ...from))?.kind, 'timeout-now');
});

test('unsafe integers, gaps between entries and short contexts are malformed', () => {
  const read =
    (...bytes: number[]) =>
    () =>
      decode(Uint8Array.of(0x10, 2, 0x18, 1, ...bytes));
  assert.throws(read(8, 3, 0x30, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f), /out of range/);
  // An append after index 5 with entry 7.
  assert.throws(read(8, 3, 0x30, 5, 0x3a, 2, 0x18, 7), /follow/);
  assert.throws(read(8, 8, 0x62, 1, 0), /context/);
  assert.throws(read(8, 15), /context/);
  assert.throws(read(8, 2, 0x3a, 2, 8, 3), /type of entry/);
});

test('a message that would crash an etcd member is never written', () => {
  const ends = { from: 1n, to: 2n };
  const refused = (message: Message): void => assert.throws(() => encode(message), AssertionError);
  const change = { kind: EntryKind.CONF_CHANGE_V2, data: EMPTY_BYTES };
  refused({ kind: 'propose', ...ends, entries: [change] });
  const entries = [{ ...change, index: 1, term: 1 }];
  refused({ kind: 'append', ...ends, term: 1, prevIndex: 0, prevTerm: 0, commit: 0, entries });
  refused({ kind: 'read-index-response', ...ends, context: 1n, index: 0, reject: true });
  const confState = { ...EMPTY_CONF_STATE, voters: [1n], votersOutgoing: [2n] };
  refused({
    kind: 'snapshot',
    ...ends,
    term: 1,
    snapshot: { index: 1, term: 1, confState, data: EMPTY_BYTES },
  });
});

test('a heartbeat response has a context of 8 bytes or none, because a shorter one crashes etcd 3.7', () => {
  const response = { kind: 'heartbeat-response', from: 1n, to: 2n, term: 1, readRound: 0 } as const;
  const bare = encode(response).length;
  for (const round of [{ readRound: 1 }, { echo: 0n }, { echo: 1n }]) {
    const context = encode({ ...response, ...round }).subarray(bare);
    assert.deepEqual([context[0], context[1], context.length], [0x62, 8, 10]);
  }
});
