import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  etcdFormats,
  FollowerFixture,
  KeptNetwork,
} from '../../../../tests/support/fixtures/server/follower-fixture.ts';
import { EMPTY_BYTES, Prng } from '../../../base/stdx/index.ts';
import type { SnapshotMessage } from '../../../raft/index.ts';
import { SNAPSHOT_RETRY_MS, SNAPSHOT_SENDS_MAX } from '../limits.ts';
import { SnapshotSender } from './snapshot-sender.ts';

async function setUp() {
  const fixture = new FollowerFixture(new Prng(3), 'm1', { snapshotCount: 1000 });
  await fixture.run();
  await fixture.feed(50);
  await fixture.flushed();
  const network = new KeptNetwork();
  const reports: [bigint, boolean][] = [];
  const sender = new SnapshotSender({
    machine: fixture.member.machine,
    network,
    snapshots: etcdFormats().snapshots,
    clock: fixture.clock,
    sink: { log() {} },
    pace: () => 0,
    keptLogBytes: () => 0,
    report: (peer, ok) => reports.push([peer, ok]),
  });
  const message = (to: bigint): SnapshotMessage => {
    const snapshot = sender.offer();
    assert.ok(snapshot !== null);
    return { kind: 'snapshot', from: 1n, to, term: 2, snapshot };
  };
  /** A database is laid out before the network gets it. */
  const sent = (count: number): Promise<void> => fixture.until(() => network.snapshots.length >= count);
  return { fixture, network, reports, sender, message, sent };
}

test('a snapshot is sent from a view of the backend, and the result is reported', async () => {
  const { fixture, network, reports, sender, message, sent } = await setUp();
  assert.equal(sender.offer()!.index, 50);
  assert.equal(sender.offer()!.data.length, 0);
  sender.send(message(7n));
  await sent(1);
  assert.equal(network.snapshots.length, 1);
  const [{ message: announced, body, done }] = network.snapshots as [(typeof network.snapshots)[0]];
  assert.deepEqual([announced.to, announced.snapshot.index, announced.snapshot.term], [7n, 50, 2]);
  // The view is unaffected by later commits.
  await fixture.feed(80);
  await fixture.flushed();
  while ((await fixture.finish(body.next())) !== undefined);
  done(true);
  assert.deepEqual(reports, [[7n, true]]);
  assert.deepEqual([sender.sentCount, sender.failedCount, sender.sendingCount], [1, 0, 0]);
  await fixture.close();
});

test('it waits until the backend has reached the promised index, and sends the state at that time', async () => {
  const { fixture, network, sender, message, sent } = await setUp();
  await fixture.feed(60);
  const promised = message(7n);
  assert.equal(promised.snapshot.index, 60);
  sender.send(promised);
  assert.equal(network.snapshots.length, 0);
  sender.noteDurable(59);
  await fixture.feed(90);
  await fixture.flushed();
  assert.equal(network.snapshots.length, 0);
  sender.noteDurable(90);
  await sent(1);
  assert.equal(network.snapshots[0]!.message.snapshot.index, 90);
  sender.stop();
  await fixture.close();
});

test('one at a time to each, and few at a time; the others come again', async () => {
  const { fixture, network, reports, sender, message, sent } = await setUp();
  sender.send(message(1n));
  sender.send(message(1n));
  assert.deepEqual(reports, [[1n, false]]);
  for (let to = 2n; to <= BigInt(SNAPSHOT_SENDS_MAX) + 1n; to++) sender.send(message(to));
  assert.deepEqual(reports.at(-1), [BigInt(SNAPSHOT_SENDS_MAX) + 1n, false]);
  await sent(SNAPSHOT_SENDS_MAX);
  assert.equal(network.snapshots.length, SNAPSHOT_SENDS_MAX);
  network.snapshots[0]!.done(false);
  assert.deepEqual(reports.splice(0).at(-1), [1n, false]);
  sender.send(message(1n));
  assert.deepEqual(reports, [[1n, false]], 'not at once');
  fixture.clock.advance(SNAPSHOT_RETRY_MS);
  sender.send(message(1n));
  await sent(SNAPSHOT_SENDS_MAX + 1);
  sender.stop();
  for (const { done } of network.snapshots.slice(1)) done(false);
  assert.equal(sender.offer(), null);
  await fixture.close();
});

test('a stop releases all views and reports nothing further', async () => {
  const { fixture, network, reports, sender, message, sent } = await setUp();
  sender.send(message(1n));
  await sent(1);
  await fixture.feed(70);
  sender.send({ ...message(2n), snapshot: { ...message(2n).snapshot, data: EMPTY_BYTES } });
  sender.stop();
  const next = network.snapshots[0]!.body.next();
  await assert.rejects(fixture.finish(next), /closed/);
  network.snapshots[0]!.done(false);
  sender.noteDurable(70);
  assert.equal(network.snapshots.length, 1);
  assert.deepEqual(reports, []);
  await fixture.close();
});

test('a database that is ahead of its index is not sent until the index has caught up', async () => {
  const { fixture, network, sender, message, sent } = await setUp();
  Object.defineProperty(fixture.member.machine, 'contentIndex', { value: 60 });
  sender.noteInstalled();
  sender.send(message(7n));
  await fixture.feed(60);
  await fixture.flushed();
  sender.noteDurable(60);
  await sent(1);
  assert.equal(network.snapshots[0]!.message.snapshot.index, 60);
  sender.stop();
  await fixture.close();
});
