import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { BytesWriter } from '../../../base/platform/index.ts';
import type { Message } from '../../../raft/index.ts';
import { PeerCounterTable } from '../peer-counters.ts';
import type { EtcdPeerEnvironment } from './environment.ts';
import { BUSY_ACCEPTED_APPENDS, KEEPALIVE_INTERVAL_MS } from './limits.ts';
import { StreamSender } from './stream-sender.ts';

const ENDS = { from: 2n, to: 1n };
const ALIVE: Message = { kind: 'heartbeat-response', ...ENDS, term: 1, readRound: 0 };

function response(index: number, term = 1, reject = false): Message {
  return { kind: 'append-response', ...ENDS, term, index, reject, hintIndex: 0, hintTerm: 0 };
}

function senderTo(writer: Pick<BytesWriter, 'bufferedBytes' | 'writeAll'>) {
  const clock = new ManualClock();
  const counters = new PeerCounterTable();
  const env = {
    clock,
    counters,
    flushQueue: { add() {} },
  } as unknown as EtcdPeerEnvironment;
  return { clock, counters, sender: new StreamSender('message', 1n, writer as BytesWriter, env, () => {}) };
}

/** Returns the positions of the messages that were not written. */
function omittedAfter(appends: number, messages: Message[]): number[] {
  const { clock, counters, sender } = senderTo({ bufferedBytes: 0, writeAll: () => true });
  for (let i = 0; i < appends; i++) sender.send(response(1));
  sender.flush();
  clock.advance(KEEPALIVE_INTERVAL_MS + 1);
  return messages.flatMap((message, i) => {
    const before = counters.of(1n).sentBytes;
    assert.equal(sender.send(message), true);
    sender.flush();
    return counters.of(1n).sentBytes === before ? [i] : [];
  });
}

const omitted = (...messages: Message[]): number[] => omittedAfter(BUSY_ACCEPTED_APPENDS, messages);

test('a busy follower leaves out the response to a commit notification', () => {
  assert.deepEqual(omittedAfter(10, [response(5), response(5)]), []);
  assert.deepEqual(omitted(response(5), response(5), response(6), response(6)), [1, 3]);
});

test('a leader that asks again, or has a new term, gets its response', () => {
  assert.deepEqual(omitted(response(5), response(5), response(5)), [1]);
  assert.deepEqual(omitted(response(5), ALIVE, response(5), response(5, 2)), []);
  assert.deepEqual(omitted(response(5), response(5, 1, true), response(5, 1, true), response(5)), []);
});

test('the memory of a write that ends later is used again, but not before its end', () => {
  const written: Uint8Array[] = [];
  const writer = {
    bufferedBytes: 0,
    destroy() {},
    writeAll(pieces: readonly Uint8Array[]) {
      written.push(...pieces);
      this.bufferedBytes++;
      return true;
    },
  };
  const { sender } = senderTo(writer);
  const offsetOfNext = (): number => {
    sender.send(ALIVE);
    return written.at(-1)!.byteOffset;
  };
  // The first message needs no block.
  sender.send(ALIVE);
  assert.equal(offsetOfNext(), 0);
  assert.notEqual(offsetOfNext(), 0);
  writer.bufferedBytes = 0;
  assert.equal(offsetOfNext(), 0);
  const unsent = written.at(-1)!;
  const content = unsent.slice();
  sender.close();
  writer.bufferedBytes = 0;
  sender.send(response(9));
  assert.deepEqual(unsent, content);
});
