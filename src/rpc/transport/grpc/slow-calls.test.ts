import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { MethodCounters } from './call-counters.ts';
import { SlowCalls, type TimedCall } from './slow-calls.ts';

class World {
  readonly clock = new ManualClock();
  readonly lines: [string, Readonly<Record<string, unknown>>][] = [];
  readonly slow = new SlowCalls(
    this.clock,
    { log: (_level, message, fields) => void this.lines.push([message, fields ?? {}]) },
    300,
    100,
  );

  counters = new MethodCounters(false);

  begin() {
    return {
      head: { counters: this.counters },
      path: '/etcdserverpb.KV/Put',
      remoteAddress: '127.0.0.1:1',
      dispatchedAt: this.slow.begin(),
      requestBytes: 12,
      receiveMs: 0,
    } as unknown as TimedCall;
  }

  /** The turn ends, and time passes before the next. */
  rest(ms: number): void {
    this.clock.runDeferred();
    this.clock.advance(ms);
  }
}

test("a slow call is logged with etcd's fields", () => {
  const world = new World();
  const call = world.begin();
  world.rest(301);
  world.slow.end(call, 0, 30);
  assert.deepEqual(world.lines, [
    [
      'request stats',
      {
        'time spent': '301.000ms',
        remote: '127.0.0.1:1',
        'response type': '/etcdserverpb.KV/Put',
        'request size': 12,
        'response size': 30,
        code: 0,
      },
    ],
  ]);
});

test('one that took as long as it may is not', () => {
  const world = new World();
  const call = world.begin();
  world.rest(300);
  world.slow.end(call, 0, 30);
  world.rest(0);
  assert.deepEqual(world.lines, []);
});

test('a long iteration is logged once, however many calls it served', () => {
  const world = new World();
  for (let i = 0; i < 3; i++) {
    const call = world.begin();
    world.clock.advance(150);
    world.slow.end(call, 0, 30);
  }
  world.rest(0);
  assert.deepEqual(world.lines, [
    ['requests were held up', { took: '450.000ms', 'expected-duration': '300ms', 'request count': 3 }],
  ]);
  world.begin();
  world.rest(0);
  assert.equal(world.lines.length, 1, 'the next turn is another');
});

test('an overload does not fill the log', () => {
  const world = new World();
  const calls = Array.from({ length: 1000 }, () => world.begin());
  world.rest(500);
  for (const call of calls) world.slow.end(call, 0, 0);
  assert.equal(world.lines.length, 10);
  world.rest(10_000);
  world.slow.end(calls[0]!, 0, 0);
  const [summary, next] = world.lines.slice(10);
  assert.deepEqual([summary![1], next![0]], [{ count: 1000 - 10 }, 'request stats']);
});

test('calls from earlier iterations are timed by their age, and others by their share of the iteration', () => {
  const world = new World();
  const { answered, refused } = world.counters.times;
  const early = world.begin();
  world.rest(40);
  world.slow.end(early, 0, 1);
  for (const code of [0, 0, 5]) world.slow.end(world.begin(), code, 1);
  assert.equal(answered.callSeconds.count, 1, 'the others are counted when the turn is over');
  world.clock.advance(8);
  world.clock.runDeferred();
  assert.deepEqual([answered.callSeconds.count, refused.callSeconds.count], [3, 1]);
  const rounded = (seconds: number): number => Math.round(seconds * 1e6) / 1e6;
  assert.deepEqual([answered.callSeconds.sum, refused.callSeconds.sum].map(rounded), [0.044, 0.002]);
  assert.deepEqual([answered.workSeconds.count, rounded(answered.workSeconds.sum)], [3, 0.006]);
});

test('slow ranges are logged as slow reads, once per iteration', () => {
  const world = new World();
  world.counters = new MethodCounters(false, '/etcdserverpb.KV/Range');
  const waited = world.begin();
  world.rest(101);
  world.slow.end(waited, 0, 7);
  world.rest(1);
  for (const bytes of [10, 30, 20]) world.slow.end(world.begin(), 0, bytes);
  world.clock.advance(150);
  world.rest(1);
  world.slow.end(world.begin(), 0, 40);
  world.rest(1);
  assert.deepEqual(
    world.lines.map(([message, fields]) => [
      message,
      fields['took'],
      fields['prefix'],
      fields['response size'],
    ]),
    [
      ['apply request took too long', '101ms', 'read-only range ', 7],
      ['apply request took too long', '150ms', 'read-only range ', 30],
    ],
  );
});
