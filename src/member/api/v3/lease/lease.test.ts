import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import { encodeUtf8 } from '../../../../base/stdx/index.ts';
import {
  encodeLeaseKeys,
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  Reason,
  type Refusal,
  RequestKind,
  TxnRequest,
} from '../../../../rpc/wire/index.ts';
import { restoreLeases } from '../../../../store/state-machine/apply-lease.ts';
import type { LeaseTimeToLive } from '../../../server/index.ts';
import type { ApiContext } from '../context.ts';
import { leaseService } from './lease.ts';

interface Asked {
  readonly ids: readonly bigint[];
  readonly done: (response: readonly number[] | Refusal) => void;
}

/** The keeper of leases, as the service sees it. */
class FakeLeases {
  readonly renewals: Asked[] = [];
  readonly queries: ((response: LeaseTimeToLive | Refusal) => void)[] = [];

  prepareGrant(request: LeaseGrantRequest): LeaseGrantRequest {
    return { id: request.id === 0n ? 77n : request.id, ttl: Math.max(request.ttl, 2) };
  }

  renew(ids: readonly bigint[], done: Asked['done']): void {
    this.renewals.push({ ids, done });
  }

  timeToLive(_id: bigint, _keys: boolean, done: (response: LeaseTimeToLive | Refusal) => void): void {
    this.queries.push(done);
  }

  leases(): bigint[] {
    return [3n, -1n];
  }
}

/** A stream whose other end may be slow. */
class FakeStream extends FakeCall {
  override hasRoom = true;
  readonly flow: string[] = [];

  override send(message: Uint8Array, start: number, end: number): boolean {
    super.send(message, start, end);
    return this.hasRoom;
  }

  override pause(): void {
    this.flow.push('pause');
  }

  override resume(): void {
    this.flow.push('resume');
  }

  request(id: bigint): void {
    const message = LeaseKeepAliveRequest.toBytes({ id });
    this.onMessage?.(message, 0, message.length);
  }

  /** Revision, id and time of each response. */
  answers(): unknown[] {
    return this.messages.map((message) => {
      const { header, id, ttl } = LeaseKeepAliveResponse.decode(message);
      return [header?.revision, id, ttl];
    });
  }
}

class LeaseFixture extends ServiceFixture {
  readonly leases: FakeLeases;
  readonly clock: ManualClock;
  readonly #open: (call: FakeStream) => void;

  constructor() {
    const leases = new FakeLeases();
    const clock = new ManualClock();
    let open: ((call: FakeStream) => void) | undefined;
    super((context: ApiContext) => {
      Object.assign(context.member, { leases, clock });
      Object.assign(context.member.options, { electionMs: 1000 });
      const methods = leaseService(context);
      const keepAlive = new Map(methods).get('/etcdserverpb.Lease/LeaseKeepAlive');
      assert.ok(keepAlive?.kind === 'stream');
      open = keepAlive.handle;
      return methods;
    });
    this.leases = leases;
    this.clock = clock;
    this.#open = open!;
  }

  stream(metadata: Readonly<Record<string, string>> = {}): FakeStream {
    const call = new FakeStream(metadata);
    this.#open(call);
    return call;
  }

  turn(): void {
    while (this.clock.runDeferred());
  }
}

test('a grant is replicated with the id and time that the member chose, a revocation as it came', () => {
  const f = new LeaseFixture();
  f.call('/etcdserverpb.Lease/LeaseGrant', LeaseGrantRequest, { ttl: 1 });
  f.call('/etcdserverpb.Lease/LeaseRevoke', LeaseRevokeRequest, { id: -9n });
  const [grant, revoke] = f.member.proposed;
  assert.equal(grant!.kind, RequestKind.LEASE_GRANT);
  assert.deepEqual(LeaseGrantRequest.decode(grant!.body), { id: 77n, ttl: 2 });
  assert.equal(revoke!.kind, RequestKind.LEASE_REVOKE);
  assert.deepEqual(LeaseRevokeRequest.decode(revoke!.body), { id: -9n });
});

