/** A member that has missed more than the log keeps is sent the whole state by the other kind, and goes on as an equal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  eventually,
  findServer,
  httpGet,
  metricSum,
  parseMetrics,
  sleep,
  versionOf,
} from '../../support/harness/index.ts';
import { untilEqual } from '../mixed/equality.ts';
import { ELECTION_MS, MixedCluster, skipWithoutBoth as skip } from '../mixed/mixed-cluster.ts';

const ROOT = { name: 'root', password: 'secret' };
const MISSED_PUTS = 120;

function shortLog(): string[] {
  const prefix = / 3\.5\./.test(versionOf(findServer('etcd')!, ['--version'])) ? 'experimental-' : '';
  return ['--snapshot-count=50', `--${prefix}snapshot-catchup-entries=10`];
}

for (const [sender, receiver] of [
  ['quoin', 'etcd'],
  ['etcd', 'quoin'],
] as const) {
  test(`${receiver} catches up from ${sender}, and then auth is used for the first time`, {
    skip,
  }, async (t) => {
    const cluster = await MixedCluster.launch(t, ['quoin', sender], shortLog());
    const [leader, lagging] = [cluster.first(sender), cluster.first(receiver)];
    await cluster.processes.lead(leader);
    await lagging.kill9();
    // Quoin keeps the log for a follower until raft counts it as inactive, which takes up to an election time-out.
    if (sender === 'quoin') await sleep(2 * ELECTION_MS);
    const { kv, lease, auth } = cluster.at(leader);
    const { id } = await lease.grant({ ttl: 3600 });
    for (let i = 0; i < MISSED_PUTS; i++) await kv.put({ key: `key${i % 7}`, lease: id });
    await kv.compact({ revision: MISSED_PUTS / 2, physical: true });
    await lagging.start();
    await eventually(async () => {
      const metrics = parseMetrics((await httpGet(`${lagging.clientUrl}/metrics`)).body);
      assert.ok(metricSum(metrics, 'etcd_network_snapshot_receive_success') > 0, 'no state was sent');
    });

    // A member that counts the revisions of auth from another start does writes that the others refuse as too old.
    await auth.userAdd(ROOT);
    await auth.roleAdd({ name: 'root' });
    await auth.userGrantRole({ user: 'root', role: 'root' });
    await auth.enable();
    const { token } = await auth.authenticate(ROOT);
    for (const member of cluster.members) {
      cluster.at(member).token = token;
      await cluster.untilServing(member);
      await cluster.at(member).kv.put({ key: member.name });
    }
    await untilEqual(cluster.members, token);
  });
}
