import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import { type FakeCluster, fakeCluster } from '../../../../../tests/support/fixtures/proxy/fake-unary.ts';
import { Reason } from '../../../../rpc/wire/index.ts';
import { Upstream } from '../upstream.ts';
import { traitsOf } from './method-traits.ts';
import { UnaryForward } from './unary-forward.ts';

const UNAVAILABLE = 14;

interface Scene extends FakeCluster {
  readonly clock: ManualClock;
  readonly outcomes: string[];
  readonly forward: UnaryForward;
}

function ask(path: string, memberCount = 3, timeoutMs = Number.POSITIVE_INFINITY): Scene {
  const clock = new ManualClock();
  const cluster = fakeCluster(memberCount, clock);
  const outcomes: string[] = [];
  const forward = new UnaryForward(new Upstream(cluster.engine, { log: () => {} }), {
    ...traitsOf(path),
    request: new Uint8Array(1),
    metadata: [],
    deadlineAt: clock.now() + timeoutMs,
    onResponse: (_message, start, end) => outcomes.push(`answer of ${end - start}`),
    onFailure: ({ code, message }) => outcomes.push(`${code} ${message}`),
  });
  return { ...cluster, clock, outcomes, forward };
}

test('a read is retried at another member when its connection is lost', () => {
  const { calls, clock, outcomes } = ask('/etcdserverpb.KV/Range');
  calls[0]!.fail(UNAVAILABLE, 'connection lost');
  clock.advance(100);
  assert.equal(calls.length, 2);
  assert.notEqual(calls[1]!.member, calls[0]!.member);
  calls[1]!.answer(new Uint8Array(5));
  assert.deepEqual(outcomes, ['answer of 5']);
});

test('a write that may have been done is not repeated, one that was refused is', () => {
  const lost = ask('/etcdserverpb.KV/Put');
  lost.calls[0]!.fail(UNAVAILABLE, 'connection lost');
  lost.clock.advance(100);
  assert.deepEqual(lost.outcomes, ['14 connection lost']);
  assert.equal(lost.calls.length, 1);
  const refused = ask('/etcdserverpb.KV/Put');
  refused.calls[0]!.fail(Reason.NO_LEADER.code, Reason.NO_LEADER.message);
  refused.clock.advance(100);
  refused.calls[1]!.answer();
  assert.deepEqual(refused.outcomes, ['answer of 0']);
});

test("each attempt tells its member the rest of the caller's timeout", () => {
  const { calls, clock } = ask('/etcdserverpb.KV/Put', 3, 2000);
  clock.advance(500);
  calls[0]!.fail(Reason.NO_LEADER.code, Reason.NO_LEADER.message);
  clock.advance(100);
  assert.equal(calls[0]!.timeoutMs, 2000);
  assert.ok(calls[1]!.timeoutMs >= 1400 && calls[1]!.timeoutMs < 1500, `${calls[1]!.timeoutMs}`);
});

test('errors keep their codes and texts, and a call that no member can serve times out', () => {
  const { PERMISSION_DENIED, NO_LEADER } = Reason;
  const denied = ask('/etcdserverpb.KV/Range');
  denied.calls[0]!.fail(PERMISSION_DENIED.code, PERMISSION_DENIED.message);
  assert.deepEqual(denied.outcomes, ['7 etcdserver: permission denied']);
  const leaderless = ask('/etcdserverpb.KV/Range');
  for (let i = 0; leaderless.outcomes.length === 0 && i < 100; i++) {
    leaderless.calls.at(-1)!.fail(NO_LEADER.code, NO_LEADER.message);
    leaderless.clock.advance(1000);
  }
  assert.deepEqual(leaderless.outcomes, ['14 etcdserver: no leader']);
  assert.ok(leaderless.clock.now() < 10_000);
});

test('a lock call is retried even after a long wait', () => {
  const { calls, clock, outcomes } = ask('/v3lockpb.Lock/Lock');
  clock.advance(60_000);
  calls[0]!.fail(UNAVAILABLE, 'connection lost');
  clock.advance(100);
  calls[1]!.answer();
  assert.deepEqual(outcomes, ['answer of 0']);
});

test('the leader is looked for where only it can do it', () => {
  const { calls, outcomes } = ask('/etcdserverpb.Maintenance/MoveLeader');
  const { NOT_LEADER } = Reason;
  calls[0]!.fail(NOT_LEADER.code, NOT_LEADER.message);
  calls[1]!.fail(NOT_LEADER.code, NOT_LEADER.message);
  calls[2]!.answer();
  assert.deepEqual(new Set(calls.map(({ member }) => member)).size, 3);
  assert.deepEqual(outcomes, ['answer of 0']);
});

test('a call that is given up is given up at the member, too', () => {
  const { calls, forward, outcomes } = ask('/etcdserverpb.KV/Range');
  forward.cancel();
  assert.equal(calls[0]!.isCancelled, true);
  calls[0]!.fail(1, 'cancelled');
  assert.deepEqual(outcomes, []);
});
