import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FakeClient, TrafficFixture } from '../../../../tests/support/fixtures/api/traffic-fixture.ts';
import type { Waiter } from '../../server/index.ts';
import { PROTECTED_WRITE_LOAD_MIN, WRITE_COST, WRITE_LOAD_MAX } from './limits.ts';

const WIDE = WRITE_LOAD_MAX / WRITE_COST;
const TIMEOUT_MS = 7000;

function setUp() {
  const fixture = new TrafficFixture();
  const { writes } = fixture.traffic;
  const proposed: Waiter[] = [];
  const write = ({ share, call: newCall }: FakeClient, count = 1) =>
    Array.from({ length: count }, () => {
      const call = newCall();
      const pass = (): void => void proposed.push(writes.pass(call, share, WRITE_COST));
      if (writes.admits(share, WRITE_COST)) pass();
      else
        writes.wait(share, {
          call,
          requestBytes: 100,
          deadline: fixture.clock.now() + TIMEOUT_MS,
          run: pass,
        });
      return call;
    });
  /** Answers all that are proposed after `ms`, and returns how many are proposed then. */
  const respondAfter = (ms: number): number => {
    fixture.clock.advance(ms);
    for (const waiter of proposed.splice(0)) waiter.reply(new Uint8Array(0), 0, 0);
    fixture.clock.runDeferred();
    return proposed.length;
  };
  return { fixture, proposed, write, respondAfter };
}

test('a single client has thousands of writes in progress, and the rest follow', () => {
  const { fixture, proposed, write, respondAfter } = setUp();
  const calls = write(fixture.client(), WIDE + 5);
  assert.deepEqual([proposed.length, respondAfter(1), respondAfter(1)], [WIDE, 5, 0]);
  assert.ok(calls.every(({ status }) => status === '0'));
});

test('a light client passes the queue, and narrows the gate to what the latency needs', () => {
  const { fixture, proposed, write, respondAfter } = setUp();
  const [heavy, light] = [fixture.client(), fixture.client()];
  for (let period = 0; period < 3; period++) fixture.load(heavy);
  write(heavy, 2 * WIDE);
  write(light);
  assert.equal(proposed.length, WIDE + 1);
  assert.equal(respondAfter(1), PROTECTED_WRITE_LOAD_MIN / WRITE_COST);
  assert.deepEqual([40, 40, 40, 40, 40].map(respondAfter), [200, 400, 500, 500, 500]);
  assert.equal(respondAfter(1), PROTECTED_WRITE_LOAD_MIN / WRITE_COST);
});

test('hundreds of light clients cannot pass without limit', () => {
  const { fixture, proposed, write } = setUp();
  const heavy = fixture.client();
  for (let period = 0; period < 3; period++) fixture.load(heavy);
  write(heavy, WIDE);
  for (let n = 0; n < 500; n++) write(fixture.client(), 40);
  assert.ok(proposed.length > WIDE && proposed.length < 2 * WIDE, `${proposed.length} writes`);
});

test('a slow disk narrows the gate for everybody', () => {
  const { fixture, write, respondAfter } = setUp();
  write(fixture.client(), 2 * WIDE);
  assert.deepEqual([respondAfter(3000), respondAfter(3000)], [WIDE / 2, WIDE / 4]);
});

test('the gate narrows if the load makes writes slow, and not if they are slow without it', () => {
  for (const [firstMs, expected] of [
    [100, WIDE / 2],
    [800, WIDE],
  ] as const) {
    const { fixture, proposed, write } = setUp();
    const respond = (count: number, ms: number): void => {
      fixture.clock.advance(ms);
      for (const waiter of proposed.splice(0, count)) waiter.reply(new Uint8Array(0), 0, 0);
      fixture.clock.runDeferred();
    };
    write(fixture.client(), 3 * WIDE);
    respond(WIDE / 2, firstMs);
    respond(WIDE, 1000);
    assert.equal(proposed.length, expected);
  }
});

test('a write that waits too long is never proposed, and times out if there is no leader', () => {
  for (const [hasLeader, status] of [
    [true, '2 etcdserver: too many requests'],
    [false, '14 etcdserver: request timed out'],
  ] as const) {
    const { fixture, write, respondAfter } = setUp();
    fixture.hasLeader = hasLeader;
    const last = write(fixture.client(), WIDE + 1).at(-1)!;
    fixture.clock.advance(TIMEOUT_MS);
    assert.equal(last.status, undefined);
    assert.deepEqual([respondAfter(500), last.status], [0, status]);
  }
});

test('no waiting write passes while there is no leader', () => {
  const { fixture, write, respondAfter } = setUp();
  write(fixture.client(), WIDE + 5);
  fixture.hasLeader = false;
  assert.equal(respondAfter(1000), 0);
  fixture.hasLeader = true;
  assert.equal(respondAfter(500), 5);
});

test('writes that were lost with the old leader do not hold up those for the new one', () => {
  const { fixture, proposed, write, respondAfter } = setUp();
  const client = fixture.client();
  write(client, WIDE + 5);
  const lost = proposed.splice(0);
  fixture.hasLeader = false;
  fixture.term++;
  assert.equal(respondAfter(1000), 0);
  fixture.hasLeader = true;
  assert.equal(respondAfter(1000), 5);
  // Their timeouts free no room a second time.
  for (const waiter of lost) waiter.finish(14, 'timed out');
  write(client, 2 * WIDE);
  assert.equal(proposed.length, WIDE);
});
