/** Clusters that manage their own members. Nobody runs a membership command, except to stage a learner. */
import assert from 'node:assert/strict';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  findServer,
  freePort,
  httpGet,
  MemberProcess,
  skipWithoutServer,
  TestAuthority,
  tempDir,
} from '../harness/index.js';
import { ctl, FAST, listedBy, logs, loseDisk, prepare, settled } from './autopilot-support.js';

const flags = ['--autopilot'];
const ROOT = '--user=root:secret';
type Three = [MemberProcess, MemberProcess, MemberProcess];

async function enableAuth(member: MemberProcess): Promise<void> {
  await ctl(member, 'user', 'add', 'root:secret');
  await ctl(member, 'user', 'grant-role', 'root', 'root');
  await ctl(member, 'auth', 'enable');
}

/** Prepares a member at a new address, whose list has `others` and itself. */
async function newcomer(
  t: TestContext,
  name: string,
  others: readonly MemberProcess[],
  more: { dataDir?: string; flags?: string[] } = {},
): Promise<MemberProcess> {
  const peerPort = await freePort();
  const entries = [
    ...others.map((each) => `${each.name}=${each.peerUrl}`),
    `${name}=http://127.0.0.1:${peerPort}`,
  ];
  const options = {
    ...more,
    name,
    peerPort,
    initialCluster: entries.join(),
    flags: [...FAST, ...flags, ...(more.flags ?? [])],
  };
  const member = await MemberProcess.prepare('quoin', options);
  t.after(() => (member.isRunning ? member.kill9() : undefined));
  return member;
}

test('with auth and TLS, a member gets a new id after a lost disk, and keeps its id after a lost log', async (t) => {
  const authority = await TestAuthority.make('authority');
  const { cert, key } = await authority.issue();
  const access = { ca: authority.ca, cert, key };
  const cluster = await prepare(t, {
    tls: { peers: true, clients: { ca: authority.ca } },
    flags: [
      ...flags,
      ...(await authority.peerFlags()),
      `--cert-file=${cert}`,
      `--key-file=${key}`,
      '--bcrypt-cost=4',
    ],
  });
  await cluster.start();
  const [a, b, c] = cluster.members as Three;
  const before = await settled(cluster.members, access);
  await enableAuth(a);
  await ctl(a, ROOT, 'put', 'key', 'kept');
  await loseDisk(b);
  b.spawn();
  await settled(cluster.members, access);
  await c.kill9();
  rmSync(join(c.dataDir, 'member/wal'), { recursive: true });
  c.spawn();
  const after = await settled(cluster.members, access);
  assert.deepEqual(
    after.map((id, i) => id === before[i]),
    [true, false, true],
  );
  for (const member of [b, c])
    assert.equal(await ctl(member, ROOT, 'get', 'key', '--print-value-only'), 'kept');
  const { body } = await httpGet(`${b.clientUrl}/metrics`, 5000, b.tls);
  assert.deepEqual(body.match(/(?<=^quoin_automatic_actions_total).*/gm), [
    '{action="remove-member"} 1',
    '{action="add-member"} 1',
    '{action="promote-learner"} 1',
  ]);
});

test(
  'the only Quoin member heals beside etcd members with auth',
  { skip: skipWithoutServer('etcd') },
  async (t) => {
    const cluster = await prepare(t, { flags: ['--bcrypt-cost=4'] });
    const [a, b, c] = cluster.members as Three;
    for (const member of [a, b]) member.replaceProgram(findServer('etcd')!);
    c.addFlags(...flags);
    await cluster.start();
    const before = await settled(cluster.members);
    await enableAuth(a);
    await ctl(a, ROOT, 'put', 'key', 'kept');
    await loseDisk(c);
    c.spawn();
    assert.notEqual((await settled(cluster.members))[2], before[2]);
    assert.equal(await ctl(c, ROOT, 'get', 'key', '--print-value-only'), 'kept');
  },
);

