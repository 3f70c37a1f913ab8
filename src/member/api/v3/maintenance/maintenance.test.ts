import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type FakeCall, ServiceFixture } from '../../../../../tests/support/fixtures/api/service-fixture.ts';
import {
  accepted,
  CLUSTER_ID,
  MEMBER_ID,
  TERM,
} from '../../../../../tests/support/fixtures/state-machine/state-machine-fixture.ts';
import {
  AlarmAction,
  AlarmRequest,
  AlarmResponse,
  AlarmType,
  DefragmentRequest,
  DefragmentResponse,
  DowngradeAction,
  DowngradeRequest,
  DowngradeResponse,
  HashKVRequest,
  HashKVResponse,
  HashRequest,
  HashResponse,
  HealthCheckRequest,
  HealthCheckResponse,
  HealthListRequest,
  HealthListResponse,
  MoveLeaderRequest,
  MoveLeaderResponse,
  Reason,
  type Refusal,
  RequestKind,
  ServingStatus,
  StatusRequest,
  StatusResponse,
} from '../../../../rpc/wire/index.ts';
import { BackendHash } from './backend-hash.ts';
import { healthService } from './health.ts';
import { maintenanceService } from './maintenance.ts';

const SELF = { id: MEMBER_ID, name: 'm', peerUrls: ['http://p'], clientUrls: ['http://c'], isLearner: false };

function maintenance(defragmented: Promise<void> = Promise.resolve()): ServiceFixture {
  const fixture = new ServiceFixture((context) =>
    maintenanceService(context, {
      path: 'db',
      size: () => ({ allocatedBytes: 4096, inUseBytes: 1000 }),
      snapshot: () => fixture.state.backend.snapshot(),
    }),
  );
  fixture.member.maintenance.defragmenter.request = () => defragmented;
  fixture.state.cluster.add(SELF);
  fixture.state.machine.version.apply('3.6.0');
  accepted(fixture.state.put({ key: 'a', value: '1' }));
  return fixture;
}

test("Status reports the member's own view, with or without a leader", () => {
  const fixture = maintenance();
  const status = () =>
    fixture.call('/etcdserverpb.Maintenance/Status', StatusRequest, {}).answer(StatusResponse);
  const response = status();
  assert.deepEqual(response.header, {
    clusterId: CLUSTER_ID,
    memberId: MEMBER_ID,
    revision: 2,
    raftTerm: TERM,
  });
  assert.deepEqual([response.version, response.storageVersion], ['3.6.0', '3.6.0']);
  assert.deepEqual([response.dbSize, response.dbSizeInUse], [4096, 1000]);
  assert.deepEqual([response.leader, response.raftTerm, response.errors], [MEMBER_ID, 4, []]);
  assert.deepEqual([response.raftIndex, response.raftAppliedIndex, response.isLearner], [17, 1, false]);
  fixture.member.hasLeader = false;
  fixture.member.leader = 0n;
  fixture.member.isLearner = true;
  const alone = status();
  assert.deepEqual([alone.leader, alone.errors, alone.isLearner], [0n, [Reason.NO_LEADER.message], true]);
});

test('alarms are listed by a linearizable read, and changed through the log', () => {
  const fixture = maintenance();
  const { machine } = fixture.state;
  machine.alarms.apply({ action: AlarmAction.ACTIVATE, memberId: 7n, alarm: AlarmType.NOSPACE });
  machine.alarms.apply({ action: AlarmAction.ACTIVATE, memberId: 8n, alarm: AlarmType.CORRUPT });
  const alarm = (action: number, type: number) =>
    fixture.call('/etcdserverpb.Maintenance/Alarm', AlarmRequest, { action, alarm: type, memberId: 7n });
  const [all, one, none] = [alarm(0, 0), alarm(0, AlarmType.CORRUPT), alarm(0, 0)];
  assert.equal(all.finished, false);
  fixture.member.reads[0]!(undefined);
  fixture.member.reads[1]!(undefined);
  fixture.member.reads[2]!(Reason.TIMEOUT);
  const corrupt = { memberId: 8n, alarm: AlarmType.CORRUPT };
  assert.deepEqual(all.answer(AlarmResponse).alarms, [{ memberId: 7n, alarm: AlarmType.NOSPACE }, corrupt]);
  assert.deepEqual(one.answer(AlarmResponse).alarms, [corrupt]);
  assert.equal(none.status, `14 ${Reason.TIMEOUT.message}`);
  const changed = alarm(AlarmAction.DEACTIVATE, AlarmType.NOSPACE);
  const { kind, body } = fixture.member.proposed[0]!;
  assert.deepEqual([kind, changed.finished], [RequestKind.ALARM, false]);
  assert.deepEqual(AlarmRequest.decode(body), { action: 2, memberId: 7n, alarm: AlarmType.NOSPACE });
  const { errors } = fixture
    .call('/etcdserverpb.Maintenance/Status', StatusRequest, {})
    .answer(StatusResponse);
  assert.deepEqual(errors, ['memberID:7 alarm:NOSPACE ', 'memberID:8 alarm:CORRUPT ']);
});

