/** Members that repair their own files. tests/faults/damage has the cases that depend on real files. */
import assert from 'node:assert/strict';
import { storedRecords } from '../../../src/simulation/sim/damage/inflict.ts';
import { MANIFEST_KEY } from '../../../src/store/storage/backend/integrity/manifest.ts';
import { ELECTION_MS, type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

/** The logs no longer go back to the beginning, so a repair needs a peer. */
const SHORT_LOGS = { snapshotCount: 5 };

/** Returns the leader first. */
async function launch(cluster: ScenarioCluster, flags = {}): Promise<Three> {
  const machines = await cluster.launch(3, flags);
  for (let i = 0; i < 30; i++) await machines[0]!.client.put(`k${i}`, `AMOUNT=${i}000`);
  await cluster.sleep(5000);
  const leader = await cluster.leader();
  return [leader, ...machines.filter((each) => each !== leader)] as Three;
}

function flipped(bytes: Uint8Array, text: string): Uint8Array | undefined {
  const copy = Buffer.from(bytes);
  if (!copy.includes(text)) return undefined;
  copy[copy.indexOf(text)]! ^= 1;
  return new Uint8Array(copy);
}

function damageDatabase({ backend }: Machine, text: string): void {
  const [table, key, value] = storedRecords(backend).find((record) => flipped(record[2], text))!;
  backend.tamper(table, key, flipped(value, text));
}

function damageLog({ disk }: Machine, text: string): void {
  const path = disk.paths().find((each) => each.endsWith('.wal') && flipped(disk.contentOf(each), text))!;
  disk.setContent(path, flipped(disk.contentOf(path), text)!);
}

scenario(
  'a member whose last write is damaged waits for the member that has it',
  async (cluster) => {
    const [leader, follower, away] = await launch(cluster);
    away.die('kill');
    await leader.client.put('owner', 'ACKNOWLEDGED');
    for (const each of [leader, follower]) each.die('kill');
    damageLog(follower, 'ACKNOWLEDGED');
    for (const each of [follower, away]) each.start();
    await cluster.sleep(60_000);
    assert.match(follower.output, /the repair is waiting for other members/);
    assert.notEqual(away.state, 'up');
    leader.start();
    for (const { client } of [leader, follower, away])
      assert.equal(await cluster.until(() => client.get('owner')), 'ACKNOWLEDGED');
  },
  SHORT_LOGS,
);

const incarnationFile = ({ disk }: Machine) => disk.paths().find((each) => each.endsWith('member/history'));

scenario(
  'a member that has lost its history waits for a leader, or for the operator to choose a peer',
  async (cluster) => {
    const [intact, damaged] = await launch(cluster);
    await cluster.stop(...cluster.machines);
    damageDatabase(damaged, 'AMOUNT=1000');
    await damaged.disk.remove(incarnationFile(damaged)!);
    for (const each of [intact, damaged]) each.start();
    await cluster.logs(damaged, /does not know which cluster incarnation.*delete its file member\/history/);
    await cluster.sleep(10_000);
    assert.doesNotMatch(damaged.output, /action=repair-database/);
    intact.die('kill');
    await intact.disk.remove(incarnationFile(intact)!);
    intact.start();
    assert.equal(await cluster.until(() => damaged.client.get('k1')), 'AMOUNT=1000');
  },
  SHORT_LOGS,
);

scenario('a member saves its history once its disk has room again', async (cluster) => {
  const machines = cluster.prepare(['m1', 'm2', 'm3']);
  const { disk } = machines[0]!;
  const rename = disk.rename.bind(disk);
  disk.rename = (from, to) =>
    to.endsWith('/history') ? Promise.reject(new Error('full')) : rename(from, to);
  await cluster.start(...machines);
  await cluster.logs(machines[0]!, /failed to save the history/);
  disk.rename = rename;
  await cluster.until(() => incarnationFile(machines[0]!) !== undefined);
});

scenario(
  'a damaged leader hands over without an election timeout, and returns',
  async (cluster) => {
    const [leader, ...followers] = await launch(cluster);
    damageDatabase(leader, 'AMOUNT=1000');
    while (!/action=repair-database/.test(leader.output)) {
      const began = cluster.queue.now;
      await followers[0].client.put('probe', 'v');
      assert.ok(cluster.queue.now - began < ELECTION_MS / 2 && began < 60_000);
      await cluster.sleep(50);
    }
    assert.notEqual(await cluster.leader(), leader);
    assert.equal(await cluster.until(() => leader.client.get('k1')), 'AMOUNT=1000');
  },
  SHORT_LOGS,
);

scenario(
  'a repair completes although the power fails after each of its steps',
  async (cluster) => {
    const machines = await launch(cluster);
    const member = machines[1];
    await cluster.stop(member);
    damageLog(member, 'AMOUNT=29000');
    damageDatabase(member, 'AMOUNT=2000');
    // Each process gets one more operation on its disk than the one before.
    let allowed = 0;
    let left = 0;
    cluster.onEvent = () => {
      if (/^(timer|turn|message|scenario)$/.test(cluster.queue.label) || member.state === 'up' || left-- > 0)
        return;
      member.die('power-failure');
      left = ++allowed;
      member.start();
    };
    member.start();
    await cluster.until(() => member.state === 'up');
    cluster.onEvent = undefined;
    assert.ok(allowed > 10, `only ${allowed} power failures`);
    assert.equal(await member.client.get('k2'), 'AMOUNT=2000');
    await cluster.agree(machines);
  },
  SHORT_LOGS,
);

scenario(
  'a member that is rolled back to an older copy of its disk takes the current data',
  async (cluster) => {
    const [, member] = await launch(cluster);
    const older = member.cloneVolume();
    await member.client.put('later', 'write');
    await cluster.sleep(500);
    await cluster.stop(member);
    member.mount(older);
    await cluster.start(member);
    assert.match(member.output, /is an older copy; the log and the database were replaced/);
    assert.equal(await member.client.get('later'), 'write');
  },
  SHORT_LOGS,
);

scenario(
  'a repair of the log goes on if the database is damaged while it waits',
  async (cluster) => {
    const [leader, member, other] = await launch(cluster);
    await cluster.stop(leader, member, other);
    damageLog(member, 'AMOUNT=29000');
    member.start();
    await cluster.logs(member, /the repair is waiting for other members/);
    member.backend.tamper('meta', MANIFEST_KEY, undefined);
    await cluster.start(leader, other);
    assert.equal(await cluster.until(() => member.client.get('k29')), 'AMOUNT=29000');
  },
  SHORT_LOGS,
);

scenario(
  'a repair finds the leader once its name no longer leads to another member',
  async (cluster) => {
    const [leader, member, other] = await launch(cluster);
    const { network } = member.parts;
    await cluster.stop(member);
    damageLog(member, 'AMOUNT=29000');
    network.addName(leader.url, other.address);
    member.start();
    await cluster.logs(member, /the repair is waiting for other members/);
    network.addName(leader.url, leader.address);
    assert.equal(await cluster.until(() => member.client.get('k29')), 'AMOUNT=29000');
  },
  SHORT_LOGS,
);

scenario(
  'a damaged member that has moved does not wait for a snapshot that goes to its old address',
  async (cluster) => {
    const [leader, member, other] = await launch(cluster, { autopilot: {} });
    await cluster.stop(member);
    damageLog(member, 'AMOUNT=29000');
    const moved = cluster.prepare([member.name], { autopilot: {} }, [leader, other])[0]!;
    moved.mount(member.cloneVolume());
    moved.start();
    await cluster.logs(moved, /the cluster has another address for this member/);
    await cluster.settled([leader, moved, other]);
    assert.equal(await moved.client.get('k29'), 'AMOUNT=29000');
  },
  SHORT_LOGS,
);

scenario(
  'a repair keeps writes that a rolled-back majority lacks, and the member then accepts snapshots again',
  async (cluster) => {
    const [a, b, member] = await launch(cluster);
    const older = [a.cloneVolume(), b.cloneVolume()] as const;
    for (const key of ['x', 'y']) await a.client.put(key, 'DISCARDED');
    await cluster.sleep(500);
    await cluster.stop(member);
    await cluster.stop(a, b);
    a.mount(older[0]);
    b.mount(older[1]);
    await cluster.start(a, b);
    damageDatabase(member, 'AMOUNT=1000');
    member.start();
    await cluster.logs(member, /its peers lack the entry/);

    // After this damage, the files no longer show the contradiction.
    await cluster.stop(member);
    damageLog(member, 'DISCARDED');
    member.wipeBackend();
    cluster.onEvent = () => {
      if (member.process !== undefined) member.die('kill');
    };
    member.start();
    await cluster.until(() => member.state === 'down');
    cluster.onEvent = undefined;
    assert.match(member.output, /the log and the database were replaced/);
    assert.ok(member.copies.stored.some(({ note }) => note.isKept));

    for (let i = 0; i < 30; i++) await a.client.put('later', `${i}`);
    await cluster.sleep(5000);
    await cluster.start(member);
    await cluster.agree([a, b, member]);
  },
  SHORT_LOGS,
);
