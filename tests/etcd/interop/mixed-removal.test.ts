/** Each kind removes the other. All who stay are of one kind, so that the removed member can learn of it from no other. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberProcess } from '../../support/harness/index.ts';
import { untilEqual } from '../mixed/equality.ts';
import { MixedCluster, skipWithoutBoth as skip } from '../mixed/mixed-cluster.ts';

const EXIT_MS = 60_000;

async function endsAsRemoved(member: MemberProcess): Promise<void> {
  const { signal } = await member.waitExit(EXIT_MS);
  assert.equal(signal, null);
  assert.match(member.log, /the member has been permanently removed from the cluster/);
  assert.doesNotMatch(member.log, /^panic:|AssertionError/m);
}

for (const [staying, leaving, joiners] of [
  ['etcd', 'quoin', ['etcd', 'quoin']],
  ['quoin', 'etcd', ['quoin', 'quoin']],
] as const) {
  test(`${staying} removes ${leaving}`, { skip }, async (t) => {
    const cluster = await MixedCluster.launch(t, joiners);
    const { processes } = cluster;
    const via = cluster.first(staying);
    const othersGoOn = async (): Promise<void> => {
      await processes.lead(via);
      await cluster.at(via).kv.put({ key: 'after' });
      const state = await untilEqual(cluster.members);
      assert.equal(state.filter((line) => line.startsWith('voter:')).length, 2);
    };

    await t.test('while it leads', async () => {
      const member = cluster.first(leaving);
      await processes.lead(member);
      await processes.remove(via, member, EXIT_MS);
      await endsAsRemoved(member);
      await othersGoOn();
    });

    await t.test('while it follows', async () => {
      const member = await cluster.join(leaving, via);
      await processes.remove(via, member);
      await endsAsRemoved(member);
      await othersGoOn();
    });

    await t.test('while it is away', async () => {
      const member = await cluster.join(leaving, via);
      await member.kill9();
      await processes.remove(via, member);
      await othersGoOn();
      member.spawn();
      await endsAsRemoved(member);
      await othersGoOn();
    });
  });
}
