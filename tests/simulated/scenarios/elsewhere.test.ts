/** A member that is cut off, or whose disk is stalled, sends those clients elsewhere that move on. */
import assert from 'node:assert/strict';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { Logins } from '../../../src/member/server/index.ts';
import * as wire from '../../../src/rpc/wire/index.ts';
import { DATA_DIR } from '../../../src/simulation/sim/member-process.ts';
import { GO_CLIENT } from '../../../src/simulation/sim/sim-call.ts';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

const AWAY = wire.Reason.DISK_STALLED.message;
const NO_LEADER = wire.Reason.NO_LEADER.message;
const OTHER = { 'user-agent': 'grpc-python/1.60' };
const JETCD = { 'user-agent': 'grpc-java-netty/1.82.0' };
const LEADER = { hasleader: 'true' };
const key = encodeUtf8('k');

type Request = readonly [path: string, body: Uint8Array];

const put = (name: string): Request => [
  '/etcdserverpb.KV/Put',
  wire.PutRequest.toBytes(wire.PutRequest.create({ key: encodeUtf8(name) })),
];
const range = (serializable: boolean): Request => [
  '/etcdserverpb.KV/Range',
  wire.RangeRequest.toBytes(wire.RangeRequest.create({ key, serializable })),
];
const lock = (lease: bigint): Request => [
  '/v3lockpb.Lock/Lock',
  wire.LockRequest.toBytes({ name: key, lease }),
];
const createRequest = wire.WatchCreateRequest.create({ key });
const WATCH: Request = [
  '/etcdserverpb.Watch/Watch',
  wire.WatchRequest.toBytes(wire.WatchRequest.create({ createRequest })),
];
const RENEW: Request = ['/etcdserverpb.Lease/LeaseKeepAlive', wire.LeaseKeepAliveRequest.toBytes({ id: 1n })];
const OBSERVE: Request = ['/v3electionpb.Election/Observe', wire.LeaderRequest.toBytes({ name: key })];
const LOG_IN: Request = [
  '/etcdserverpb.Auth/Authenticate',
  wire.AuthenticateRequest.toBytes({ name: 'u', password: 'p' }),
];
const TIME_TO_LIVE: Request = [
  '/etcdserverpb.Lease/LeaseTimeToLive',
  wire.LeaseTimeToLiveRequest.toBytes({ id: 1n, keys: false }),
];

/** The state is `open`, `ok`, or the text of the error. */
function send(machine: Machine, [path, body]: Request, fields: Record<string, string>, timeoutMs?: number) {
  const seen = { state: 'open', isKeptAway: false, messageCount: 0 };
  const end = (_code: number, text: string): void => {
    seen.state = text || 'ok';
  };
  const call = machine.call(
    path,
    body,
    { message: () => ++seen.messageCount > 0, end, lost() {} },
    fields.token,
  );
  Object.assign(call, { fields }, timeoutMs !== undefined && { timeoutMs });
  // Writes share one source, and so one queue for admission.
  if (path === WATCH[0] || path === RENEW[0])
    Object.assign(call, { source: { keepAway: () => Object.assign(seen, { isKeptAway: true }) } });
  return seen;
}

const statesOf = (calls: readonly { state: string }[]): string[] => calls.map(({ state }) => state);

async function launch(cluster: ScenarioCluster) {
  const machines = cluster.prepare(['a', 'b', 'c']);
  for (const each of machines) each.extras = { ports: { memberDir: `${DATA_DIR}/member`, Logins } };
  await cluster.start(...machines);
  const leader = await cluster.leader();
  for (const id of [1n, 2n]) await leader.client.grant(id, 3600);
  await cluster.sleep(1000);
  const [follower, other] = machines.filter((each) => each !== leader) as [Machine, Machine];
  const { network } = leader.parts;
  const cutOff = ({ address }: Machine): void => {
    for (const each of machines) {
      network.cut(address, each.address);
      network.cut(each.address, address);
    }
  };
  return { leader, follower, other, cutOff, heal: () => network.heal() };
}

for (const role of ['follower', 'leader'] as const) {
  scenario(`a ${role} that is cut off sends away only the clients that move on`, async (cluster) => {
    const members = await launch(cluster);
    const member = members[role];
    const streams = (fields: Record<string, string>) =>
      [WATCH, RENEW].map((each) => send(member, each, fields));
    const unary = (name: string, fields: Record<string, string>) =>
      [put(name), range(false), TIME_TO_LIVE].map((each) => send(member, each, fields));
    const moving = [...streams(GO_CLIENT), ...streams({ 'user-agent': 'app/1 quoin', ...LEADER })];
    moving.push(send(member, WATCH, JETCD));
    const staying = [...streams(OTHER), send(member, RENEW, JETCD)];
    for (const fields of [JETCD, GO_CLIENT]) staying.push(send(member, OBSERVE, fields));
    await cluster.sleep(100);
    members.cutOff(member);
    await cluster.sleep(500);
    moving.push(...unary('held', GO_CLIENT), ...unary('held', { 'user-agent': 'quoin-grpc-proxy' }));
    const waiting = unary('early', JETCD);
    await cluster.sleep(1300);
    assert.deepEqual(new Set(statesOf(moving)), new Set(['open']));
    await cluster.sleep(600);
    assert.deepEqual(new Set(statesOf(moving)), new Set([AWAY]));

    const late = [...unary('refused', GO_CLIENT), ...streams(GO_CLIENT)];
    const local = send(member, range(true), GO_CLIENT);
    staying.push(send(member, OBSERVE, GO_CLIENT));
    waiting.push(...unary('late', OTHER));
    await cluster.sleep(50);
    assert.deepEqual([local.state, ...new Set(statesOf(late))], ['ok', 'open'], 'refusals are delayed');
    await cluster.sleep(500);
    assert.deepEqual(new Set(statesOf(late)), new Set([AWAY]));

    members.heal();
    await cluster.until(() => !statesOf(waiting).includes('open'));
    assert.deepEqual(new Set(statesOf(waiting)), new Set(['ok']));
    assert.deepEqual(new Set(statesOf(staying)), new Set(['open']));
    assert.equal(await member.client.count(), 2, 'no refused write is applied');
  });
}

