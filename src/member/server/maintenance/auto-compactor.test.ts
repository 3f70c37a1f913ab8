import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import type { LogSink } from '../../../base/platform/index.ts';
import { CompactionRequest, Reason } from '../../../rpc/wire/index.ts';
import { type AutoCompaction, AutoCompactor, type Compactable } from './auto-compactor.ts';
import { areRevisionAges, RevisionSamples } from './revision-samples.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const silent: LogSink = { log: () => {} };

class FakeMember {
  readonly clock = new ManualClock();
  readonly maintenance = { samples: new RevisionSamples(this.clock) };
  isLeader = true;
  readonly machine = { store: { revision: 1 } };
  readonly compacted: number[] = [];
  answer: 'ok' | 'compacted' | 'failed' = 'ok';

  readonly propose: Compactable['propose'] = (_kind, body, start, end, waiter) => {
    this.compacted.push(CompactionRequest.decode(body, start, end).revision);
    if (this.answer === 'ok') waiter.reply(body, 0, 0);
    else if (this.answer === 'compacted') waiter.finish(Reason.COMPACTED.code, Reason.COMPACTED.message);
    else waiter.finish(Reason.TIMEOUT.code, Reason.TIMEOUT.message);
  };
}

/** Advances the clock by `minutes`, adding `perMinute` revisions each minute. */
function run(clock: ManualClock, member: FakeMember, minutes: number, perMinute: number): void {
  for (let i = 0; i < minutes; i++) {
    member.machine.store.revision += perMinute;
    clock.advance(MINUTE_MS);
  }
}

/** Each member has a clock of its own, which begins at its start. */
function begin(policy: AutoCompaction, peer?: FakeMember) {
  const member = new FakeMember();
  const { clock } = member;
  member.machine.store.revision = peer?.machine.store.revision ?? 1;
  const askPeers = async () => peer?.maintenance.samples.shared() ?? [];
  const compactor = new AutoCompactor(member, { clock, sink: silent, askPeers }, policy);
  compactor.start();
  return { clock, member, compactor };
}

test('periodic: nothing before a period has passed, then once per period when it is short', () => {
  const { clock, member } = begin({ mode: 'periodic', periodMs: 10 * MINUTE_MS });
  run(clock, member, 9, 10);
  assert.deepEqual(member.compacted, []);
  run(clock, member, 3, 10);
  assert.equal(member.compacted.length, 1);
  run(clock, member, 10, 10);
  assert.equal(member.compacted.length, 2);
});

test('periodic compaction keeps every revision of the last period', () => {
  const { clock, member } = begin({ mode: 'periodic', periodMs: 3 * HOUR_MS });
  const revisionAt: number[] = [];
  for (let minute = 0; minute < 10 * 60; minute++) {
    revisionAt.push(member.machine.store.revision);
    const before = member.compacted.length;
    run(clock, member, 1, 7);
    if (member.compacted.length > before) {
      const target = member.compacted.at(-1)!;
      const current = revisionAt.findLastIndex((revision) => revision <= target);
      assert.ok(minute + 1 - current >= 3 * 60, `at minute ${minute} the revision of minute ${current} went`);
      assert.ok(
        minute + 1 - current <= 3 * 60 + 12,
        `at minute ${minute} only that of minute ${current} went`,
      );
    }
  }
  // The first compaction runs after three hours, and then one runs every hour.
  assert.ok(
    member.compacted.length >= 6 && member.compacted.length <= 8,
    `${member.compacted.length} compactions`,
  );
});

test('periodic: an idle store is compacted once, and only by a leader', () => {
  const { clock, member } = begin({ mode: 'periodic', periodMs: 10 * MINUTE_MS });
  member.isLeader = false;
  run(clock, member, 60, 10);
  assert.deepEqual(member.compacted, []);
  member.isLeader = true;
  run(clock, member, 200, 0);
  assert.equal(member.compacted.at(-1), member.machine.store.revision);
  const count = member.compacted.length;
  run(clock, member, 200, 0);
  assert.equal(member.compacted.length, count);
});

test('periodic: a failed compaction is tried again at the next step, one that was overtaken is not', () => {
  const { clock, member } = begin({ mode: 'periodic', periodMs: 10 * MINUTE_MS });
  member.answer = 'failed';
  run(clock, member, 14, 10);
  assert.ok(member.compacted.length >= 3);
  member.answer = 'compacted';
  run(clock, member, 1, 10);
  const count = member.compacted.length;
  run(clock, member, 5, 10);
  assert.equal(member.compacted.length, count);
});

test('revision: every five minutes all but the newest', () => {
  const { clock, member, compactor } = begin({ mode: 'revision', revisions: 100 });
  run(clock, member, 5, 10);
  assert.deepEqual(member.compacted, []);
  run(clock, member, 10, 10);
  assert.deepEqual(member.compacted, [1, 51]);
  run(clock, member, 10, 0);
  assert.deepEqual(member.compacted, [1, 51]);
  compactor.stop();
  run(clock, member, 30, 10);
  assert.deepEqual(member.compacted, [1, 51]);
});

test('periodic: members that restart more often than the period compact on time, and never early', async () => {
  const policy = { mode: 'periodic', periodMs: 24 * HOUR_MS } as const;
  let previous: FakeMember | undefined;
  for (let hour = 5; hour <= 100; hour += 5) {
    const { clock, member } = begin(policy, previous);
    await Promise.resolve();
    run(clock, member, 5 * 60, 1);
    const keptHours = (member.machine.store.revision - (member.compacted.at(-1) ?? 1)) / 60;
    assert.ok(
      keptHours >= Math.min(hour, 24) && keptHours <= 27,
      `${keptHours} hours are kept at hour ${hour}`,
    );
    assert.ok(member.maintenance.samples.shared()!.length <= 32);
    previous = member;
  }
});

test('periodic: a sample of a revision that the member has not reached is ignored', async () => {
  const peer = new FakeMember();
  peer.maintenance.samples.add([[5, HOUR_MS]]);
  const { clock, member } = begin({ mode: 'periodic', periodMs: HOUR_MS }, peer);
  await Promise.resolve();
  run(clock, member, 59, 1);
  assert.deepEqual(member.compacted, []);
});

test('malformed samples are not accepted', () => {
  assert.ok(areRevisionAges([[1, 0]]));
  for (const value of [undefined, [null], [[1]], [[1, -1]], [['1', 1]]]) assert.ok(!areRevisionAges(value));
});
