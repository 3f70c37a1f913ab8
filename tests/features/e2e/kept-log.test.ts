/** Members release the entries that all of them have, and must keep those that one lacks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ClusterProcess,
  httpGet,
  type MemberProcess,
  metricSum,
  parseMetrics,
  put,
  RawClient,
  sleep,
} from '../../support/harness/index.ts';

const VALUE = new Uint8Array(128 * 1024);

async function write(member: MemberProcess, mebibytes: number): Promise<void> {
  const client = new RawClient(member.endpoint);
  for (let i = 0; i < 8 * mebibytes; i++) await put(client, `k${i}`, VALUE);
  client.close();
}

async function snapshotsReceivedBy(member: MemberProcess): Promise<number> {
  const { body } = await httpGet(`${member.clientUrl}/metrics`);
  return metricSum(parseMetrics(body), 'etcd_network_snapshot_receive_success');
}

test('a rolling restart needs no snapshot, although 12 MiB are written and the leader changes each time', async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { size: 3 });
  t.after(() => cluster.stop());
  for (const away of cluster.members) {
    const [first, second] = cluster.members.filter((member) => member !== away);
    await cluster.lead(first!);
    await write(first!, 4);
    await cluster.agree();
    await away.stop();
    await write(first!, 12);
    await cluster.lead(second!);
    await write(second!, 2);
    // A member releases entries after a commit of its backend.
    await sleep(500);
    await away.start();
    await cluster.agree();
    assert.equal(await snapshotsReceivedBy(away), 0);
  }
});
