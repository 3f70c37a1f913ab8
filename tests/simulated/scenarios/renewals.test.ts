/** Lease requests that a follower forwards to the leader. */
import assert from 'node:assert/strict';
import { deafen, transfer } from '../sim/failover/faults.ts';
import { type ScenarioCluster, scenario, type Three } from './cluster.ts';

const IDS = Array.from({ length: 200 }, (_, i) => BigInt(i + 1));
/** Four connections would need 100 round trips of 2 ms for all of them. */
const PROMPT_MS = 50;

/** Returns the leader first. The leases have had their first renewal, so later ones need no log entry. */
async function withLeases(cluster: ScenarioCluster, isLikeEtcd = false): Promise<Three> {
  const machines = cluster.prepare(['a', 'b', 'c']) as Three;
  const [leader] = machines;
  leader.overrides = { waitsForTimeouts: isLikeEtcd };
  await cluster.start(...machines);
  transfer(await cluster.leader(), leader);
  await cluster.sleep(1000);
  assert.ok((await cluster.leader()) === leader);
  await Promise.all(IDS.map((id) => leader.client.grant(id, 10 + Number(id))));
  await Promise.all(IDS.map((id) => leader.client.renew(id)));
  return machines;
}

async function within<T>(cluster: ScenarioCluster, ms: number, work: Promise<T>): Promise<T> {
  const began = cluster.queue.now;
  const result = await work;
  assert.ok(cluster.queue.now - began <= ms, `it took ${cluster.queue.now - began} ms`);
  return result;
}

for (const isLikeEtcd of [false, true]) {
  scenario(
    `many clients of a follower get prompt responses from ${isLikeEtcd ? 'a leader like etcd' : 'a Quoin leader'}`,
    async (cluster) => {
      const [, { client }] = await withLeases(cluster, isLikeEtcd);
      const ttls = await within(
        cluster,
        PROMPT_MS,
        Promise.all([999n, ...IDS].map((id) => client.renew(id))),
      );
      assert.deepEqual(ttls, [0, ...IDS.map((id) => 10 + Number(id))]);
      const left = await within(cluster, PROMPT_MS, Promise.all(IDS.map((id) => client.timeToLive(id))));
      assert.deepEqual(
        left,
        IDS.map((id) => 9 + Number(id)),
      );
    },
  );
}

scenario('a batch is not acknowledged until a quorum has confirmed the leader', async (cluster) => {
  const [leader, follower] = await withLeases(cluster);
  const hear = deafen(leader, 'heartbeat-response');
  const renewal = follower.client.renew(1n);
  assert.equal(await Promise.race([renewal, cluster.sleep(500)]), undefined);
  hear();
  assert.equal(await renewal, 11);
});

scenario('a renewal that waits for the log does not hold up the rest of its batch', async (cluster) => {
  const [leader, { client }] = await withLeases(cluster);
  await client.grant(500n, 7);
  const hear = deafen(leader, 'append-response');
  // Renewals that arrive during the pause after a batch share the next one.
  const renewals = [...IDS.slice(0, 100), 500n, ...IDS.slice(100)].map((id) => client.renew(id));
  const [fresh] = renewals.splice(100, 1);
  await within(cluster, 400, Promise.all(renewals));
  assert.equal(await Promise.race([fresh, cluster.sleep(300)]), undefined);
  hear();
  assert.equal(await fresh, 7);
});

scenario('renewals that hang on a frozen leader go to the next one', async (cluster) => {
  const [leader, ...followers] = await withLeases(cluster);
  leader.pause(Number.POSITIVE_INFINITY);
  const renewals = Promise.all(followers.map(({ client }) => client.renew(1n)));
  await cluster.until(() => followers.some(({ process }) => process!.member.isLeader));
  assert.deepEqual(await within(cluster, 200, renewals), [11, 11]);
});
