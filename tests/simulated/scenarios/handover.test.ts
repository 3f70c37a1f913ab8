/** Two of five members stop at nearly the same time, and one of them leads. */
import assert from 'node:assert/strict';
import { ELECTION_MS, type Machine, type ScenarioCluster, scenario } from './cluster.ts';

async function stopBoth(cluster: ScenarioCluster, gapMs: number): Promise<Machine> {
  const machines = await cluster.launch(5);
  await cluster.sleep(2 * ELECTION_MS + 200);
  const leader = await cluster.leader();
  const successor = leader.process!.member.handovers.successor('stop');
  machines.find(({ memberId }) => memberId === successor)!.die('kill');
  await cluster.sleep(gapMs);
  const began = cluster.queue.now;
  await cluster.stop(leader);
  await cluster.leader();
  assert.ok(cluster.queue.now - began < ELECTION_MS / 2, `${cluster.queue.now - began} ms`);
  return leader;
}

const handoversOf = ({ output }: Machine) => output.match(/handing over the leadership/g)?.length;

scenario('a stopping leader passes over a member that has just ended', async (cluster) => {
  assert.equal(handoversOf(await stopBoth(cluster, 20)), 1);
});

scenario('a stopping leader chooses again when its successor ends', async (cluster) => {
  assert.equal(handoversOf(await stopBoth(cluster, 0)), 2);
});

scenario('a stopping leader passes over a member whose database is stalled', async (cluster) => {
  const machines = await cluster.launch(3);
  const leader = await cluster.leader();
  await cluster.sleep(ELECTION_MS);
  const favourite = leader.process!.member.handovers.successor('stop');
  const stalled = machines.find(({ memberId }) => memberId === favourite)!;
  stalled.devices.backend.stall();
  await leader.client.put('key', 'v');
  await cluster.until(() => assert.ok(stalled.process!.member.stalls.isBackendStalled));
  await cluster.sleep(ELECTION_MS);
  await cluster.stop(leader);
  assert.notEqual((await cluster.leader()).name, stalled.name);
});
