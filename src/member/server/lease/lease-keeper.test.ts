import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { MemberFixture } from '../../../../tests/support/fixtures/server/member-fixture.ts';
import { StateMachineFixture } from '../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import { EMPTY_BYTES, encodeUtf8, equalBytes, joinPieces, Prng } from '../../../base/stdx/index.ts';
import {
  encodeLeaseKeys,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  LeaseTimes,
  PutRequest,
  Reason,
  type Refusal,
  RequestKind,
} from '../../../rpc/wire/index.ts';
import type { ReadContinuation } from '../read-barrier.ts';
import type { Waiter } from '../waiter.ts';
import { type LeaseForwarder, type LeaseTimeToLive, NOT_RENEWED } from './lease-forwarder.ts';
import { LeaseKeeper } from './lease-keeper.ts';

const SELF = 0xf000_0000_0000_0001n;
const OTHER = 2n;
const OPTIONS = { memberId: SELF, heartbeatMs: 100, electionMs: 1000 };

interface Proposed {
  readonly kind: RequestKind;
  readonly body: Uint8Array;
  readonly waiter: Waiter | undefined;
}

interface Forwarded {
  readonly leader: bigint;
  readonly ids: readonly bigint[];
  readonly done: (ttls: readonly number[] | undefined) => void;
}

/** A keeper with its own state machine. The test plays the member, the log and the peers. */
class KeeperFixture {
  readonly clock = new ManualClock();
  readonly state = new StateMachineFixture();
  readonly proposed: Proposed[] = [];
  readonly reads: ReadContinuation[] = [];
  readonly forwarded: Forwarded[] = [];
  readonly queries: ((response: LeaseTimeToLive | undefined) => void)[] = [];
  readonly keeper: LeaseKeeper;
  programOfOthers: 'quoin' | 'etcd' = 'quoin';

  constructor() {
    const leases: LeaseForwarder = {
      renew: (leader, ids, done) => void this.forwarded.push({ leader, ids, done }),
      timeToLive: (_leader, _id, _keys, done) => void this.queries.push(done),
    };
    this.keeper = new LeaseKeeper(OPTIONS, {
      machine: this.state.machine,
      clock: this.clock,
      proposals: {
        add: (kind, body, start, end, waiter) =>
          void this.proposed.push({ kind, body: body.slice(start, end), waiter }),
      },
      schedule: () => {},
      readBarrier: (read) => void this.reads.push(read),
      network: { leases, programOf: () => this.programOfOthers },
    });
  }

  /** Advances the clock and ticks the keeper. */
  pass(ms: number, lastIndex = 0): void {
    for (let passed = 0; passed < ms; passed += 100) {
      this.clock.advance(100);
      this.keeper.tick(0, lastIndex);
      while (this.clock.runDeferred());
    }
  }

  lead(term = 3): void {
    this.keeper.update(term, SELF);
  }

  follow(leader = OTHER): void {
    this.keeper.update(0, leader);
  }

  confirmReads(refusal?: Refusal): void {
    for (const read of this.reads.splice(0)) read(refusal);
    while (this.clock.runDeferred());
  }

  /** Applies all proposals, including those that result from applying them. */
  applyAll(primaryTerm = 3): void {
    for (let next = this.proposed.shift(); next !== undefined; next = this.proposed.shift()) {
      const response = this.state.applyBytes(next.kind, next.body);
      if (typeof response === 'string') next.waiter?.finish(9, response);
      else next.waiter?.reply(response, 0, response.length);
      this.keeper.update(primaryTerm, SELF);
      while (this.clock.runDeferred());
    }
  }

  grant(id: bigint, ttl: number): void {
    this.state.applyBytes(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id, ttl }));
  }

  renew(...ids: bigint[]): unknown[] {
    const responses: unknown[] = [];
    this.keeper.renew(ids, (response) => {
      if ('message' in response) responses.push(response.message);
      else responses.push(...response);
    });
    return responses;
  }

  timeToLive(id: bigint): unknown[] {
    const responses: unknown[] = [];
    this.keeper.timeToLive(id, true, (response) =>
      responses.push('message' in response ? response.message : [response.ttl, response.grantedTtl]),
    );
    return responses;
  }
}

