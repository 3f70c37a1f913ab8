import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { MemoryBudget } from './memory-budget.ts';

const MIB = 2 ** 20;

/** A member of 256 MiB, whose data may take 100 MiB. */
function smallMember(heapBytes = 256 * MIB) {
  const clock = new ManualClock();
  const store = { neededBytes: 0, lingeringBytes: 0, compactedRevision: 1, finishedCompactRevision: 1 };
  const lessor = { count: 0, attachedCount: 0 };
  const machine = { memory: 256 * MIB, resizes: 0 };
  const warnings: unknown[] = [];
  const sink = { log: (_level: string, _message: string, fields: unknown) => void warnings.push(fields) };
  const watchers = { watcherBytes: 0, shed: (bytes: number) => void (watchers.watcherBytes -= bytes) };
  const connections = { bytes: 0, heapBytes: 0, shed: (bytes: number) => void (connections.bytes -= bytes) };
  const budget = new MemoryBudget({
    store,
    lessor,
    watchers,
    clock,
    sink,
    connections,
    readMemory: () => ({ bytes: machine.memory, heapBytes, source: 'cgroup' }),
    onResize: () => machine.resizes++,
  });
  const isFullAt = (mebibytes: number): boolean => {
    store.neededBytes = mebibytes * MIB;
    budget.update();
    return budget.isFull;
  };
  return { budget, clock, store, lessor, watchers, connections, machine, warnings, isFullAt };
}

test('a member warns well before it is full, and seldom', () => {
  const { isFullAt, warnings, clock } = smallMember();
  assert.deepEqual([isFullAt(70), warnings.length], [false, 0]);
  assert.deepEqual([isFullAt(80), isFullAt(99), isFullAt(101)], [false, false, true]);
  assert.deepEqual(warnings, [
    { 'data-memory': '84 MB', 'data-memory-limit': '105 MB', memory: '256 MiB', 'memory-needed': '320 MiB' },
  ]);
  clock.advance(600_000);
  isFullAt(90);
  assert.equal(warnings.length, 2);
});

test('a compaction that is running excuses a little more', () => {
  const { isFullAt, store, budget } = smallMember();
  store.compactedRevision = 2;
  assert.deepEqual([isFullAt(109), budget.isBelow(0.9), isFullAt(111)], [false, false, true]);
  store.finishedCompactRevision = 2;
  assert.equal(isFullAt(109), true);
});

test('after all keys were deleted and compacted, some writes are possible, however far the keys exceed the limit', () => {
  const { isFullAt, store, budget } = smallMember();
  assert.equal(isFullAt(140), true);
  Object.assign(store, { compactedRevision: 2, finishedCompactRevision: 2, lingeringBytes: 120 * MIB });
  assert.deepEqual([isFullAt(130), isFullAt(139), budget.isBelow(0.9)], [false, false, true]);
  assert.deepEqual([isFullAt(141), budget.isBelow(0.9)], [true, false]);
});

test('a container that is enlarged has room at once', () => {
  const { isFullAt, machine } = smallMember();
  assert.equal(isFullAt(101), true);
  machine.memory *= 2;
  assert.equal(isFullAt(101), false);
});

test('every budget follows a resize, but not beyond the heap', () => {
  const { budget, clock, machine } = smallMember();
  const before = budget.plan;
  machine.memory = 4096 * MIB;
  clock.advance(10_000);
  budget.update();
  assert.ok(budget.plan.responseBytes > 1024 * MIB && budget.plan.recordCacheBytes > before.recordCacheBytes);
  assert.deepEqual([budget.plan.leaseBytes < 256 * MIB, machine.resizes], [true, 1]);
});

test('in a small heap, leases fill the member and watchers are refused long before the memory is used', () => {
  const { budget, isFullAt, lessor, watchers, warnings } = smallMember(112 * MIB);
  lessor.count = 90_000;
  assert.deepEqual([isFullAt(10), budget.hasRoomFor('watchers', 1000)], [false, true]);
  assert.match(JSON.stringify(warnings), /"heap-limit":"112 MiB","heap-needed":"126 MiB"/);
  watchers.watcherBytes = 30 * MIB;
  assert.deepEqual([isFullAt(10), budget.hasRoomFor('watchers', 1000)], [false, false]);
  assert.equal(Math.round(watchers.watcherBytes / MIB), 15);
  lessor.count = 100_000;
  assert.deepEqual([isFullAt(10), budget.dataBytes > budget.limitBytes], [true, true]);
});

test('leaked watchers leave room for connections, and the largest holder gives way to the data', () => {
  const { budget, isFullAt, watchers, connections } = smallMember();
  Object.assign(connections, { bytes: 90 * MIB, heapBytes: 20 * MIB });
  watchers.watcherBytes = 32 * MIB;
  isFullAt(0);
  assert.deepEqual(
    [budget.hasRoomFor('watchers', 1000), budget.hasRoomFor('connections', 1000)],
    [false, true],
  );
  const sizesAt = (data: number) => [
    isFullAt(data),
    ...[watchers.watcherBytes, connections.bytes].map((n) => Math.round(n / MIB)),
  ];
  assert.deepEqual(sizesAt(40), [false, 32, 59]);
  assert.deepEqual(sizesAt(99), [false, 22, 10]);
});

test('leases count', () => {
  const { isFullAt, lessor } = smallMember();
  lessor.count = 300_000;
  assert.equal(isFullAt(0), true);
});

test('watchers raise no alarm: new ones are refused, and then old ones cancelled, as the data grows', () => {
  const { isFullAt, budget, watchers } = smallMember();
  watchers.watcherBytes = 100 * MIB;
  const stateAt = (mebibytes: number) => [
    isFullAt(mebibytes),
    budget.hasRoomFor('watchers', 1000),
    Math.round(watchers.watcherBytes / MIB),
  ];
  assert.deepEqual(stateAt(20), [false, true, 100]);
  assert.deepEqual(stateAt(30), [false, false, 100]);
  assert.deepEqual(stateAt(99), [false, false, 32]);
  watchers.watcherBytes = MIB;
  assert.deepEqual(stateAt(140), [true, true, 1]);
});

test('data that was found at the start may grow a little, up to a fixed ceiling', () => {
  for (const [found, limit] of [
    [99, 100],
    [107, 117],
    [200, 131],
  ] as const) {
    const { isFullAt, budget } = smallMember();
    isFullAt(found);
    budget.tolerate();
    assert.deepEqual([isFullAt(limit), isFullAt(limit + 1)], [false, true], `${found}`);
  }
});
