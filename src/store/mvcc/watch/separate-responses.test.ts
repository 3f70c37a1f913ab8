import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Fixture, type Probe, Reader } from '../../../../tests/support/fixtures/mvcc/watch-fixture.ts';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { SEPARATE_RESPONSES_MAX, SEPARATE_WATCHERS_MAX } from './limits.ts';

const key = encodeUtf8('k');

function burst(f: Fixture, count: number): void {
  for (let i = 0; i < count; i++) f.history.txn([{ kind: 'put', key, value: key }]);
}

function joinedCount(probes: readonly Probe[]): number {
  for (const probe of probes) probe.checkComplete();
  return probes.flatMap(({ responses }) => responses).filter(({ events }) => events > 1).length;
}

function afterBurst(watcherCount: number, revisions: number): Probe[] {
  const f = new Fixture();
  const probes = Array.from({ length: watcherCount }, () => f.watch({ key }));
  burst(f, revisions);
  f.turns();
  return probes;
}

test('watchers that keep up get each revision of a burst in a response with that revision', () => {
  for (const [watcherCount, revisions] of [
    [20, 5],
    [20, 1000],
    [SEPARATE_WATCHERS_MAX, 10],
  ] as const) {
    const probes = afterBurst(watcherCount, revisions);
    assert.equal(joinedCount(probes), 0);
    assert.ok(probes.at(-1)!.responses.every(({ revision }, at) => revision === at + 2));
  }
});

test('writes to other keys are no backlog', () => {
  const f = new Fixture();
  const probes = Array.from({ length: 300 }, () => f.watch({ key }));
  burst(f, 5);
  for (let i = 0; i < 1000; i++) f.history.txn([{ kind: 'put', key: encodeUtf8('other'), value: key }]);
  f.turns();
  assert.equal(joinedCount(probes), 0);
});

test('a crowd of stalled watchers gets joined revisions, and prompt ones beside it do not', () => {
  const f = new Fixture();
  const reader = Object.assign(new Reader(), { ready: false });
  const stalled = Array.from({ length: 2 * SEPARATE_WATCHERS_MAX }, () => f.watch({ key }, reader));
  burst(f, 1);
  f.turns();
  const prompt = Array.from({ length: 20 }, () => f.watch({ key }));
  burst(f, 5);
  f.turns();
  f.drain(reader);
  f.turns();
  assert.deepEqual([joinedCount(stalled), joinedCount(prompt)], [stalled.length, 0]);
});

test('revisions are joined for a crowd, and for a long backlog', () => {
  assert.ok(joinedCount(afterBurst(2 * SEPARATE_WATCHERS_MAX, 2)) > SEPARATE_WATCHERS_MAX);
  assert.ok(joinedCount(afterBurst(64, SEPARATE_RESPONSES_MAX / 32)) > 0);
});

test('a watcher gets its history joined, and after a short congestion single revisions', () => {
  const f = new Fixture();
  burst(f, 5);
  const probe = f.watch({ key, startRevision: 1 });
  f.turns();
  probe.reader.room = 1;
  burst(f, 3);
  f.turns();
  f.drain(probe.reader);
  f.turns();
  assert.deepEqual(
    probe.responses.map(({ events }) => events),
    [5, 1, 1, 1],
  );
});