test('a grant gets an id if it has none, and no less than the shortest time', () => {
  const { keeper } = new KeeperFixture();
  const first = keeper.prepareGrant({ id: 0n, ttl: 1 });
  assert.deepEqual([first.ttl, first.id > 0n], [2, true]);
  assert.notEqual(keeper.prepareGrant({ id: 0n, ttl: 1 }).id, first.id);
  assert.deepEqual(keeper.prepareGrant({ id: -5n, ttl: -1 }), { id: -5n, ttl: 2 });
  assert.deepEqual(keeper.prepareGrant({ id: 5n, ttl: 60 }), { id: 5n, ttl: 60 });
});

test('the leader renews once it is shown to lead, and the first time once the others know', () => {
  const f = new KeeperFixture();
  f.lead();
  f.grant(1n, 10);
  const first = f.renew(1n, 99n);
  assert.deepEqual(first, []);
  f.confirmReads();
  assert.deepEqual(first, []);
  assert.deepEqual(LeaseTimes.decode(f.proposed[0]!.body), {
    term: 3,
    checkpoints: [{ id: 1n, remainingTtl: 0 }],
  });
  f.applyAll();
  assert.deepEqual(first, [10, 0]);
  const second = f.renew(1n);
  f.confirmReads();
  assert.deepEqual([second, f.proposed], [[10], []]);
});

test('renewals from many streams in one iteration share one entry', () => {
  const f = new KeeperFixture();
  f.lead();
  for (let id = 1n; id <= 5n; id++) f.grant(id, 10);
  const responses = [1n, 2n, 3n, 1n].map((id) => f.renew(id));
  f.confirmReads();
  assert.equal(f.proposed.length, 1);
  f.applyAll();
  assert.deepEqual(responses, [[10], [10], [10], [10]]);
});

test('renewing an expired lease waits for its revocation', () => {
  const f = new KeeperFixture();
  f.lead();
  f.grant(1n, 5);
  f.pass(4900);
  f.clock.advance(100);
  const responses = f.renew(1n);
  f.confirmReads();
  assert.deepEqual(LeaseRevokeRequest.decode(f.proposed[0]!.body), { id: 1n });
  assert.deepEqual(responses, []);
  f.applyAll();
  assert.deepEqual(responses, [0]);
});

test('checkpoints are taken back when a member of etcd comes, which would renew by no more than them', () => {
  const f = new KeeperFixture();
  const { cluster, lessor } = f.state.machine;
  cluster.add({
    id: OTHER,
    name: 'other',
    peerUrls: ['http://127.0.0.1:2'],
    clientUrls: [],
    isLearner: true,
  });
  f.lead();
  f.grant(1n, 100);
  f.grant(2n, 120);
  f.pass(50_000);
  f.applyAll();
  f.pass(10_000);
  const believed = (): unknown[] => [1n, 2n].map((id) => lessor.get(id)?.remainingTtl);
  // The checkpoint of the second lease is still in flight.
  assert.deepEqual([believed(), f.proposed.length], [[50, 0], 1]);
  f.programOfOthers = 'etcd';
  for (let tick = 0; tick < 2; tick++) {
    f.pass(100);
    f.applyAll();
  }
  assert.deepEqual(believed(), [0, 0]);
  f.pass(39_700);
  assert.deepEqual(f.proposed, []);
  f.pass(100);
  f.applyAll();
  assert.deepEqual(believed(), [undefined, 0]);
});

test('a lost revocation is tried again', () => {
  const f = new KeeperFixture();
  f.lead();
  f.grant(1n, 5);
  f.pass(5000);
  assert.equal(f.proposed.length, 1);
  f.proposed.shift()!.waiter!.finish(14, 'lost');
  f.pass(2900);
  assert.equal(f.proposed.length, 0);
  f.pass(200);
  assert.equal(f.proposed.length, 1);
});

test('thousands of leases end in batches, one after the other', () => {
  const f = new KeeperFixture();
  f.lead();
  for (let id = 1n; id <= 5000n; id++) f.grant(id, 5);
  f.pass(5000);
  assert.equal(f.proposed.length, 1000);
  f.applyAll();
  assert.deepEqual([f.state.machine.lessor.count, f.proposed.length], [0, 0]);
});

test('a follower forwards to the leader, retries, and follows a change of leader', () => {
  const f = new KeeperFixture();
  f.follow();
  const responses = f.renew(1n, 2n);
  assert.deepEqual([f.forwarded.map(({ leader, ids }) => [leader, ids])], [[[OTHER, [1n, 2n]]]]);
  f.forwarded.shift()!.done(undefined);
  f.pass(100);
  assert.equal(f.forwarded.length, 1);
  f.follow(3n);
  f.forwarded.shift()!.done(undefined);
  f.pass(100);
  assert.equal(f.forwarded[0]!.leader, 3n);
  f.forwarded.shift()!.done([10, 0]);
  assert.deepEqual(responses, [10, 0]);
  const asked = f.timeToLive(1n);
  f.queries.shift()!({ ttl: 7, grantedTtl: 10, keys: [] });
  assert.deepEqual(asked, [[7, 10]]);
});