/** The keys refer to the missing lease 7. */
function withOrphans(keys: string[]): LeaseFixture {
  const f = new LeaseFixture();
  const { store, lessor } = f.state.machine;
  lessor.grant(7n, 60);
  for (const key of keys) f.state.put({ key, value: 'old', lease: 7n });
  restoreLeases(f.state.backend, store, lessor);
  return f;
}

test('keys that refer to a missing lease are detached before its ID is granted', () => {
  const f = withOrphans(['a', 'b', 'c']);
  const { store, lessor } = f.state.machine;
  f.call('/etcdserverpb.Lease/LeaseGrant', LeaseGrantRequest, { id: 7n, ttl: 60 });
  lessor.grant(8n, 60);
  f.state.put({ key: 'a', value: 'new', lease: 8n });
  f.state.put({ key: 'c', value: 'new', ignoreLease: true });
  for (const expected of [RequestKind.TXN, RequestKind.TXN, RequestKind.LEASE_GRANT]) {
    const [{ kind, body, waiter }, ...others] = f.member.proposed.splice(0);
    assert.deepEqual([kind, others], [expected, []]);
    const response = f.state.applyBytes(kind, body) as Uint8Array;
    waiter.reply(response, 0, response.length);
  }
  const stored = ['a', 'b', 'c'].map((name) => {
    const { buf, valueStart, valueEnd, lease } = store.find(Buffer.from(name), 0, 1)!;
    return [Buffer.from(buf.subarray(valueStart, valueEnd)).toString(), lease];
  });
  assert.deepEqual(stored.flat(), ['new', 8n, 'old', 0n, 'new', 0n]);
});

test('long keys of a missing lease are detached in several entries', () => {
  const f = withOrphans(['a', 'b', 'c'].map((letter) => letter.repeat(40_000)));
  f.call('/etcdserverpb.Lease/LeaseGrant', LeaseGrantRequest, { id: 7n, ttl: 60 });
  assert.equal(TxnRequest.decode(f.member.proposed[0]!.body).success.length, 2);
});

test('a caller without a name cannot start the search for the keys of a missing lease', () => {
  const f = withOrphans(['a']);
  const { auth } = f.state.machine;
  auth.addUser('root', new Uint8Array(), true);
  auth.grantRole('root', 'root');
  auth.enable();
  const call = f.call('/etcdserverpb.Lease/LeaseGrant', LeaseGrantRequest, { id: 7n, ttl: 60 });
  assert.deepEqual([call.status, f.lines, f.member.proposed], ['3 etcdserver: user name is empty', [], []]);
});

test('TimeToLive handles an existing lease, an unknown lease and errors', () => {
  const f = new LeaseFixture();
  const ask = () =>
    f.call('/etcdserverpb.Lease/LeaseTimeToLive', LeaseTimeToLiveRequest, { id: 5n, keys: true });
  const calls = [ask(), ask(), ask()];
  f.leases.queries[0]!({
    ttl: 7,
    grantedTtl: 10,
    keys: [{ bytes: encodeLeaseKeys([encodeUtf8('a')]), block: undefined }],
  });
  f.leases.queries[1]!({ ttl: -1, grantedTtl: 0, keys: [] });
  f.leases.queries[2]!(Reason.NO_LEADER);
  const { header, ...known } = calls[0]!.answer(LeaseTimeToLiveResponse);
  assert.deepEqual(known, { id: 5n, ttl: 7, grantedTtl: 10, keys: [encodeUtf8('a')] });
  assert.equal(header?.revision, 1);
  const unknown = calls[1]!.answer(LeaseTimeToLiveResponse);
  assert.deepEqual([unknown.id, unknown.ttl, unknown.grantedTtl], [5n, -1, 0]);
  assert.equal(calls[2]!.status, '14 etcdserver: no leader');
});

