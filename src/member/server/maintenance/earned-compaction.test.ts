/** A whole member whose clock stands still while it is busy, so that a compaction gets only what the writes earn it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type FixtureOptions,
  MemberFixture,
} from '../../../../tests/support/fixtures/server/member-fixture.ts';
import { Prng } from '../../../base/stdx/index.ts';
import { LeaseGrantRequest, RequestKind } from '../../../rpc/wire/index.ts';
import { COMPACTION_HOLD_MS_MAX } from '../limits.ts';

async function started(options: FixtureOptions = {}): Promise<MemberFixture> {
  const fixture = new MemberFixture(new Prng(1));
  await fixture.start({ compactionSleepMs: undefined, ...options });
  return fixture;
}

const overwrite = (fixture: MemberFixture, value = 'v'): Promise<void> =>
  fixture.settle(...Array.from({ length: 100 }, (_, i) => fixture.put(`k${i}`, value)));

/** Returns the most revisions that were compacted but not yet removed. */
async function flood(fixture: MemberFixture, value: string): Promise<number> {
  const { store } = fixture;
  let backlog = 0;
  for (let round = 0; round < 20; round++) {
    await overwrite(fixture, value);
    await fixture.settle(fixture.compact(store.revision));
    backlog = Math.max(backlog, store.compactedRevision - store.finishedCompactRevision);
  }
  await fixture.close();
  return backlog;
}

/** The writes have earned work that the compaction cannot do. */
async function stall(fixture: MemberFixture): Promise<void> {
  fixture.store.compactSome = () => true;
  await fixture.settle(fixture.put('k', 'v'), fixture.compact(2));
  await overwrite(fixture);
}

test('the backlog of a flood levels off, with small values and with large ones', async () => {
  for (const value of ['v', 'v'.repeat(6000)]) {
    const backlog = await flood(await started(), value);
    assert.ok(backlog <= 400, `${backlog} revisions`);
  }
});

test('writes of large values are not held while slow commits remove them several times as fast', async () => {
  const fixture = await started({ compactionBatchLimit: 200, backendBatchLimit: 10_000 });
  const { backend, clock, store } = fixture;
  const value = 'v'.repeat(4000);
  for (let round = 0; round < 30; round++) {
    await overwrite(fixture, value);
    // As in an old store, most of the records between those that are removed stay.
    await fixture.settle(...Array.from({ length: 900 }, (_, i) => fixture.put(`${round}/${i}`, '')));
  }
  clock.advance(100);
  const commit = backend.commit.bind(backend);
  backend.commit = async (fill) => {
    await Promise.all([commit(fill), new Promise((done) => clock.setTimer(100, () => done(undefined)))]);
  };
  await fixture.settle(fixture.compact(store.revision));
  while (store.finishedCompactRevision < store.compactedRevision) {
    const began = clock.now();
    await fixture.settle(...Array.from({ length: 8 }, (_, i) => fixture.put(`k${i}`, value)));
    assert.equal(clock.now(), began);
    clock.advance(10);
  }
  await fixture.close();
});

test('a stated pause is kept under a flood', async () => {
  const fixture = await started({ compactionSleepMs: 60_000 });
  await flood(fixture, 'v');
  assert.equal(fixture.store.counters.compactionWork, 0);
});

test('a compaction that is behind holds writes back for a limited time, and not the next ones', async () => {
  const fixture = await started();
  await stall(fixture);
  const timedPut = async (): Promise<number> => {
    const began = fixture.clock.now();
    await fixture.settle(fixture.put('k', 'v'));
    return fixture.clock.now() - began;
  };
  assert.ok(Math.abs((await timedPut()) - COMPACTION_HOLD_MS_MAX) <= 10);
  assert.equal(await timedPut(), 0);
  await fixture.close();
});

test('a renewal does not wait for a compaction that is behind, although the first needs an entry', async () => {
  for (const isFirst of [true, false]) {
    const fixture = await started();
    const renew = () => fixture.finish(new Promise((done) => fixture.member.leases.renew([1n], done)));
    await fixture.settle(
      fixture.propose(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id: 1n, ttl: 600 })),
    );
    if (!isFirst) await renew();
    await stall(fixture);
    const held = fixture.put('k', 'v');
    const began = fixture.clock.now();
    assert.deepEqual(await renew(), [600]);
    assert.deepEqual([fixture.clock.now() - began, held.isPending], [0, true]);
    await fixture.close();
  }
});
