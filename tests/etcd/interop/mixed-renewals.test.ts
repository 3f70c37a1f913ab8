/** Leases while the lead goes from a member of etcd's to one of Quoin's, and back. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { connect, type TestClient } from '../../support/harness/clients/client.ts';
import { ClusterProcess, type MemberProcess, skipWithoutServer, sleep } from '../../support/harness/index.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');
const TTL = 12;

describe('leases in a cluster of etcd and Quoin', { skip }, () => {
  let cluster: ClusterProcess;
  let etcd: MemberProcess;
  let quoin: MemberProcess;
  let client: TestClient;

  before(async () => {
    cluster = await ClusterProcess.launch('etcd', { size: 1 });
    etcd = cluster.members[0]!;
    quoin = await cluster.add(etcd, { program: 'quoin' });
    await quoin.start();
    client = connect(quoin.endpoint);
  });
  after(async () => {
    client.close();
    await cluster.stop();
  });

  async function pastItsHalf(leader: MemberProcess): Promise<bigint> {
    await cluster.lead(leader);
    const { id } = await client.lease.grant({ ttl: TTL });
    await sleep(TTL * 600);
    return id;
  }

  async function renew(id: bigint): Promise<void> {
    const stream = client.lease.keepAlive();
    stream.send({ id });
    assert.equal((await stream.must()).ttl, TTL);
    stream.cancel();
  }

  async function assertRenewed(id: bigint): Promise<void> {
    const { ttl } = await client.lease.timeToLive({ id });
    assert.ok(ttl > TTL / 2, `${ttl} of ${TTL} seconds are left`);
  }

  test('a renewal by a leader of etcd’s holds under one of Quoin’s', async () => {
    const id = await pastItsHalf(etcd);
    await renew(id);
    await cluster.lead(quoin);
    await assertRenewed(id);
  });

  test('an etcd leader fully renews a lease that ran down under a Quoin leader', async () => {
    const id = await pastItsHalf(quoin);
    await cluster.lead(etcd);
    await renew(id);
    await assertRenewed(id);
  });

  test('once etcd’s members have left, a change of leader lengthens no lease', async () => {
    const other = await cluster.add(etcd, { program: 'quoin' });
    await other.start();
    await cluster.remove(quoin, etcd);
    await etcd.stop('SIGKILL');
    await cluster.lead(other);
    const { id } = await client.lease.grant({ ttl: 100 });
    await sleep(4000);
    await cluster.lead(quoin);
    assert.ok((await client.lease.timeToLive({ id })).ttl < 98);
  });
});
