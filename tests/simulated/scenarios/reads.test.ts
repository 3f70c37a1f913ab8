/** Linearizable reads in a quiet cluster, where only the heartbeats wake a member. */
import assert from 'node:assert/strict';
import { scenario } from './cluster.ts';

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
