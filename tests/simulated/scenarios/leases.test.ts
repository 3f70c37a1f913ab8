/** Leases on simulated time, where the moment of an expiry can be asserted. */
import assert from 'node:assert/strict';
import { forgetPrivateState } from '../../../src/simulation/sim/nemesis/conversion.ts';
import { type Machine, scenario, type Three } from './cluster.ts';

scenario('2,000 leases stay while they are kept alive, and then expire with their keys', async (cluster) => {
  const { client } = (await cluster.launch(1))[0]!;
  const ids = Array.from({ length: 2000 }, (_, i) => BigInt(i + 1));
  await Promise.all(ids.map((id) => client.grant(id, 3).then(() => client.put(`key/${id}`, 'v', id))));
  const renewals = client.keepAlive(ids, 1000);
  await cluster.sleep(5100);
  renewals.stop();
  assert.deepEqual(renewals.ttls, Array(10_000).fill(3));
  await cluster.sleep(2800);
  assert.equal(await client.count(), 2000);
  await cluster.sleep(3000);
  assert.equal(await client.count(), 0);
});

scenario(
  "a lease's remaining time and its keep-alive stream survive the loss of the leader",
  async (cluster) => {
    const machines = await cluster.launch(3);
    const leader = await cluster.leader();
    const { client } = machines.find((each) => each !== leader)!;
    await Promise.all([client.grant(7n, 600), client.grant(8n, 4), client.grant(9n, 4)]);
    await Promise.all([client.put('kept', 'v', 8n), client.put('left', 'v', 9n)]);
    const { ttls } = client.keepAlive([8n], 500);
    await cluster.sleep(3000);
    const before = await client.timeToLive(7n);
    leader.die('kill');
    await cluster.leader();
    const after = await client.timeToLive(7n);
    assert.ok(after <= before + 1, `${before} s were left, then ${after} s`);
    await cluster.sleep(7000);
    assert.deepEqual([await client.get('kept'), await client.get('left')], ['v', undefined]);
    assert.ok(ttls.length >= 19 && ttls.every((ttl) => ttl === 4), `${ttls}`);
  },
);

scenario('a lease outlasts a time without a majority, and then expires', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3)) as Three;
  await a.client.grant(1n, 10);
  await a.client.put('key', 'v', 1n);
  for (const each of [b, c]) each.die('power-failure');
  await cluster.sleep(60_000);
  await cluster.start(b, c);
  assert.equal(await a.client.get('key'), 'v');
  await cluster.sleep(13_000);
  assert.equal(await a.client.get('key'), undefined);
});

scenario(
  'a restart adds at most five minutes to a long lease, and never shortens it',
  async (cluster) => {
    const machine = (await cluster.launch(1))[0]!;
    await machine.client.grant(7n, 86_400);
    for (const minutes of [4.7, 12]) {
      const before = await machine.client.timeToLive(7n);
      await cluster.sleep(minutes * 60_000);
      machine.die('power-failure');
      await cluster.start(machine);
      const added = (await machine.client.timeToLive(7n)) - (before - minutes * 60);
      assert.ok(added >= -1 && added <= 300, `${added} s were added after ${minutes} minutes`);
    }
  },
  { scrubMs: 3_600_000 },
);

scenario(
  'a member that has forgotten the renewals ends no renewed lease, and the others still end',
  async (cluster) => {
    const [a, b, c] = (await cluster.launch(3)) as Three;
    await Promise.all([a.client.grant(1n, 6), a.client.grant(2n, 60)]);
    await Promise.all([a.client.put('kept', 'v', 1n), a.client.put('left', 'v', 2n)]);
    const leader = await cluster.leader();
    const [converted, third] = [a, b, c].filter((each) => each !== leader) as [Machine, Machine];
    const { ttls } = third.client.keepAlive([1n], 2000);
    await cluster.sleep(3000);
    await cluster.stop(converted);
    converted.onOpened = ({ member }) => forgetPrivateState(member.machine);
    await cluster.start(converted);
    converted.onOpened = undefined;
    await cluster.sleep(10_000);
    const handOverTo = async (next: Machine): Promise<void> => {
      const { node, member } = (await cluster.leader()).process!;
      node.step({ kind: 'transfer-leader', to: next.memberId! });
      member.wake();
      await cluster.until(() => next.process!.member.isLeader);
      await cluster.sleep(5000);
    };
    for (let round = 0; round < 7; round++)
      for (const next of [converted, third, leader]) await handOverTo(next);
    assert.deepEqual([await a.client.get('kept'), await a.client.get('left')], ['v', undefined]);
    assert.ok(ttls.length > 50 && ttls.every((ttl) => ttl === 6), `${ttls}`);
    for (const { process } of [a, b, c])
      assert.equal(process!.member.machine.etcdPeers.areLeasesInDoubt, false);
  },
);

scenario('an expiry does not end the next lease with the same ID', async (cluster) => {
  const machines = await cluster.launch(5);
  const leader = await cluster.leader();
  const [follower, ...others] = machines.filter((each) => each !== leader) as [Machine, ...Machine[]];
  for (const [i, { client }] of [leader, follower].entries()) {
    const id = BigInt(i + 1);
    await client.grant(id, 2);
    await cluster.sleep(1800);
    // The lease runs out while its revocation and the next grant wait for a majority.
    for (const each of others) each.pause(700);
    const revoked = client.revoke(id);
    await cluster.sleep(30);
    await Promise.all([revoked, client.grant(id, 60)]);
    await cluster.sleep(5000);
    assert.ok((await client.timeToLive(id)) > 50);
  }
});