test('Defragment responds without a header when it is done, or with an error', async () => {
  const call = (fixture: ServiceFixture): FakeCall => {
    const made = fixture.call('/etcdserverpb.Maintenance/Defragment', DefragmentRequest, {});
    // It begins when the last compaction has removed its records.
    fixture.member.compactions.pop()!.done(undefined);
    return made;
  };
  const done = call(maintenance());
  assert.equal(done.finished, false);
  await Promise.resolve();
  assert.deepEqual(done.answer(DefragmentResponse), { header: undefined });
  const failed = call(maintenance(Promise.reject(new Error('more was written'))));
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(failed.status, '2 more was written');
});

test('Hash covers all that members share, wherever it is cut', async () => {
  const fixture = maintenance();
  const { machine, store, backend } = fixture.state;
  const flush = (): Promise<void> => store.flush((tx) => machine.persist(tx));
  const hash = (): number =>
    fixture.call('/etcdserverpb.Maintenance/Hash', HashRequest, {}).answer(HashResponse).hash;
  const hashes = [hash()];
  await flush();
  hashes.push(hash());
  machine.alarms.apply({ action: AlarmAction.ACTIVATE, memberId: 7n, alarm: AlarmType.NOSPACE });
  await flush();
  hashes.push(hash());
  assert.equal(new Set(hashes).size, 3);
  const before = hash();
  machine.claim({ clusterId: 1n, memberId: 99n });
  await flush();
  assert.equal(hash(), before, 'whose backend it is does not count');
  const slow = new BackendHash(backend.snapshot());
  while (!slow.step(1)) assert.notEqual(slow.hash, 0);
  assert.equal(slow.hash, before);
});

test('a downgrade by one minor version is taken down, and can be cancelled', () => {
  const fixture = maintenance();
  const { machine } = fixture.state;
  fixture.member.readBarrier = (read) => read(undefined);
  const downgrade = (action: number, version: string): FakeCall =>
    fixture.call('/etcdserverpb.Maintenance/Downgrade', DowngradeRequest, { action, version });
  const badFormat = '3 etcdserver: wrong downgrade target version format';
  const badTarget = '3 etcdserver: invalid downgrade target version';
  for (const version of ['', '3', 'x', '3.x', '3.5.0.0', '03.5']) {
    assert.equal(downgrade(DowngradeAction.VALIDATE, version).status, badFormat, version);
  }
  for (const version of ['3.6', '3.4.0', '2.5', '3.7.0']) {
    assert.equal(downgrade(DowngradeAction.ENABLE, version).status, badTarget, version);
  }
  assert.equal(downgrade(9, '3.5').status, '2 etcdserver: unknown method');
  for (const version of ['3.5', '3.5.17', '3.5.0-rc.1']) {
    assert.equal(downgrade(DowngradeAction.VALIDATE, version).answer(DowngradeResponse).version, '3.6');
  }
  const settle = (call: FakeCall): void => {
    const { kind, body, waiter } = fixture.member.proposed.pop()!;
    assert.deepEqual([kind, call.finished], [RequestKind.DOWNGRADE_TARGET, false]);
    accepted(fixture.state.applyBytes(kind, body));
    waiter.reply(new Uint8Array(0), 0, 0);
    assert.equal(call.answer(DowngradeResponse).header!.revision, 2);
  };
  settle(downgrade(DowngradeAction.ENABLE, '3.5.17'));
  assert.deepEqual(machine.downgrade.target, { enabled: true, version: '3.5.0' });
  const { downgradeInfo } = fixture
    .call('/etcdserverpb.Maintenance/Status', StatusRequest, {})
    .answer(StatusResponse);
  assert.deepEqual(downgradeInfo, { enabled: true, targetVersion: '3.5.0' });
  const running = '9 etcdserver: cluster has a downgrade job in progress';
  assert.equal(downgrade(DowngradeAction.ENABLE, '3.5').status, running);
  settle(downgrade(DowngradeAction.CANCEL, ''));
  assert.deepEqual(machine.downgrade.target, { enabled: false, version: '' });
  assert.equal(downgrade(DowngradeAction.CANCEL, '').status, '0');
});