test('leases are listed in the order that the member gives', () => {
  const f = new LeaseFixture();
  const response = f
    .call('/etcdserverpb.Lease/LeaseLeases', LeaseLeasesRequest, {})
    .answer(LeaseLeasesResponse);
  assert.deepEqual(response.leases, [{ id: 3n }, { id: -1n }]);
});

test('keep-alives of one iteration are renewed together, and get responses in order with their own revisions', () => {
  const f = new LeaseFixture();
  const stream = f.stream();
  stream.request(1n);
  f.state.put({ key: 'k' });
  stream.request(2n);
  stream.request(1n);
  assert.equal(f.leases.renewals.length, 0);
  f.turn();
  assert.deepEqual(f.leases.renewals[0]!.ids, [1n, 2n, 1n]);
  stream.request(3n);
  f.turn();
  assert.equal(f.leases.renewals.length, 1);
  f.leases.renewals[0]!.done([10, 0, 10]);
  f.turn();
  assert.deepEqual(stream.answers(), [
    [1, 1n, 10],
    [2, 2n, 0],
    [2, 1n, 10],
  ]);
  f.leases.renewals[1]!.done([20]);
  assert.deepEqual(stream.answers().at(-1), [2, 3n, 20]);
});

test('a half-closed stream ends after the last response', () => {
  const f = new LeaseFixture();
  const idle = f.stream();
  idle.onHalfClose?.();
  assert.equal(idle.status, '0');
  const stream = f.stream();
  stream.request(1n);
  stream.onHalfClose?.();
  f.turn();
  assert.equal(stream.status, undefined);
  f.leases.renewals[0]!.done([10]);
  f.turn();
  assert.deepEqual([stream.status, stream.answers().length], ['0', 1]);
});

test('an error ends the stream, and later requests are ignored', () => {
  const f = new LeaseFixture();
  const stream = f.stream();
  stream.request(1n);
  f.turn();
  f.leases.renewals[0]!.done(Reason.NO_LEADER);
  stream.request(2n);
  f.turn();
  assert.deepEqual([stream.status, f.leases.renewals.length], ['14 etcdserver: no leader', 1]);
});

test('malformed bytes end the stream', () => {
  const f = new LeaseFixture();
  const stream = f.stream();
  stream.onMessage?.(Uint8Array.of(0x08), 0, 1);
  assert.match(stream.status!, /^13 grpc: failed to unmarshal the received message/);
});

test('a client that disconnects gets no response', () => {
  const f = new LeaseFixture();
  const stream = f.stream();
  stream.request(1n);
  f.turn();
  stream.onCancel?.();
  f.leases.renewals[0]!.done([10]);
  assert.deepEqual(stream.messages, []);
});

test('a client that reads too slowly is renewed no further until it has read', () => {
  const f = new LeaseFixture();
  const stream = f.stream();
  stream.hasRoom = false;
  stream.request(1n);
  f.turn();
  stream.request(2n);
  f.leases.renewals[0]!.done([10]);
  f.turn();
  assert.equal(f.leases.renewals.length, 1);
  stream.onDrain?.();
  assert.deepEqual(f.leases.renewals[1]!.ids, [2n]);
});

test('a client that sends too fast is held back', () => {
  const f = new LeaseFixture();
  const stream = f.stream();
  for (let id = 1n; id <= 4096n; id++) stream.request(id);
  assert.deepEqual(stream.flow, ['pause']);
  f.turn();
  assert.deepEqual([stream.flow, f.leases.renewals[0]!.ids.length], [['pause', 'resume'], 4096]);
});

test('a stream that needs a leader is accepted during an early election, and refused afterwards', () => {
  const f = new LeaseFixture();
  f.member.hasLeader = false;
  f.member.expectsLeader = true;
  assert.equal(f.stream({ hasleader: 'true' }).status, undefined);
  f.member.expectsLeader = false;
  assert.equal(f.stream({ hasleader: 'true' }).status, '14 etcdserver: no leader');
});
