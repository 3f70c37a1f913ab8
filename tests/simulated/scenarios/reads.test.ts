/** How long linearizable reads take in a quiet cluster, and who confirms them. */
import assert from 'node:assert/strict';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

/** Half of the heartbeat interval. A message takes 1 ms on average. */
const PROMPT_MS = 50;

for (const role of ['leader', 'follower']) {
  scenario(`a read that overlaps another at a ${role} does not wait for a heartbeat`, async (cluster) => {
    const machines = cluster.prepare(['a', 'b', 'c']);
    await cluster.start(...machines);
    const leader = await cluster.leader();
    const [follower, other] = machines.filter((machine) => machine !== leader);
    const { client } = role === 'leader' ? leader : follower!;
    await client.put('key', 'value');
    // A late response from the second follower could wake the leader.
    await cluster.stop(other!);
    for (let round = 0; round < 20; round++) {
      await cluster.sleep(130);
      const began = cluster.queue.now;
      const reads = [client.get('key'), cluster.sleep(0.3).then(() => client.get('key'))];
      assert.deepEqual(await Promise.all(reads), ['value', 'value']);
      assert.ok(cluster.queue.now - began <= PROMPT_MS, `they took ${cluster.queue.now - began} ms`);
    }
  });
}

const ROUND_TRIP_MS = 40;

/** Returns the longest of some reads that overlap, in round trips. */
async function slowestRead(cluster: ScenarioCluster, { client }: Machine): Promise<number> {
  await client.get('key');
  const times: Promise<number>[] = [];
  for (let i = 0; i < 30; i++) {
    const began = cluster.queue.now;
    times.push(client.get('key').then(() => cluster.queue.now - began));
    await cluster.sleep(3);
  }
  return Math.max(...(await Promise.all(times))) / ROUND_TRIP_MS;
}

for (const [size, tripsThroughFollower] of [
  [3, 1],
  [5, 2],
] as const) {
  scenario(
    `with ${size} members, overlapping reads take ${tripsThroughFollower} round trips at most`,
    async (cluster) => {
      const machines = await cluster.launch(size);
      const leader = await cluster.leader();
      leader.parts.network.transitMs = () => ROUND_TRIP_MS / 2;
      await cluster.sleep(500);
      const atLeader = await slowestRead(cluster, leader);
      const atFollower = await slowestRead(cluster, machines.find((machine) => machine !== leader)!);
      assert.ok(atLeader >= 1 && atLeader < 1.2, `${atLeader}`);
      assert.ok(
        atFollower >= tripsThroughFollower && atFollower < 1.2 * tripsThroughFollower,
        `${atFollower}`,
      );
    },
  );
}

scenario(
  'a leader and one follower of five serve no read that misses a write of the others',
  async (cluster) => {
    const machines = await cluster.launch(5);
    const leader = await cluster.leader();
    const [follower, ...majority] = machines.filter((machine) => machine !== leader);
    await leader.client.put('key', 'old');
    // The leader is slow to notice that it has lost its majority.
    leader.clock.setRate(0.25);
    for (const one of [leader, follower!])
      for (const other of majority) leader.parts.web!.breakLink(one.address, other.address, 'drop');
    await cluster.until(() => majority.some(({ process }) => process!.member.isLeader));
    await majority[0]!.client.put('key', 'new');
    assert.ok(leader.process!.member.isLeader);
    await assert.rejects(follower!.client.get('key'));
  },
);
