/** This release meets clusters that 0.9 runs with the peer protocol of 0.1. */
import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { releasedProgram } from '../../faults/robustness/released-program.ts';
import {
  ClusterProcess,
  eventually,
  findServer,
  httpGet,
  type MemberProcess,
} from '../../support/harness/index.ts';

const OLD = releasedProgram('66bfcc1');
const NEW = findServer('quoin')!;
const REMEDY = /0\.9 with --peer-protocol=etcd .* or stop all members/;

/** The value of the flag is one that both releases accept, and with which 0.9 does not switch. */
function replace(member: MemberProcess, program: string): void {
  member.replaceProgram(program);
  member.addFlags('--peer-protocol=');
}

async function oldCluster(t: TestContext, ...flags: string[]) {
  const cluster = await ClusterProcess.prepare('quoin', { flags: ['--peer-protocol=quoin', ...flags] });
  t.after(() => cluster.stop());
  for (const member of cluster.members) member.replaceProgram(OLD);
  await cluster.start();
  const keys: string[] = [];
  const write = async (members: readonly MemberProcess[], count = 50): Promise<void> => {
    await using client = connect({ endpoints: members.map(({ endpoint }) => endpoint) });
    for (let i = 0; i < count; i++) {
      await eventually(() => client.put(`k/${keys.length}`, 'v'));
      keys.push(`k/${keys.length}`);
    }
  };
  const check = async (): Promise<void> => {
    await write(cluster.members, 1);
    await cluster.agree();
    await using client = connect({ endpoints: cluster.members.map(({ endpoint }) => endpoint) });
    assert.equal(await client.count({ startsWith: 'k/' }), keys.length);
  };
  await write(cluster.members);
  return { cluster, write, check };
}

const logsRemedy = (member: MemberProcess): Promise<void> =>
  eventually(() => assert.match(member.log, REMEDY));

for (const role of ['follower', 'leader']) {
  test(`a former ${role} among old members names the remedy, harms none of them, and can go back`, async (t) => {
    const { cluster, write, check } = await oldCluster(t);
    const leader = await cluster.leader();
    const member = cluster.members.find((each) => (each === leader) === (role === 'leader'))!;
    await member.kill9();
    replace(member, NEW);
    member.spawn();
    await logsRemedy(member);
    await write(cluster.members.filter((each) => each !== member));
    await member.stop();
    replace(member, OLD);
    await member.start();
    await check();
  });
}

test('a new member that is elected switches the old ones too', async (t) => {
  const { cluster, write, check } = await oldCluster(t);
  const leader = await cluster.leader();
  await Promise.all(cluster.members.map((member) => member.kill9()));
  for (const member of cluster.members)
    if (member !== leader)
      member.addFlags('--election-timeout=50000', '--initial-election-tick-advance=false');
  replace(leader, NEW);
  for (const member of cluster.members) member.spawn();
  for (const { peerUrl } of cluster.members)
    await eventually(async () => (await httpGet(`${peerUrl}/raft/probing`, 3000)).status === 200);
  await write([leader]);
  for (const member of cluster.members) member.addFlags('--election-timeout=1000');
  await Promise.all(cluster.members.map((member) => member.kill9()));
  replace(leader, OLD);
  await cluster.start();
  await check();
});

test('a stopped cluster switches by itself, although a member needs a snapshot', async (t) => {
  const { cluster, write, check } = await oldCluster(
    t,
    '--snapshot-count=20',
    '--snapshot-catchup-entries=5',
  );
  const [a, b, c] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  await c.kill9();
  await write([a, b], 300);
  await Promise.all([a.stop(), b.stop()]);
  for (const member of cluster.members) replace(member, NEW);
  await cluster.start();
  await check();
  assert.match(c.log, /applied snapshot/);
});

test('a member without data does not join an old cluster, and joins once that has switched', async (t) => {
  const { cluster, check } = await oldCluster(t);
  const old = [...cluster.members];
  const newcomer = await cluster.add(old[0]!);
  replace(newcomer, NEW);
  newcomer.spawn();
  assert.equal((await newcomer.waitExit()).code, 1);
  assert.match(newcomer.log, REMEDY);
  assert.equal(existsSync(join(newcomer.dataDir, 'member/wal/0000000000000001.wal')), false);
  await Promise.all(old.map((member) => member.stop()));
  for (const member of old) replace(member, NEW);
  await Promise.all(old.map((member) => member.start()));
  await newcomer.start();
  await check();
});

test('an initial member that has never run does not start beside old members', async (t) => {
  const cluster = await ClusterProcess.prepare('quoin', { flags: ['--peer-protocol=quoin'] });
  t.after(() => cluster.stop());
  const [late, ...old] = cluster.members as [MemberProcess, ...MemberProcess[]];
  for (const member of old) member.replaceProgram(OLD);
  await Promise.all(old.map((member) => member.start()));
  replace(late, NEW);
  late.spawn();
  await logsRemedy(late);
  assert.equal((await late.waitExit()).code, 1);
  late.replaceProgram(OLD);
  late.addFlags('--peer-protocol=quoin');
  await late.start();
  await cluster.agree();
});

test('the autopilot proposes nothing to old members after a disk was lost', async (t) => {
  const { cluster, write } = await oldCluster(t);
  const [wiped, ...old] = cluster.members as [MemberProcess, ...MemberProcess[]];
  await wiped.kill9();
  rmSync(wiped.dataDir, { recursive: true });
  replace(wiped, NEW);
  wiped.addFlags('--autopilot');
  wiped.spawn();
  await logsRemedy(wiped);
  await write(old);
});

test('the old value of the flag is refused with the remedy', async (t) => {
  const { cluster, check } = await oldCluster(t);
  const member = cluster.members[0]!;
  await member.stop();
  member.replaceProgram(NEW);
  member.spawn();
  assert.equal((await member.waitExit()).code, 1);
  assert.match(member.log, REMEDY);
  member.replaceProgram(OLD);
  await member.start();
  await check();
});