scenario(
  'a watch that requires a leader is sent away at first, and then told that there is none',
  async (cluster) => {
    const { follower, cutOff } = await launch(cluster);
    const stateOfNew = async (fields: Record<string, string>): Promise<string> => {
      const watch = send(follower, WATCH, { ...fields, ...LEADER });
      await cluster.sleep(150);
      return watch.state;
    };
    cutOff(follower);
    await cluster.until(() => !follower.process!.member.hasLeader);
    assert.equal(await stateOfNew(GO_CLIENT), AWAY);
    assert.equal(await stateOfNew(OTHER), NO_LEADER);
    await cluster.sleep(1000);
    assert.equal(await stateOfNew(GO_CLIENT), AWAY);
    await cluster.sleep(2000);
    assert.equal(await stateOfNew(GO_CLIENT), NO_LEADER);
  },
);

scenario('the open streams of other clients end after a while if they require a leader', async (cluster) => {
  const { follower, cutOff } = await launch(cluster);
  const open = (fields: Record<string, string>) =>
    [WATCH, RENEW, OBSERVE].map((request) => send(follower, request, { ...OTHER, ...fields }));
  const streams = [...open(LEADER), ...open({})];
  await cluster.sleep(500);
  cutOff(follower);
  await cluster.until(() => !follower.process!.member.hasLeader);
  await cluster.sleep(2000);
  assert.deepEqual(new Set(statesOf(streams)), new Set(['open']));
  await cluster.sleep(1000);
  assert.deepEqual(statesOf(streams), [NO_LEADER, NO_LEADER, NO_LEADER, 'open', 'open', 'open']);
});

scenario('the login before such a watch is sent away for as long as the watch', async (cluster) => {
  const { follower, cutOff } = await launch(cluster);
  cutOff(follower);
  await cluster.until(() => !follower.process!.member.hasLeader);
  for (const [expected, pauseMs] of [
    [AWAY, 450],
    [AWAY, 1500],
    [NO_LEADER, 0],
  ] as const) {
    const login = send(follower, LOG_IN, { ...GO_CLIENT, ...LEADER });
    await cluster.sleep(550);
    assert.equal(login.state, expected);
    await cluster.sleep(pauseMs);
  }
});

scenario(
  '100 attempts of a read without a deadline last for minutes, and other calls still move on soon',
  async (cluster) => {
    const { follower, cutOff, heal } = await launch(cluster);
    cutOff(follower);
    await cluster.sleep(3000);
    const { clock } = follower.process!.member;
    const attempt = async (timeoutMs: number): Promise<number> => {
      const begin = clock.now();
      const read = send(follower, range(false), GO_CLIENT, timeoutMs);
      while (read.state === 'open') await cluster.sleep(20);
      assert.equal(read.state, AWAY);
      return clock.now() - begin;
    };
    const begin = clock.now();
    assert.ok((await attempt(Number.POSITIVE_INFINITY)) < 600);
    for (let i = 0; i < 45; i++) await attempt(Number.POSITIVE_INFINITY);
    assert.ok(clock.now() - begin > 100_000, `46 attempts have taken ${clock.now() - begin} ms`);
    assert.ok((await attempt(60_000)) < 600);
    const last = send(follower, range(false), GO_CLIENT);
    heal();
    await cluster.until(() => follower.process!.member.hasLeader);
    await cluster.sleep(200);
    assert.equal(last.state, AWAY, 'the delay ends with the outage');
  },
);

scenario('writes that wait for admission are sent away too', async (cluster) => {
  const { follower, cutOff } = await launch(cluster);
  cutOff(follower);
  await cluster.sleep(500);
  const writes = Array.from({ length: 12_000 }, () => send(follower, put('k'), GO_CLIENT));
  await cluster.sleep(1000);
  assert.ok(follower.process!.member.turningAway.waiting.size > 0);
  await cluster.sleep(1000);
  assert.deepEqual(new Set(statesOf(writes)), new Set([AWAY]));
});

