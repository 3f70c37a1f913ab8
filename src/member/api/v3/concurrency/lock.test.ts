import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cancel, NAME, QueueFixture } from '../../../../../tests/support/fixtures/api/queue-fixture.ts';
import { FakeCall } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { decodeLatin1, encodeUtf8 } from '../../../../base/stdx/index.ts';
import {
  CampaignRequest,
  DeleteRangeRequest,
  LeaderRequest,
  LeaderResponse,
  LeaseRevokeRequest,
  LockRequest,
  LockResponse,
  PutRequest,
  Reason,
  RequestKind,
  UnlockRequest,
} from '../../../../rpc/wire/index.ts';

const LOCK = '/v3lockpb.Lock/Lock';
const UNLOCK = '/v3lockpb.Lock/Unlock';
const CAMPAIGN = '/v3electionpb.Election/Campaign';
const OBSERVE = '/v3electionpb.Election/Observe';

const lock = (fixture: QueueFixture, lease: bigint): FakeCall =>
  fixture.call(LOCK, LockRequest, { name: NAME, lease });
const unlock = (fixture: QueueFixture, key: string): FakeCall =>
  fixture.call(UNLOCK, UnlockRequest, { key: encodeUtf8(key) });
const revoke = (fixture: QueueFixture, id: bigint): void => {
  fixture.apply(RequestKind.LEASE_REVOKE, LeaseRevokeRequest.toBytes({ id }));
  fixture.settle();
};

test('one deletion wakes one waiter, in the order of arrival, and no watcher stays', () => {
  const fixture = new QueueFixture();
  const [first, second, third] = [lock(fixture, 3n), lock(fixture, 1n), lock(fixture, 2n)];
  assert.deepEqual([first.status, second.status, third.status], ['0', undefined, undefined]);
  assert.equal(fixture.watchable.watcherCount, 2);
  const readsBefore = fixture.member.readCount;
  unlock(fixture, 'n/3');
  assert.equal(fixture.member.readCount, readsBefore + 1);
  assert.equal(decodeLatin1(second.answer(LockResponse).key), 'n/1');
  assert.deepEqual([third.status, fixture.watchable.watcherCount], [undefined, 1]);
  unlock(fixture, 'n/1');
  assert.equal(decodeLatin1(third.answer(LockResponse).key), 'n/2');
  assert.equal(fixture.watchable.watcherCount, 0);
});

test('a waiter leaves the queue whenever its call ends', () => {
  const fixture = new QueueFixture();
  lock(fixture, 1n);
  const waiting = lock(fixture, 2n);
  cancel(waiting);
  fixture.settle();
  assert.deepEqual([fixture.keys(), fixture.watchable.watcherCount], [['n/1'], 0]);
  // Before its key is made.
  const early = fixture.begin(LOCK, LockRequest, { name: NAME, lease: 2n });
  cancel(early);
  fixture.settle();
  assert.deepEqual(fixture.keys(), ['n/1']);
  // A key that was there already is another call's.
  const again = fixture.begin(LOCK, LockRequest, { name: NAME, lease: 1n });
  cancel(again);
  fixture.settle();
  assert.deepEqual(fixture.keys(), ['n/1']);
});

test('a place that is given up late does not take a newer one of the same lease with it', () => {
  const fixture = new QueueFixture();
  lock(fixture, 1n);
  const waiting = lock(fixture, 2n);
  fixture.begin(UNLOCK, UnlockRequest, { key: encodeUtf8('n/2') });
  fixture.begin(LOCK, LockRequest, { name: NAME, lease: 2n });
  cancel(waiting);
  fixture.settle();
  assert.deepEqual(fixture.keys(), ['n/1', 'n/2']);
});

test('a waiter whose lease has expired gets an error when it reaches the front, also after a retry', () => {
  const fixture = new QueueFixture();
  lock(fixture, 1n);
  const ended = lock(fixture, 2n);
  const replaced = lock(fixture, 3n);
  revoke(fixture, 2n);
  unlock(fixture, 'n/3');
  lock(fixture, 3n);
  unlock(fixture, 'n/1');
  const expired = '2 mutex: session is expired';
  assert.deepEqual([ended.status, replaced.status], [expired, expired]);
});

test('a waiter that cannot read leaves, a candidate stays', () => {
  const fixture = new QueueFixture();
  lock(fixture, 1n);
  fixture.member.unreadable = Reason.TIMEOUT;
  const waiting = lock(fixture, 2n);
  const candidate = fixture.call(CAMPAIGN, CampaignRequest, { name: NAME, lease: 3n });
  assert.equal(waiting.status, '2 etcdserver: request timed out');
  assert.equal(candidate.status, '2 etcdserver: request timed out');
  assert.deepEqual(fixture.keys(), ['n/1', 'n/3']);
});

/** Takes the next proposal off its way to the log, and returns a function that applies it. */
function delayed(fixture: QueueFixture): () => void {
  const { kind, body, waiter } = fixture.member.proposed.shift()!;
  return () => fixture.apply(kind, body, waiter);
}

