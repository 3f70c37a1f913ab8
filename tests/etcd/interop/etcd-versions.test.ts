/**
 * Two versions of etcd and a member of Quoin's in one cluster: it keeps the older version, everything works through each
 * member, whichever leads, and all hashes are equal; after a downgrade the newer members go on as older ones.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { useEveryService } from '../../faults/robustness/upgrade-services.ts';
import {
  ClusterProcess,
  encode,
  eventually,
  findEtcdServers,
  get,
  httpGet,
  type MemberProcess,
  put,
  RawClient,
  skipUnless,
  skipWithoutServer,
  sleep,
  versionOf,
} from '../../support/harness/index.ts';
import { untilEqual } from '../mixed/equality.ts';

const DOWNGRADE_ENABLE = 1;

/** By `major.minor`. */
const servers = new Map(
  findEtcdServers().map((path) => [/\d+\.\d+/.exec(versionOf(path, ['--version']))![0], path] as const),
);

function skipWithout(...versions: readonly string[]): string | false {
  const missing = versions.filter((version) => !servers.has(version));
  const reason = `QUOIN_ETCD names no folder with etcd ${missing.join(' and ')}`;
  return skipWithoutServer('quoin') || skipUnless(missing.length === 0, reason);
}

/** One of Quoin's and two of etcd's, the older one first. */
async function launch(older: string, newer: string): Promise<ClusterProcess> {
  const cluster = await ClusterProcess.prepare('etcd', { size: 1 });
  const [first] = cluster.members as [MemberProcess];
  first.replaceProgram(servers.get(older)!);
  await cluster.start();
  const second = await cluster.add(first);
  second.replaceProgram(servers.get(newer)!);
  await second.start();
  const third = await cluster.add(first, { program: 'quoin' });
  await third.start();
  return cluster;
}

async function versionsOf(member: MemberProcess): Promise<{ etcdserver: string; etcdcluster: string }> {
  return JSON.parse((await httpGet(`${member.peerUrl}/version`)).body);
}

async function untilVersion(cluster: ClusterProcess, version: string): Promise<void> {
  for (const member of cluster.members)
    await eventually(async () => assert.equal((await versionsOf(member)).etcdcluster, version));
}

/** Each member leads, and takes writes that all others read. */
async function workInTurn(cluster: ClusterProcess): Promise<void> {
  const clients = cluster.members.map(({ endpoint }) => new RawClient(endpoint));
  for (const [turn, member] of cluster.members.entries()) {
    await cluster.lead(member);
    for (const [i, client] of clients.entries()) {
      await put(client, `key${i}`, `${turn}`);
      for (const reader of clients) assert.equal(await get(reader, `key${i}`), `${turn}`);
    }
    await cluster.agree();
    assert.deepEqual(await useEveryService(cluster.members, turn), []);
    await untilEqual(cluster.members);
  }
  for (const client of clients) client.close();
}

for (const [older, newer] of [
  ['3.5', '3.6'],
  ['3.6', '3.7'],
] as const) {
  test(`etcd ${older}, etcd ${newer} and Quoin`, { skip: skipWithout(older, newer) }, async (t) => {
    const cluster = await launch(older, newer);
    t.after(() => cluster.stop());
    await untilVersion(cluster, `${older}.0`);
    await workInTurn(cluster);
    // The older member goes; a member of Quoin's keeps the way back open.
    const [first, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    assert.equal((await versionsOf(third)).etcdserver, `${older}.0`);
    await cluster.remove(third, first);
    await first.waitExit();
    await cluster.lead(second);
    // The leader looks at the members' versions each four seconds.
    await sleep(5000);
    await untilVersion(cluster, `${older}.0`);
    const again = await cluster.add(third);
    again.replaceProgram(servers.get(older)!);
    await again.start();
    await cluster.agree();
  });
}

test('a downgrade of etcd with a member of Quoin’s', { skip: skipWithout('3.5', '3.6') }, async (t) => {
  const cluster = await launch('3.6', '3.6');
  t.after(() => cluster.stop());
  await untilVersion(cluster, '3.6.0');
  const [first, second, quoin] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  const client = new RawClient(quoin.endpoint);
  t.after(() => client.close());
  const request = encode('DowngradeRequest', { action: DOWNGRADE_ENABLE, version: '3.5.0' });
  const response = await client.unary('/etcdserverpb.Maintenance/Downgrade', request);
  assert.equal(response.code, 0, response.message);
  await untilVersion(cluster, '3.5.0');
  for (const member of [first, second]) {
    await put(client, 'before', member.name);
    await member.stop();
    member.replaceProgram(servers.get('3.5')!);
    await member.start();
    await cluster.agree();
  }
  await workInTurn(cluster);
  await untilVersion(cluster, '3.5.0');
});