scenario('a member that was only paused sends nobody away', async (cluster) => {
  const { follower } = await launch(cluster);
  const watch = send(follower, WATCH, GO_CLIENT);
  await cluster.sleep(100);
  follower.pause(5000);
  await cluster.sleep(6000);
  assert.equal(watch.state, 'open');
});

/** A follower cannot apply a change of the membership that its log lacks. */
async function stall(
  cluster: ScenarioCluster,
  follower: Machine,
  leader: Machine,
  meanwhile = async () => {},
) {
  await cluster.sleep(200);
  const resume = follower.devices.log.stall();
  await leader.client.update(leader.memberId!, [leader.url]);
  await meanwhile();
  await cluster.until(() => follower.process!.member.turningAway.isOn);
  await cluster.sleep(1000);
  return resume;
}

scenario('a stalled disk ends only the watches that move on or require a leader', async (cluster) => {
  const { leader, follower } = await launch(cluster);
  const open = () => [
    ...[GO_CLIENT, { ...OTHER, ...LEADER }, OTHER].map((fields) => send(follower, WATCH, fields)),
    send(follower, RENEW, GO_CLIENT),
  ];
  const before = open();
  await stall(cluster, follower, leader);
  const after = open();
  await cluster.sleep(1000);
  for (const calls of [before, after]) assert.deepEqual(statesOf(calls), [AWAY, AWAY, 'open', 'open']);
});

scenario('a watch of jetcd is ended once in each outage, whatever else happens in it', async (cluster) => {
  const { leader, follower, cutOff, heal } = await launch(cluster);
  const first = send(follower, WATCH, JETCD);
  const resume = await stall(cluster, follower, leader);
  assert.deepEqual([first.state, first.isKeptAway], [AWAY, true]);
  const held = [send(follower, WATCH, JETCD)];
  cutOff(follower);
  await cluster.sleep(2500);
  held.push(send(follower, WATCH, JETCD));
  await cluster.sleep(5000);
  heal();
  resume();
  await cluster.until(() => !follower.process!.member.turningAway.isOn);
  await cluster.sleep(500);
  assert.deepEqual(statesOf(held), ['open', 'open']);

  cutOff(follower);
  await cluster.sleep(3000);
  assert.deepEqual(statesOf(held), [AWAY, AWAY]);
});

/** Cuts a follower off between two logins, so that it knows only the first token. */
async function cutOffBetweenLogins(cluster: ScenarioCluster) {
  const { leader, follower, cutOff, heal } = await launch(cluster);
  await leader.client.enableAuth();
  const known = await leader.client.logIn();
  await cluster.sleep(200);
  cutOff(follower);
  await cluster.sleep(3000);
  return { follower, heal, known, unknown: await leader.client.logIn() };
}

scenario('a held watch of jetcd waits for its token for as long as the outage lasts', async (cluster) => {
  const { follower, heal, unknown } = await cutOffBetweenLogins(cluster);
  const watch = send(follower, WATCH, { ...JETCD, token: unknown });
  await cluster.sleep(16_000);
  assert.deepEqual([watch.state, watch.messageCount], ['open', 0]);
  heal();
  await cluster.until(() => watch.messageCount > 0);
  assert.equal(watch.state, 'open');
});

scenario('a Go client is kept away if it has logged in elsewhere for its renewals', async (cluster) => {
  const { follower, known, unknown } = await cutOffBetweenLogins(cluster);
  const fields = { ...GO_CLIENT, ...LEADER, 'user-agent': 'grpc-go/1.80.0' };
  const renewals = [unknown, known].map((token) => send(follower, RENEW, { ...fields, token }));
  await cluster.sleep(200);
  assert.deepEqual(statesOf(renewals), [AWAY, AWAY]);
  assert.deepEqual(
    renewals.map(({ isKeptAway }) => isKeptAway),
    [true, false],
  );
  await cluster.sleep(1300);
  const withSameToken = send(follower, RENEW, { ...fields, token: unknown });
  await cluster.sleep(200);
  assert.deepEqual([withSameToken.state, withSameToken.isKeptAway], [AWAY, false]);
});

scenario(
  'a wait for a lock that a stalled disk ends leaves no key, even if that has become the first',
  async (cluster) => {
    const { leader, follower } = await launch(cluster);
    send(leader, lock(1n), OTHER);
    await cluster.sleep(200);
    const waiter = send(follower, lock(2n), OTHER);
    await stall(cluster, follower, leader, async () => void (await leader.client.revoke(1n)));
    assert.equal(waiter.state, wire.Reason.TIMEOUT.message);
    assert.equal(await leader.client.count(), 0);
  },
);

scenario('a wait for a lock outlasts a cut, during which its key could not be deleted', async (cluster) => {
  const { leader, follower, cutOff, heal } = await launch(cluster);
  send(leader, lock(1n), OTHER);
  await cluster.sleep(200);
  const waiter = send(follower, lock(2n), GO_CLIENT);
  await cluster.sleep(200);
  cutOff(follower);
  await cluster.sleep(5000);
  await leader.client.revoke(1n);
  heal();
  await cluster.until(() => waiter.state !== 'open');
  assert.equal(waiter.state, 'ok');
});