test('without a leader, a lease request waits for the request timeout and then fails', () => {
  const f = new KeeperFixture();
  const asked = [f.renew(1n), f.timeToLive(1n)];
  f.pass(6900);
  assert.deepEqual(asked, [[], []]);
  f.pass(200);
  assert.deepEqual(asked, [['etcdserver: no leader'], ['etcdserver: no leader']]);
});

test('a leader that does not respond causes a timeout', () => {
  const f = new KeeperFixture();
  f.follow();
  const asked = f.renew(1n);
  f.pass(7100);
  assert.deepEqual(asked, ['etcdserver: request timed out']);
  // This response arrives too late.
  f.forwarded.shift()!.done([10]);
  assert.equal(asked.length, 1);
});

test('a leader that cannot confirm its leadership reports whether there is a leader', () => {
  for (const message of ['etcdserver: no leader', 'etcdserver: request timed out']) {
    const f = new KeeperFixture();
    f.grant(1n, 10);
    f.lead();
    const asked = [f.renew(1n), f.timeToLive(1n)];
    if (message.endsWith('no leader')) f.keeper.update(0, 0n);
    f.pass(7100);
    f.confirmReads(Reason.TIMEOUT);
    assert.deepEqual(asked, [[message], [message]]);
  }
});

test('a former leader whose disk hangs forwards a renewal without waiting for its own read', () => {
  const f = new KeeperFixture();
  f.grant(1n, 10);
  f.lead();
  f.renew(1n);
  f.keeper.update(0, OTHER);
  assert.equal(f.forwarded.length, 1);
});

test('a former leader forwards the pending requests of its own clients', () => {
  const f = new KeeperFixture();
  f.lead();
  f.grant(1n, 5);
  f.pass(5000);
  const own = f.renew(1n);
  const forPeer: unknown[] = [];
  f.keeper.renewForPeer([1n], (ttls) => forPeer.push(ttls));
  f.confirmReads();
  f.follow();
  assert.deepEqual([own, forPeer], [[], [undefined]]);
  assert.deepEqual(
    f.forwarded.map(({ ids }) => ids),
    [[1n]],
  );
  f.forwarded[0]!.done([5]);
  assert.deepEqual(own, [5]);
});

test('only the renewals that failed are forwarded again', () => {
  const f = new KeeperFixture();
  f.follow();
  const responses = f.renew(1n, 2n, 3n);
  f.forwarded[0]!.done([5, NOT_RENEWED, 0]);
  f.pass(100);
  assert.deepEqual([responses, f.forwarded[1]!.ids], [[], [2n]]);
  f.forwarded[1]!.done([6]);
  assert.deepEqual(responses, [5, 6, 0]);
});

test('only the leader serves a forwarded request', () => {
  const f = new KeeperFixture();
  f.follow();
  const responses: unknown[] = [];
  f.keeper.renewForPeer([1n], (ttls) => responses.push(ttls));
  f.keeper.timeToLiveForPeer(1n, false, (response) => responses.push(response));
  assert.deepEqual(responses.splice(0), [undefined, undefined]);
  f.lead();
  f.grant(1n, 10);
  f.pass(1500);
  f.keeper.timeToLiveForPeer(1n, false, (response) => responses.push(response));
  f.confirmReads();
  assert.deepEqual(responses, [{ ttl: 8, grantedTtl: 10, keys: [] }]);
});

test('a stop fails all pending requests', () => {
  const f = new KeeperFixture();
  const asked = f.renew(1n);
  f.keeper.stop();
  assert.deepEqual([asked, f.renew(1n)], [['etcdserver: server stopped'], ['etcdserver: server stopped']]);
});

test('time without a leader, or while the process is paused, does not count against leases', () => {
  const f = new KeeperFixture();
  f.follow();
  f.grant(1n, 10);
  f.pass(2000);
  f.keeper.update(0, 0n);
  f.pass(30_000);
  f.follow();
  f.clock.advance(30_000);
  f.pass(3000);
  f.lead();
  const asked = f.timeToLive(1n);
  f.confirmReads();
  // Five seconds have elapsed, and one election timeout was added.
  assert.deepEqual(asked, [[6, 10]]);
});

