/** Leases through migrations to etcd and back. QUOIN_MIGRATIONS sets how many follow each other. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '../../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  findEtcdServers,
  MemberProcess,
  type Program,
  skipWithoutServer,
  sleep,
} from '../../../support/harness/index.ts';
import { convert, exportInPlace } from './convert.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const MIGRATIONS = Number(process.env['QUOIN_MIGRATIONS'] ?? 2);
const [LEASES, TTL_SECONDS] = [500, 9];

async function migrate(cluster: ClusterProcess, program: Program, leadsEarly: boolean): Promise<void> {
  const { members } = cluster;
  for (const [i, member] of members.entries()) {
    members[i] = await convert(member, program);
    const quoin = members.find((each) => each.program === 'quoin');
    if (!leadsEarly || quoin === undefined) continue;
    await cluster.lead(quoin);
    await sleep((TTL_SECONDS * 1000) / 2);
  }
}

test('renewed leases outlive migrations in both directions, and the changes of leader after them', {
  skip,
  timeout: MIGRATIONS * 120_000,
}, async (t) => {
  const cluster = await ClusterProcess.launch('etcd');
  t.after(() => cluster.stop());
  const client = connect({ endpoints: cluster.members.map(({ endpoint }) => endpoint) });
  t.after(() => client.close());
  await Promise.all(Array.from({ length: LEASES }, () => client.lease(TTL_SECONDS)));
  for (let done = 0; done < MIGRATIONS; done++) {
    await migrate(cluster, done % 2 === 0 ? 'quoin' : 'etcd', done % 4 < 2);
    // A member that counted from its start would now take every lease for expired.
    await sleep((TTL_SECONDS + 2) * 1000);
    for (const member of cluster.members.toReversed()) {
      await cluster.lead(member);
      await sleep(1500);
      const { leases } = await eventually(() => client.rpc.lease.leases({}));
      assert.equal(leases.length, LEASES, `after migration ${done + 1}, with ${member.name} as the leader`);
    }
  }
});

test('a renewed lease outlives a migration that is given up before etcd has run', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop());
  const member = cluster.members[0]!;
  await using client = connect({ endpoints: cluster.members.map(({ endpoint }) => endpoint) });
  await cluster.lead(cluster.members[1]!);
  await client.lease(TTL_SECONDS);
  await sleep((TTL_SECONDS * 1000) / 2);
  await member.stop();
  await exportInPlace(member);
  await member.start();
  await sleep((TTL_SECONDS + 2) * 1000);
  await cluster.lead(member);
  await sleep(1500);
  assert.equal((await client.rpc.lease.leases({})).leases.length, 1);
});

test('a checkpoint shortens no renewal in etcd, and none after the way back', { skip }, async (t) => {
  const playWith = async (path: string): Promise<void> => {
    let member = await MemberProcess.launch('quoin');
    t.after(() => member.stop());
    await using client = connect({ endpoints: [member.endpoint] });
    const secondsLeft = async (): Promise<number> =>
      (await eventually(() => client.rpc.lease.timeToLive({ id: 7n }))).ttl;
    await client.rpc.lease.grant({ id: 7n, ttl: 16 });
    await sleep(9000);
    await member.stop();
    await member.start();
    assert.ok((await secondsLeft()) <= 10, 'the lease has a checkpoint');
    member = await convert(member, 'etcd', path);
    assert.ok((await secondsLeft()) > 12, `in ${path}`);
    member = await convert(member, 'quoin');
    assert.ok((await secondsLeft()) > 12, `after ${path}`);
  };
  await Promise.all(findEtcdServers().map(playWith));
});
