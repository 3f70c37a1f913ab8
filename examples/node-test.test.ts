// A cluster inside a test of node:test: node --test
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'quoin/testing';

test('a write survives the leader', async () => {
  const cluster = await simulate(3, { seed: 7 });
  const client = cluster.client();
  await client.put('order/1', 'paid');
  cluster.leader!.crash();
  await cluster.until(() => cluster.leader);
  assert.equal((await client.get('order/1'))?.value, 'paid');
  await cluster.close();
});

test('ten minutes with leases, an election and a partition take about a second', async () => {
  const cluster = await simulate(3, { seed: 7 });
  const client = cluster.client();
  const scheduler = client.election('scheduler');
  const leadership = await scheduler.campaign('host-1');
  // Granted and never renewed, unlike the lease behind the leadership.
  const { id } = await client.rpc.lease.grant({ ttl: 240 });
  await client.put('presence/ada', 'here', { lease: id });
  await cluster.advance(180_000);
  assert.equal((await client.get('presence/ada'))?.value, 'here');

  const { leader, followers } = cluster;
  cluster.partition([leader!], followers);
  await cluster.until(() => followers.some((member) => member.isLeader));
  await cluster.advance(180_000);
  cluster.heal();
  await cluster.advance(240_000);

  assert.equal(await client.get('presence/ada'), undefined);
  assert.ok(leadership.isHeld);
  assert.equal((await scheduler.leader())?.value, 'host-1');
  await cluster.close();
});