for (const path of [LOCK, CAMPAIGN]) {
  const begin = (fixture: QueueFixture, lease: bigint): FakeCall =>
    fixture.begin(path, LockRequest, { name: NAME, lease });

  test(`${path}: a retry keeps the key that the abandoned call has created`, () => {
    const fixture = new QueueFixture();
    cancel(begin(fixture, 1n));
    const retry = begin(fixture, 1n);
    const rival = lock(fixture, 2n);
    assert.deepEqual([retry.status, rival.status, fixture.keys()], ['0', undefined, ['n/1', 'n/2']]);
    assert.deepEqual(fixture.member.releasedLocks.length, 1, 'only the creator asks the leader');
  });

  test(`${path}: a waiter's retry succeeds, whenever the first call's clean-up is applied`, () => {
    for (const moment of [0, 1, 2, 3]) {
      const fixture = new QueueFixture();
      lock(fixture, 1n);
      const first = begin(fixture, 2n);
      fixture.settle();
      cancel(first);
      const cleanUp = delayed(fixture);
      const retry = begin(fixture, 2n);
      const steps = [delayed(fixture), () => fixture.settle(), () => unlock(fixture, 'n/1')];
      steps.splice(moment, 0, cleanUp);
      for (const step of steps) step();
      assert.deepEqual([retry.status, fixture.keys()], ['0', ['n/2']], `moment ${moment}`);
    }
  });

  test(`${path}: a retry that is abandoned too leaves the queue, and so does a call without a lease`, () => {
    const fixture = new QueueFixture();
    const alone = begin(fixture, 0n);
    delayed(fixture)();
    cancel(alone);
    fixture.settle();
    assert.deepEqual(fixture.keys(), []);
    lock(fixture, 1n);
    const calls = [begin(fixture, 2n), begin(fixture, 2n)];
    fixture.settle();
    for (const call of calls) cancel(call);
    fixture.settle();
    assert.deepEqual(fixture.keys(), ['n/1']);
  });
}

test('an Unlock deletes a key that its member had not seen only if its client still waits', () => {
  for (const hasLeft of [false, true]) {
    const fixture = new QueueFixture();
    const call = fixture.begin(UNLOCK, UnlockRequest, { key: encodeUtf8('n/1') });
    const apply = delayed(fixture);
    if (hasLeft) cancel(call);
    lock(fixture, 1n);
    apply();
    fixture.settle();
    assert.deepEqual(fixture.keys(), hasLeft ? ['n/1'] : []);
  }
});

test('without a lease a lock gets one of its own', () => {
  const fixture = new QueueFixture();
  const call = fixture.call(LOCK, LockRequest, { name: NAME });
  assert.equal(decodeLatin1(call.answer(LockResponse).key), 'n/abc');
  revoke(fixture, 0xabcn);
  assert.deepEqual(fixture.keys(), []);
});

/** Reads when the test wants it to. */
class SlowCall extends FakeCall {
  responses = true;

  override send(message: Uint8Array, start: number, end: number): boolean {
    super.send(message, start, end);
    return this.responses;
  }
}

test('a slow observer gets the latest value when it reads again, even after a compaction', () => {
  for (const isCompacted of [false, true]) {
    const fixture = new QueueFixture();
    const call = new SlowCall();
    fixture.call(OBSERVE, LeaderRequest, { name: NAME }, call);
    const say = (value: string): FakeCall =>
      fixture.call(CAMPAIGN, CampaignRequest, { name: NAME, lease: 1n, value: encodeUtf8(value) });
    say('first');
    call.responses = false;
    for (let i = 0; i < 10; i++) say(`word ${i}`);
    const before = call.messages.length;
    assert.ok(before <= 2, `${before} messages went into a full stream`);
    if (isCompacted) fixture.compact(fixture.store.revision);
    call.responses = true;
    call.onDrain?.();
    fixture.settle();
    const words = call.messages.map((message) => decodeLatin1(LeaderResponse.decode(message).kv!.value));
    assert.deepEqual([words[0], words.at(-1)], ['first', 'word 9']);
    if (!isCompacted) assert.equal(words.length, 11);
    cancel(call);
    assert.equal(fixture.watchable.watcherCount, 0);
  }
});

test('a lock with more waiters than one page of a range holds is handed on', () => {
  const fixture = new QueueFixture();
  const holder = lock(fixture, 1n);
  for (let n = 0; n < 1100; n++)
    fixture.apply(
      RequestKind.PUT,
      PutRequest.toBytes(PutRequest.create({ key: encodeUtf8(`n/other-${n}`) })),
    );
  const last = lock(fixture, 2n);
  assert.deepEqual([holder.status, last.status], ['0', undefined]);
  fixture.apply(
    RequestKind.DELETE_RANGE,
    DeleteRangeRequest.toBytes(
      DeleteRangeRequest.create({ key: encodeUtf8('n/o'), rangeEnd: encodeUtf8('n/p') }),
    ),
  );
  fixture.settle();
  unlock(fixture, 'n/1');
  assert.equal(decodeLatin1(last.answer(LockResponse).key), 'n/2');
});

test("a leader's large value is returned whole", () => {
  const fixture = new QueueFixture();
  fixture.call(CAMPAIGN, CampaignRequest, { name: NAME, lease: 1n, value: new Uint8Array(200_000) });
  fixture.call(CAMPAIGN, CampaignRequest, { name: NAME, lease: 2n, value: new Uint8Array(100_000) });
  const call = fixture.call('/v3electionpb.Election/Leader', LeaderRequest, { name: NAME });
  assert.equal(call.answer(LeaderResponse).kv?.value.length, 200_000);
});
