import assert from 'node:assert/strict';
import { EMPTY_BYTES } from '../../../src/base/stdx/index.ts';
import { scenario } from './cluster.ts';

scenario('a snapshot that arrives after its follower has caught up changes nothing', async (cluster) => {
  const machines = await cluster.launch(3);
  const leader = await cluster.leader();
  const follower = machines.find((each) => each !== leader)!;
  await leader.client.put('key', 'old');
  const { appliedIndex: index, appliedTerm: term, confState } = leader.process!.member.machine;
  for (let i = 0; i < 5; i++) await leader.client.put('key', `${i}`);
  // The leader of a new cluster still appends the cluster's version.
  await cluster.sleep(1000);
  await cluster.agree(machines);
  const { process } = follower;
  const { commitIndex } = process!.node;
  const snapshot = { index, term, confState, data: EMPTY_BYTES };
  const message = {
    kind: 'snapshot',
    from: leader.memberId!,
    to: follower.memberId!,
    term,
    snapshot,
  } as const;
  const body = { next: async () => undefined, close() {} };
  await new Promise((done) => leader.process!.network!.sendSnapshot(message, body, done));
  await cluster.sleep(1000);
  assert.ok(follower.process === process && process!.node.commitIndex === commitIndex);
  await follower.client.put('key', 'new');
  await cluster.agree(machines);
});
