import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import { fakeCluster } from '../../../../../tests/support/fixtures/proxy/fake-unary.ts';
import { ProxyCounters } from '../proxy-counters.ts';
import { Upstream } from '../upstream.ts';
import { JoinedRanges } from './joined-ranges.ts';
import { traitsOf } from './method-traits.ts';

const METADATA = Object.freeze([]);

function scene() {
  const { engine, calls } = fakeCluster(3, new ManualClock());
  const counters = new ProxyCounters();
  const ranges = new JoinedRanges(new Upstream(engine, { log: () => {} }), counters);
  const answers: string[] = [];
  const ask = (name: string, key = 1): (() => void) =>
    ranges.ask(
      { ...traitsOf('/etcdserverpb.KV/Range'), request: Uint8Array.of(key), metadata: METADATA },
      {
        onResponse: (message) => answers.push(`${name} ${message[0]}`),
        onFailure: ({ message }) => answers.push(`${name} ${message}`),
      },
    );
  return { calls, counters, answers, ask };
}

test('equal ranges share one request that is sent after all of them arrived', () => {
  const { calls, counters, answers, ask } = scene();
  for (const name of ['a', 'b', 'c']) ask(name);
  ask('other', 2);
  assert.equal(calls.length, 2);
  calls[0]!.answer(Uint8Array.of(1));
  // The first one's response may be older than the others' questions.
  assert.deepEqual(answers, ['a 1']);
  assert.equal(calls.length, 3);
  calls[2]!.answer(Uint8Array.of(2));
  assert.deepEqual(answers, ['a 1', 'b 2', 'c 2']);
  assert.deepEqual([counters.rangesAsked, counters.rangesJoined, counters.rangesOpen], [3, 1, 1]);
});

test('a cancelled range does not cancel the others', () => {
  const { calls, counters, answers, ask } = scene();
  const giveUpFirst = ask('a');
  const giveUpSecond = ask('b');
  ask('c');
  giveUpSecond();
  giveUpFirst();
  assert.equal(calls[0]!.isCancelled, true);
  calls[1]!.answer(Uint8Array.of(3));
  assert.deepEqual(answers, ['c 3']);
  assert.equal(counters.rangesOpen, 0);
});

test('all ranges that share a request share its error', () => {
  const { calls, answers, ask } = scene();
  ask('a');
  ask('b');
  ask('c');
  calls[0]!.answer(Uint8Array.of(1));
  calls[1]!.fail(7, 'denied');
  assert.deepEqual(answers, ['a 1', 'b denied', 'c denied']);
});