test('HashKV covers what a revision shows, and refuses revisions that cannot be read', () => {
  const fixture = maintenance();
  accepted(fixture.state.put({ key: 'a', value: '2' }));
  accepted(fixture.state.put({ key: 'b', value: '3' }));
  const call = (revision: number) =>
    fixture.call('/etcdserverpb.Maintenance/HashKV', HashKVRequest, { revision });
  const hash = (revision: number) => call(revision).answer(HashKVResponse);
  assert.deepEqual([hash(0).hashRevision, hash(0).compactRevision, hash(0).header?.revision], [4, -1, 4]);
  assert.equal(hash(0).hash, hash(4).hash);
  assert.notEqual(hash(0).hash, hash(3).hash);
  assert.equal(call(5).status, `11 ${Reason.FUTURE_REVISION.message}`);
  accepted(fixture.state.compact(3));
  assert.equal(hash(0).compactRevision, 3);
  assert.equal(call(2).status, `11 ${Reason.COMPACTED.message}`);
});

test('MoveLeader responds without a header when the target leads, or with an error', () => {
  const fixture = maintenance();
  const move = (targetId: bigint) =>
    fixture.call('/etcdserverpb.Maintenance/MoveLeader', MoveLeaderRequest, { targetId });
  const calls = [move(7n), move(8n)];
  const { transfers } = fixture.member;
  assert.deepEqual(
    transfers.map(({ to }) => to),
    [7n, 8n],
  );
  assert.equal(calls[0]!.finished, false);
  transfers[0]!.done(undefined);
  transfers[1]!.done(Reason.BAD_TRANSFEREE);
  assert.deepEqual(calls[0]!.answer(MoveLeaderResponse), { header: undefined });
  assert.equal(calls[1]!.status, '9 etcdserver: bad leader transferee');
});

test('a learner serves Status and rejects the other maintenance calls', () => {
  const fixture = maintenance();
  fixture.member.isLearner = true;
  const refused = '14 etcdserver: rpc not supported for learner';
  assert.equal(fixture.call('/etcdserverpb.Maintenance/Status', StatusRequest, {}).status, '0');
  assert.equal(fixture.call('/etcdserverpb.Maintenance/Alarm', AlarmRequest, {}).status, refused);
  assert.equal(fixture.call('/etcdserverpb.Maintenance/HashKV', HashKVRequest, {}).status, refused);
  const hasLeader = { hasleader: 'true' };
  fixture.member.hasLeader = false;
  assert.equal(
    fixture.call('/etcdserverpb.Maintenance/Alarm', AlarmRequest, {}, hasLeader).status,
    refused,
    'that comes before the question for a leader',
  );
});

test('the health service serves the empty name, and lists only that', () => {
  const fixture = new ServiceFixture(healthService);
  const check = (service: string) =>
    fixture.call('/grpc.health.v1.Health/Check', HealthCheckRequest, { service });
  assert.equal(check('').answer(HealthCheckResponse).status, ServingStatus.SERVING);
  assert.equal(check('etcdserverpb.KV').status, '5 unknown service');
  const list = fixture.call('/grpc.health.v1.Health/List', HealthListRequest, {}).answer(HealthListResponse);
  assert.deepEqual(
    list.statuses.map(({ key, value }) => [key, value!.status]),
    [['', ServingStatus.SERVING]],
  );
});

