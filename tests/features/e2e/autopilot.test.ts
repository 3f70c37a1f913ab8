/** The autopilot with real processes, files, TLS and etcd members. tests/simulated/scenarios has its other rules. */
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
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
} from '../../support/harness/index.ts';
import { copiesOf, ctl, FAST, listedBy, logs, loseDisk, prepare, settled } from './autopilot-support.ts';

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
): Promise<MemberProcess> {
  const peerPort = await freePort();
  const entries = [
    ...others.map((each) => `${each.name}=${each.peerUrl}`),
    `${name}=http://127.0.0.1:${peerPort}`,
  ];
  const options = {
    name,
    peerPort,
    initialCluster: entries.join(),
    flags: [...FAST, ...flags],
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

test('the only Quoin member heals beside etcd members with auth', {
  skip: skipWithoutServer('etcd'),
}, async (t) => {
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
});

test('a change of the size file adds and removes members, whose processes exit', async (t) => {
  const file = join(tempDir('size'), 'size');
  writeFileSync(file, '1\n');
  const { members } = await prepare(t, { flags: [...flags, `--autopilot-size-file=${file}`] });
  const [a, b, c] = members as Three;
  await a.start();
  await ctl(a, 'put', 'key', 'kept');
  for (const round of [1, 2]) {
    writeFileSync(file, '3\n');
    for (const member of [b, c]) member.spawn();
    await settled(members);
    assert.equal(await ctl(c, 'get', 'key', '--print-value-only'), 'kept');
    if (round === 2) break;
    writeFileSync(file, '1\n');
    for (const member of [b, c]) assert.equal((await member.waitExit()).code, 0);
    await settled([a]);
  }
  // They have returned with the data of their removed IDs.
  assert.equal(copiesOf(c).length, 1);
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
  await logs(stranger, /may join only if the settings of a running member list it/);
  await loseDisk(b);
  b.spawn();
  await settled(cluster.members);
  const others = (await listedBy(a)).filter(({ name }) => !/^m\d$/.test(name ?? ''));
  assert.deepEqual(
    others.map(({ name, isLearner }) => [name, isLearner]),
    [['backup', true]],
  );
});
