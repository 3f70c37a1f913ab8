import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { budgetOf } from '../../../../tests/support/fixtures/server/member-fixture.ts';
import { StateMachineFixture } from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { AlarmRequest, AlarmType, RequestKind } from '../../../rpc/wire/index.ts';
import { QUOTA_BYTES_DEFAULT } from '../limits.ts';
import { Quota } from '../maintenance/quota.ts';
import { NO_NETWORK } from '../peer-network.ts';
import type { Waiter } from '../waiter.ts';
import { StorageGuard } from './storage-guard.ts';

class FakeBackend {
  inUseBytes = 0;
  asked = 0;

  size(): { allocatedBytes: number; inUseBytes: number } {
    this.asked++;
    return { allocatedBytes: 1e12, inUseBytes: this.inUseBytes };
  }
}

const lines: string[] = [];
const sink = { log: (_level: string, message: string): void => void lines.push(message) };

/** Records that fill their pages, so that the pages are what counts. */
const DENSE = { recordBytes: Number.POSITIVE_INFINITY, store: { halfPageRecords: 0 } };

test('the quota measures once after a commit, and requests that add nothing pass', () => {
  const backend = new FakeBackend();
  const quota = new Quota(1000, backend, DENSE, sink);
  assert.equal(quota.hasRoomFor(999), true);
  backend.inUseBytes = 2000;
  assert.deepEqual([quota.hasRoomFor(1), backend.asked], [true, 1]);
  quota.noteCommitted();
  assert.deepEqual([quota.hasRoomFor(1), quota.hasRoomFor(0)], [false, true]);
  backend.inUseBytes = 500;
  assert.deepEqual([quota.hasRoomFor(499), quota.hasRoomFor(500)], [true, false], 'room without a commit');
});

test('the quota counts the records, but at least two thirds of the pages in use and at most all', () => {
  const backend = new FakeBackend();
  backend.inUseBytes = 1200;
  const quotaWith = (recordBytes: number): Quota => new Quota(1000, backend, { ...DENSE, recordBytes }, sink);
  assert.deepEqual(
    [100, 900, 1300].map((recordBytes) => quotaWith(recordBytes).measure()),
    [800, 900, 1200],
  );
  assert.deepEqual([quotaWith(899).isBelow(0.9), quotaWith(900).isBelow(0.9)], [true, false]);
  assert.equal(new Quota(-1, backend, DENSE, sink).isBelow(0.9), true);
});

test('0 is the default, and a negative quota is none', () => {
  const backend = new FakeBackend();
  backend.inUseBytes = QUOTA_BYTES_DEFAULT - 10;
  for (const bytes of [0, undefined]) {
    const quota = new Quota(bytes, backend, DENSE, sink);
    assert.deepEqual(
      [quota.bytes, quota.hasRoomFor(9), quota.hasRoomFor(10)],
      [QUOTA_BYTES_DEFAULT, true, false],
    );
  }
  const none = new Quota(-1, backend, DENSE, sink);
  assert.deepEqual([none.bytes, none.hasRoomFor(1e15)], [-1, true]);
  lines.length = 0;
  void new Quota(9 * 2 ** 30, backend, DENSE, sink);
  assert.deepEqual(lines, ['quota exceeds the maximum value']);
});

test('concurrent requests raise one alarm, and none if it is already raised', () => {
  const { machine } = new StateMachineFixture();
  const proposed: { kind: number; body: Uint8Array; waiter: Waiter | undefined }[] = [];
  const guard = new StorageGuard(
    { memberId: 9n },
    {
      machine,
      backend: new FakeBackend(),
      memory: budgetOf(machine, new ManualClock()),
      sink,
      proposals: { add: (kind, body, _start, _end, waiter) => void proposed.push({ kind, body, waiter }) },
      schedule: () => {},
      network: NO_NETWORK,
      node: { leader: 9n },
      fail: (error) => assert.fail(error),
      clock: new ManualClock(),
    },
  );
  const told: number[] = [];
  guard.raiseNoSpace(() => told.push(1));
  guard.raiseNoSpace(() => told.push(2));
  assert.equal(proposed.length, 1);
  assert.equal(proposed[0]!.kind, RequestKind.ALARM);
  const request = AlarmRequest.decode(proposed[0]!.body);
  assert.deepEqual(request, { action: 1, memberId: 9n, alarm: AlarmType.NOSPACE });
  assert.equal(told.length, 0);
  proposed[0]!.waiter!.finish(14, 'etcdserver: request timed out');
  assert.deepEqual(told, [1, 2], 'nobody waits for an alarm that did not come about');
  guard.raiseNoSpace(() => told.push(3));
  assert.equal(proposed.length, 2);
  machine.alarms.apply(request);
  proposed[1]!.waiter!.reply(new Uint8Array(0), 0, 0);
  guard.raiseNoSpace(() => told.push(4));
  assert.deepEqual([told, proposed.length], [[1, 2, 3, 4], 2]);
});