test('a health watch sends the current status and stays open', () => {
  const fixture = new ServiceFixture(healthService);
  const watch = (service: string) =>
    fixture.call('/grpc.health.v1.Health/Watch', HealthCheckRequest, { service });
  for (const [service, status] of [
    ['', ServingStatus.SERVING],
    ['nope', ServingStatus.SERVICE_UNKNOWN],
  ] as const) {
    const call = watch(service);
    assert.deepEqual([call.finished, call.messages.length], [false, 1]);
    assert.equal(HealthCheckResponse.decode(call.messages[0]!).status, status);
  }
  const malformed = fixture.callBytes('/grpc.health.v1.Health/Watch', Uint8Array.of(0x0a, 0x7f));
  assert.match(malformed.status!, /^13 grpc: failed to unmarshal the received message: /);
});

test('the status reports a stalled or cut-off member, and a hidden stall fails the list of alarms', () => {
  const fixture = maintenance();
  const errors = () =>
    fixture.call('/etcdserverpb.Maintenance/Status', StatusRequest, {}).answer(StatusResponse).errors.join();
  fixture.member.stalls.isLogFarBehind = true;
  assert.match(errors(), /^the disk of this member is stalled/);
  const alarms = fixture.call('/etcdserverpb.Maintenance/Alarm', AlarmRequest, {});
  assert.equal(alarms.status, '14 there is no connection available');
  fixture.member.stalls.isLogFarBehind = fixture.member.hasLeader = false;
  Object.assign(fixture.member.turningAway, { isOn: true, cause: 'cut-off' });
  assert.match(errors(), /^etcdserver: no leader,this member is cut off/);
});

test('the health name readyz follows /readyz, and the empty name does not', () => {
  const fixture = new ServiceFixture(healthService);
  const { member } = fixture;
  const statusOf = (service: string, refusal?: Refusal) => {
    const call = fixture.call('/grpc.health.v1.Health/Check', HealthCheckRequest, { service });
    member.reads.pop()?.(refusal);
    return call.answer(HealthCheckResponse).status;
  };
  assert.equal(statusOf('readyz'), ServingStatus.SERVING);
  assert.equal(statusOf('readyz', Reason.TIMEOUT), ServingStatus.NOT_SERVING);
  member.turningAway.isOn = true;
  assert.deepEqual([statusOf('readyz'), statusOf('')], [ServingStatus.NOT_SERVING, ServingStatus.SERVING]);
  member.turningAway.isOn = false;
  member.isLearner = true;
  fixture.state.cluster.add({ ...SELF, isLearner: true });
  assert.equal(statusOf('readyz'), ServingStatus.NOT_SERVING);
  assert.match(fixture.call('/grpc.health.v1.Health/Check', HealthCheckRequest, {}).status!, /learner/);
});

test('watches of readyz get each change, share their checks, and leave no timer behind', () => {
  const fixture = new ServiceFixture(healthService);
  const { member } = fixture;
  const timers: (() => void)[] = [];
  Object.assign(member.clock, { setTimer: (_ms: number, fire: () => void) => timers.push(fire) });
  const calls = [1, 2].map(() =>
    fixture.call('/grpc.health.v1.Health/Watch', HealthCheckRequest, { service: 'readyz' }),
  );
  const { SERVING, NOT_SERVING } = ServingStatus;
  const assertSent = (...statuses: ServingStatus[]): void => {
    for (const { messages } of calls)
      assert.deepEqual(
        messages.map((message) => HealthCheckResponse.decode(message).status),
        statuses,
      );
  };
  const tick = (): void => timers.pop()!();
  member.reads.pop()!(undefined);
  tick();
  tick();
  assert.deepEqual([timers.length, member.reads.length], [1, 1]);
  member.turningAway.isOn = true;
  tick();
  assertSent(SERVING, NOT_SERVING);
  member.reads.pop()!(undefined);
  assertSent(SERVING, NOT_SERVING);
  member.turningAway.isOn = false;
  tick();
  member.reads.pop()!(undefined);
  assertSent(SERVING, NOT_SERVING, SERVING);
  for (const call of calls) call.onCancel!();
  tick();
  assert.deepEqual([timers.length, member.reads.length], [0, 0]);
});
