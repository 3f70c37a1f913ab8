/** Members that repair their own files. tests/faults/damage has the cases that depend on real files. */
import assert from 'node:assert/strict';
import { storedRecords } from '../../../src/simulation/sim/damage/inflict.js';
import { type Cluster, ELECTION_MS, type Machine, scenario, type Three } from './cluster.js';

/** The logs no longer go back to the beginning, so a repair needs a peer. */
const SHORT_LOGS = { snapshotCount: 5 };

/** Returns the leader first. */
async function launch(cluster: Cluster): Promise<Three> {
  const machines = await cluster.launch(3);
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
