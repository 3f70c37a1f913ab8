import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FakeClient, TrafficFixture } from '../../../../tests/support/fixtures/api/traffic-fixture.ts';
import { READ_WAIT_MS_MAX } from './limits.ts';

const MB = 1_000_000;

function setUp() {
  const fixture = new TrafficFixture({ responseBytesMax: 40 * MB });
  const { responses, unsent } = fixture.traffic;
  const leaveUnread = ({ connection }: FakeClient, bytes: number): void => {
    connection.unsentBytes += bytes;
    unsent.add(connection, bytes);
  };
  const waitFor = ({ share, call: newCall }: FakeClient, bytes: number, call = newCall()) => {
    const waiting = { call, hasRun: false };
    const run = (): void => {
      waiting.hasRun = true;
    };
    responses.wait(share, { call, bytes, mayGrow: true, requestBytes: 0, run });
    return waiting;
  };
  return { fixture, responses, leaveUnread, waitFor };
}

test('a large response waits until others have been read, and a small one does not', () => {
  const { fixture, responses, leaveUnread, waitFor } = setUp();
  const [slow, other] = [fixture.client(), fixture.client()];
  leaveUnread(slow, 40 * MB);
  const mayThey = [
    responses.maySend(other.call(), MB),
    responses.maySend(other.call(), 100),
    responses.maySend(slow.call(), 100),
  ];
  assert.deepEqual(mayThey, [false, true, false]);
  const waiting = waitFor(other, MB);
  fixture.pass(100);
  assert.equal(waiting.hasRun, false);
  slow.connection.unsentBytes -= 5 * MB;
  assert.equal(responses.maySend(other.call(), MB), false, 'nobody passes those that wait');
  fixture.pass(5);
  assert.deepEqual(
    [waiting.hasRun, responses.maySend(waiting.call, MB), responses.usedBytes],
    [true, true, 35 * MB],
  );
});

test('a response that is larger than the limit is sent once it has all the memory', () => {
  const { fixture, responses, waitFor } = setUp();
  const client = fixture.client();
  assert.equal(responses.maySend(client.call(), 50 * MB), false);
  const waiting = waitFor(client, 50 * MB);
  fixture.pass(100);
  assert.deepEqual([waiting.hasRun, responses.maySend(waiting.call, 50 * MB)], [true, true]);
});

test('a client that does not read is evicted, but only when memory is short, and a slow one is not', () => {
  const { fixture, leaveUnread, waitFor } = setUp();
  const [stalled, slow] = [fixture.client(), fixture.client()];
  leaveUnread(stalled, 10 * MB);
  leaveUnread(slow, 30 * MB);
  fixture.pass(6000);
  assert.equal(stalled.connection.isEvicted, false);
  const waiting = waitFor(fixture.client(), 8 * MB);
  for (let i = 0; i < 11; i++) {
    slow.connection.unsentBytes -= 100_000;
    fixture.pass(500);
  }
  assert.deepEqual(
    [stalled.connection.isEvicted, slow.connection.isEvicted, waiting.hasRun],
    [true, false, true],
  );
});

test('growing responses share a quarter, and one at a time may use the rest', () => {
  const { fixture, responses } = setUp();
  const [a, b, c] = [fixture.client().call(), fixture.client().call(), fixture.client().call()];
  const claims = [
    responses.claim(a, 6 * MB, true),
    responses.claim(b, 6 * MB, true),
    responses.claim(c, 6 * MB, true),
  ];
  assert.deepEqual([claims, responses.isLargest(b)], [[true, true, false], true]);
  assert.deepEqual(
    [responses.claim(b, 30 * MB, true), responses.claim(c, 3 * MB), responses.claim(b, 32 * MB, true)],
    [true, true, false],
  );
  b.finish(1, 'cancelled');
  assert.deepEqual([responses.claim(a, 30 * MB, true), responses.usedBytes], [true, 33 * MB]);
});

test('the largest response goes before the queue, and is refused if memory stays short', () => {
  const { fixture, responses, leaveUnread, waitFor } = setUp();
  const [slow, client] = [fixture.client(), fixture.client()];
  const largest = client.call();
  assert.ok(responses.claim(largest, 15 * MB, true));
  leaveUnread(slow, 20 * MB);
  const [first, second] = [waitFor(client, 30 * MB, largest), waitFor(fixture.client(), MB)];
  for (let ms = 0; ms <= READ_WAIT_MS_MAX; ms += 500) {
    assert.equal(second.hasRun, false);
    slow.connection.unsentBytes -= 100_000;
    fixture.pass(ms === 0 ? 1 : 500);
  }
  fixture.pass(10);
  assert.deepEqual(
    [first.hasRun, largest.status, second.hasRun],
    [false, '2 etcdserver: too many requests', true],
  );
});

test('the response to a write that has outgrown all memory is dropped, with an error that says it was applied', () => {
  const { fixture, responses, leaveUnread } = setUp();
  const client = fixture.client();
  leaveUnread(client, 45 * MB);
  const call = client.call();
  assert.deepEqual([responses.endWrite(client.call(), MB), responses.endWrite(call, 10 * MB)], [true, false]);
  assert.match(call.status!, /^2 etcdserver: the request was applied/);
});

test('a response that does not fit holds smaller ones back for a second, and no longer', () => {
  const { fixture, leaveUnread, waitFor } = setUp();
  leaveUnread(fixture.client(), 30 * MB);
  const [large, small] = [waitFor(fixture.client(), 20 * MB), waitFor(fixture.client(), MB)];
  fixture.pass(900);
  assert.equal(small.hasRun, false);
  fixture.pass(200);
  assert.deepEqual([large.hasRun, small.hasRun], [false, true]);
});