test('the size alone scales a cluster from 1 to 3, 5, 3, 1 and 3', async (t) => {
  const file = join(tempDir('size'), 'size');
  writeFileSync(file, '1\n');
  const { members } = await prepare(t, { size: 5, flags: [...flags, `--autopilot-size-file=${file}`] });
  const [a, b, c] = members as Three;
  const three = [a, b, c];
  await a.start();
  await ctl(a, 'put', 'key', 'kept');
  await a.stop();
  writeFileSync(file, '3\n');
  // The two new members are a majority of the list.
  for (const member of [b, c]) member.spawn();
  for (const member of [b, c]) await logs(member, /a new cluster needs 3 members.*missing: m1 \([^)]*\)"/);
  a.spawn();
  await settled(three);
  writeFileSync(file, '5\n');
  for (const member of members.slice(3)) member.spawn();
  await settled(members);
  // The members are gone before the others learn the new size.
  await Promise.all(members.slice(3).map((member) => member.kill9()));
  writeFileSync(file, '3\n');
  await settled(three);
  await Promise.all([b.stop('SIGTERM', 30_000), c.stop('SIGTERM', 30_000)]);
  await settled([a]);
  await ctl(a, 'put', 'alone', 'too');
  // They return with the data of their removed ids.
  for (const member of [b, c]) member.spawn();
  await settled(three);
  assert.ok(existsSync(join(c.dataDir, 'member/set-aside/db')));
  assert.equal(await ctl(c, 'get', '', '--prefix', '--print-value-only'), 'too\nkept');
  writeFileSync(file, '1\n');
  for (const member of [b, c]) assert.equal((await member.waitExit(45_000)).code, 0);
  await settled([a]);
});

test('two empty members do not outvote the one that has the data', async (t) => {
  const cluster = await prepare(t, { flags });
  await cluster.start();
  const [a, b, c] = cluster.members as Three;
  await ctl(a, 'put', 'key', 'kept');
  await Promise.all([loseDisk(b), loseDisk(c)]);
  await a.stop();
  for (const member of [b, c]) member.spawn();
  await logs(b, /missing: m1 \([^)]*\)"/);
  a.spawn();
  for (const member of [b, c]) await logs(member, /no working majority/);
  await a.kill9();
  a.addFlags('--force-new-cluster');
  a.spawn();
  await settled(cluster.members);
  assert.equal(await ctl(b, 'get', 'key', '--print-value-only'), 'kept');
});

test('a member may move with or without its data, but not while its name is in use', async (t) => {
  const cluster = await prepare(t, { flags });
  await cluster.start();
  const [a, b, c] = cluster.members as Three;
  const before = await settled(cluster.members);
  await c.stop();
  const moved = await newcomer(t, c.name, [a, b], { dataDir: c.dataDir });
  moved.spawn();
  assert.deepEqual(await settled([a, b, moved]), before);
  const twin = await newcomer(t, b.name, [a, moved]);
  twin.spawn();
  await logs(twin, /another member is named m2/);
  await b.kill9();
  await settled([a, twin, moved]);
});

test('a learner that cannot be reached is not promoted, and makes way for the next member', async (t) => {
  const cluster = await prepare(t, { flags });
  await cluster.start();
  const elsewhere = `--listen-peer-urls=http://127.0.0.1:${await freePort()}`;
  const stuck = await newcomer(t, 'stuck', cluster.members, { flags: [elsewhere] });
  stuck.spawn();
  await logs(stuck, /ready to serve client requests/);
  const b = cluster.members[1]!;
  await loseDisk(b);
  b.spawn();
  await logs(b, /removed member stuck .* blocks the next member/);
  await settled(cluster.members);
  await logs(stuck, /"action":"set-data-aside"/);
  assert.doesNotMatch(stuck.log, /promote-learner/);
});

test('all members may move at once', async (t) => {
  const [old, next] = [await prepare(t, { flags }), await prepare(t, { flags })];
  await old.start();
  const before = await settled(old.members);
  await old.stop('SIGTERM');
  next.members.forEach((member, i) => {
    member.addFlags(`--data-dir=${old.members[i]!.dataDir}`);
    member.spawn();
  });
  assert.deepEqual(await settled(next.members), before);
});

test("an operator's learner stays a learner, and does not block healing; auth keeps strangers out", async (t) => {
  const cluster = await prepare(t, { flags: [...flags, '--strict-reconfig-check=false', '--bcrypt-cost=4'] });
  await cluster.start();
  const [a, b] = cluster.members as Three;
  const learner = await newcomer(t, 'backup', cluster.members);
  await ctl(a, 'member', 'add', 'backup', '--learner', `--peer-urls=${learner.peerUrl}`);
  learner.spawn();
  await logs(learner, /ready to serve client requests/);
  await enableAuth(a);
  const stranger = await newcomer(t, 'stranger', cluster.members);
  stranger.spawn();
  await logs(stranger, /the settings of a running member must list this member/);
  await loseDisk(b);
  b.spawn();
  await settled(cluster.members);
  const others = (await listedBy(a)).filter(({ name }) => !/^m\d$/.test(name ?? ''));
  assert.deepEqual(
    others.map(({ name, isLearner }) => [name, isLearner]),
    [['backup', true]],
  );
});