/** Advances the clock of a whole member. */
async function passFor(fixture: MemberFixture, ms: number): Promise<void> {
  for (let passed = 0; passed < ms; passed += 100) {
    fixture.clock.advance(100);
    while (await fixture.step());
  }
}

test('a member expires each lease in one revision, also after a power failure', async () => {
  const fixture = new MemberFixture(new Prng(7));
  await fixture.start();
  const putLeased = (key: string, lease: bigint) =>
    fixture.propose(
      RequestKind.PUT,
      PutRequest.toBytes(PutRequest.create({ key: encodeUtf8(key), value: encodeUtf8('v'), lease })),
    );
  const grants = [1n, 2n].map((id) =>
    fixture.propose(RequestKind.LEASE_GRANT, LeaseGrantRequest.toBytes({ id, ttl: id === 1n ? 5 : 20 })),
  );
  await fixture.settle(...grants);
  await fixture.settle(putLeased('a', 1n), putLeased('b', 1n), putLeased('c', 2n));
  const before = fixture.store.revision;
  await passFor(fixture, 4500);
  assert.equal(fixture.store.revision, before);
  await passFor(fixture, 800);
  assert.equal(fixture.store.revision, before + 1);
  assert.deepEqual(
    [fixture.get('a'), fixture.get('b'), fixture.get('c')?.value],
    [undefined, undefined, 'v'],
  );
  await passFor(fixture, 6000);
  fixture.crash();
  await fixture.start();
  // The checkpoint recorded ten of the twenty seconds as remaining. They restart, extended by an election timeout.
  await passFor(fixture, 10_500);
  assert.equal(fixture.get('c')?.value, 'v');
  await passFor(fixture, 1500);
  assert.deepEqual([fixture.get('c'), fixture.member.leases.leases()], [undefined, []]);
  assert.deepEqual(fixture.fatal, []);
  await fixture.close();
});

test('a long list of keys takes several iterations, and restarts after a compaction', () => {
  const f = new KeeperFixture();
  const { store } = f.state;
  f.lead();
  f.grant(1n, 60);
  const keys = Array.from({ length: 20_000 }, (_, i) => encodeUtf8(`k${String(i).padStart(5, '0')}`));
  const put = (key: Uint8Array): void => {
    store.begin();
    store.put(key, 0, key.length, key, 0, 0, 1n);
    store.end();
  };
  for (const key of keys) put(key);
  const lists: Uint8Array[] = [];
  const ask = (): void =>
    f.keeper.timeToLive(1n, true, (response) =>
      lists.push('keys' in response ? joinPieces(response.keys) : EMPTY_BYTES),
    );
  ask();
  for (const read of f.reads.splice(0)) read(undefined);
  let turns = 0;
  for (; lists.length === 0; turns++) assert.ok(f.clock.runDeferred());
  assert.ok(turns > 3, `${turns} turns`);
  assert.ok(equalBytes(lists[0]!, encodeLeaseKeys(keys)));
  // The listing restarts a few times and is then done in one step.
  ask();
  for (turns = 0; lists.length < 2; turns++) {
    for (const read of f.reads.splice(0)) read(undefined);
    put(keys[0]!);
    store.compact(store.revision);
    f.clock.runDeferred();
    assert.ok(turns < 10, 'it comes to its end');
  }
  assert.ok(turns > 2, `${turns} turns`);
  assert.ok(equalBytes(lists[1]!, lists[0]!));
  // A stop leaves no caller waiting.
  ask();
  for (const read of f.reads.splice(0)) read(undefined);
  f.keeper.stop();
  assert.deepEqual(lists[2], EMPTY_BYTES);
  while (f.clock.runDeferred());
  assert.equal(lists.length, 3);
});

test('the leases stand still while a renewal waits long for its entry, but not for a slow sync', () => {
  const fixture = new KeeperFixture();
  fixture.grant(1n, 10);
  fixture.grant(2n, 10);
  fixture.lead();
  const renewed = fixture.renew(1n);
  fixture.confirmReads();
  const { keeper, state } = fixture;
  const remainingAfter = (ms: number): number => {
    fixture.pass(ms, 100);
    return keeper.deadlines.remainingMs(state.machine.lessor.get(2n)!);
  };
  const atFirst = remainingAfter(0);
  assert.deepEqual([remainingAfter(400), renewed], [atFirst - 400, []]);
  assert.equal(remainingAfter(400), remainingAfter(3000));
});
