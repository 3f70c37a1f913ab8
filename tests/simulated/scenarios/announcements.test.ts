/** A follower completes its own write once it and the leader have it on disk (docs/decisions/0029-one-round-trip.md). */
import assert from 'node:assert/strict';
import { deafen, transfer } from '../sim/failover/faults.ts';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const ROUND_TRIP_MS = 40;

interface Layout {
  readonly size?: number;
  /** The round trip from the leader to the third member. */
  readonly otherMs?: number;
  readonly isOtherLikeEtcd?: boolean;
}

/** Returns the leader first, then the follower that writes, and then the other one. */
async function apart(cluster: ScenarioCluster, layout: Layout = {}): Promise<Three> {
  const { size = 3, otherMs = ROUND_TRIP_MS, isOtherLikeEtcd = false } = layout;
  const machines = cluster.prepare(['a', 'b', 'c', 'd', 'e'].slice(0, size)) as Three;
  const [leader, , other] = machines;
  other.overrides = { waitsForTimeouts: isOtherLikeEtcd };
  await cluster.start(...machines);
  transfer(await cluster.leader(), leader);
  await cluster.sleep(1000);
  assert.ok((await cluster.leader()) === leader);
  leader.parts.network.transitMs = (from, to) =>
    ([from, to].includes(other.address) ? otherMs : ROUND_TRIP_MS) / 2;
  await leader.client.put('key', 'old');
  await cluster.sleep(1000);
  return machines;
}

async function roundTrips(cluster: ScenarioCluster, request: () => Promise<unknown>): Promise<number> {
  const began = cluster.queue.now;
  await request();
  return Math.round((cluster.queue.now - began) / ROUND_TRIP_MS);
}

const isPendingAfter = (cluster: ScenarioCluster, ms: number, request: Promise<unknown>) =>
  Promise.race([request.then(() => false), cluster.sleep(ms).then(() => true)]);

const stall = ({ devices }: Machine) => devices.log.stall();

/** The follower acknowledges a write, and loses its power before the leader knows. The other's disk stalls until the result is called. */
async function vanishAfterWrite([leader, follower, other]: Three): Promise<() => void> {
  const recover = stall(other);
  const hear = deafen(leader, 'append-response');
  await follower.client.put('key', 'new');
  follower.die('power-failure');
  return () => {
    hear();
    recover();
  };
}

for (const isOtherLikeEtcd of [false, true]) {
  const beside = isOtherLikeEtcd ? ', beside a member like etcd' : '';
  scenario(
    `a follower's write takes one round trip, and every member reads it at once${beside}`,
    async (cluster) => {
      const machines = await apart(cluster, { isOtherLikeEtcd });
      const [, follower, other] = machines;
      for (const { name, client } of machines) {
        assert.equal(await roundTrips(cluster, () => follower.client.put('key', name)), 1);
        const trips = await roundTrips(cluster, async () => assert.equal(await client.get('key'), name));
        assert.equal(trips, isOtherLikeEtcd && client === other.client ? 2 : 1);
      }
      assert.equal(await roundTrips(cluster, () => other.client.put('key', 'last')), isOtherLikeEtcd ? 2 : 1);
    },
  );
}

scenario("a follower's revision and lease work at every member at once", async (cluster) => {
  const machines = await apart(cluster);
  const [, follower] = machines;
  const put = async () => (await follower.client.put('key', 'new')).header!.revision;
  for (const { client, address } of machines) {
    assert.equal(await client.get('key', await put()), 'new');
    await client.compact(await put());
    for (const startsThere of [true, false]) {
      const revision = await put();
      assert.equal(await client.progress('key', startsThere ? revision : 0, revision), revision);
    }
    const { id } = await follower.client.grant(BigInt(1 + address), 60);
    assert.equal(await client.renew(id), 60);
  }
});

scenario(
  'a change of permissions through a follower fails no next request at another member',
  async (cluster) => {
    const [leader, follower, other] = await apart(cluster);
    await leader.client.enableAuth();
    await cluster.sleep(500);
    for (const { name, client } of [leader, other]) {
      // The put may be refused, because it has overtaken the change. Its announcement would cover both entries.
      await Promise.all([follower.client.addRole(name), follower.client.put('key', name).catch(() => {})]);
      // Even in plain Raft, the other follower may apply it a moment later.
      await cluster.sleep(5);
      await client.put('key', name);
      await cluster.sleep(300);
      assert.equal(await roundTrips(cluster, () => follower.client.put('key', name)), 1);
    }
  },
);

scenario('short waits for a follower do not keep a lease alive', async (cluster) => {
  const [leader, follower, other] = await apart(cluster, { otherMs: 25 });
  await leader.client.put('leased', 'yes', (await leader.client.grant(1n, 3)).id);
  let blockedEvents = 0;
  cluster.onEvent = () => {
    if (leader.process!.node.blockedReadRound > 0) blockedEvents++;
  };
  for (const end = cluster.queue.now + 3200; cluster.queue.now < end; await cluster.sleep(5)) {
    void cluster.sleep(40).then(stall(other));
    void follower.client.put('key', 'new');
    void leader.client.get('key');
    if (cluster.queue.now % 100 < 5) await cluster.sleep(40);
  }
  assert.ok(blockedEvents > 1000, `${blockedEvents}`);
  assert.equal(await leader.client.get('leased'), undefined);
});

scenario('a read beside the writes of the other follower takes one round trip', async (cluster) => {
  const [leader, follower, other] = await apart(cluster);
  for (const reader of [leader, other]) {
    for (let lagMs = 0; lagMs < 2 * ROUND_TRIP_MS; lagMs += 3) {
      const put = follower.client.put('key', 'new');
      await cluster.sleep(lagMs);
      assert.equal(await roundTrips(cluster, () => reader.client.get('key')), 1);
      await put;
    }
  }
});

scenario(
  'a distant follower does not slow the reads of two members that are near each other',
  async (cluster) => {
    const [leader, follower, other] = await apart(cluster, { otherMs: 2 });
    stall(other);
    const put = follower.client.put('key', 'new');
    await cluster.sleep(0.7 * ROUND_TRIP_MS);
    assert.equal(await roundTrips(cluster, () => leader.client.get('key')), 0);
    await put;
  },
);

scenario('a member that may be behind reports its progress at once', async (cluster) => {
  const [leader, follower, other] = await apart(cluster);
  leader.client.put('key', 'new').catch(() => {});
  await cluster.sleep(ROUND_TRIP_MS / 4);
  for (const each of [follower, other]) each.die('power-failure');
  assert.ok(leader.process!.member.hasUnappliedEntries);
  assert.equal(await roundTrips(cluster, () => leader.client.progress('key', 0)), 0);
});

scenario('with five voters, a follower waits for a third copy', async (cluster) => {
  const [, follower, ...others] = await apart(cluster, { size: 5 });
  for (const other of others) stall(other);
  assert.ok(await isPendingAfter(cluster, 300, follower.client.put('key', 'new')));
});

scenario("a follower waits for the leader's disk", async (cluster) => {
  const [leader, follower, other] = await apart(cluster);
  stall(other);
  // The leader's first write ends when it has appended the second entry, whose write then stalls.
  const finishFirst = stall(leader);
  const first = follower.client.put('key', 'first');
  await cluster.sleep(5);
  const second = follower.client.put('key', 'second');
  await cluster.sleep(ROUND_TRIP_MS);
  finishFirst();
  const durable = leader.process!.node.stableIndex;
  cluster.onEvent = () => {
    if (leader.process!.node.stableIndex === durable) return;
    stall(leader);
    cluster.onEvent = undefined;
  };
  await first;
  assert.ok(await isPendingAfter(cluster, 300, second));
});

scenario('a change of membership is not announced', async (cluster) => {
  const [leader, follower] = await apart(cluster);
  await cluster.sleep(5000);
  const hear = [deafen(leader, 'append-response'), deafen(leader, 'heartbeat-response')];
  const update = follower.client.update(follower.memberId!, [follower.url]);
  assert.ok(await isPendingAfter(cluster, 300, update));
  assert.ok(follower.process!.node.lastIndex > follower.process!.node.commitIndex);
  for (const each of hear) each();
  await update;
});

scenario(
  'while the disks of both followers stall, a write waits, and reads and renewals go on',
  async (cluster) => {
    const machines = await apart(cluster);
    const [leader, follower, other] = machines;
    const { id } = await leader.client.grant(1n, 60);
    await leader.client.renew(id);
    await cluster.sleep(500);
    const recover = [stall(follower), stall(other)];
    const put = follower.client.put('key', 'new');
    assert.ok(await isPendingAfter(cluster, ROUND_TRIP_MS, put));
    const reads = () =>
      Promise.all(machines.map(async ({ client }) => assert.equal(await client.get('key'), 'old')));
    assert.ok((await roundTrips(cluster, reads)) <= 3);
    assert.equal(await roundTrips(cluster, () => leader.client.renew(id)), 1);
    assert.ok(await isPendingAfter(cluster, 100, put));
    for (const each of recover) each();
    await put;
  },
);

scenario(
  'reads wait for a follower that has vanished with a write, and no lease expires',
  async (cluster) => {
    const machines = await apart(cluster);
    const [leader, , other] = machines;
    const { id } = await leader.client.grant(1n, 3);
    await leader.client.renew(id);
    await leader.client.renew(id);
    const lastMoment = cluster.sleep(3000 - 1.5 * ROUND_TRIP_MS);
    const recover = await vanishAfterWrite(machines);
    await lastMoment;
    const [read, renewal] = [leader.client.get('key'), leader.client.renew(id)];
    assert.ok(
      await isPendingAfter(
        cluster,
        300,
        other.client.get('key').catch(() => cluster.sleep(10_000)),
      ),
    );
    assert.ok(await isPendingAfter(cluster, 4000, read));
    recover();
    assert.deepEqual([await read, await renewal], ['new', 3]);
  },
);

scenario('a follower that has restarted lets reads go on, and they see its write', async (cluster) => {
  const machines = await apart(cluster);
  const [leader, follower] = machines;
  await vanishAfterWrite(machines);
  await cluster.sleep(ROUND_TRIP_MS);
  const read = leader.client.get('key');
  follower.start();
  assert.equal(await read, 'new');
});

scenario('the response of a follower that has restarted like etcd releases no read', async (cluster) => {
  const machines = await apart(cluster);
  const [leader, follower] = machines;
  const recover = await vanishAfterWrite(machines);
  follower.overrides = { waitsForTimeouts: true };
  follower.start();
  const read = leader.client.get('key');
  assert.ok(await isPendingAfter(cluster, 3000, read));
  recover();
  assert.equal(await read, 'new');
});

scenario('once the third voter lags, a follower that vanishes holds up no read', async (cluster) => {
  const [leader, follower, other] = await apart(cluster);
  stall(other);
  await follower.client.put('key', 'first');
  await cluster.sleep(400);
  deafen(leader, 'append-response');
  follower.client.put('key', 'second').catch(() => {});
  await cluster.sleep(1.2 * ROUND_TRIP_MS);
  follower.die('power-failure');
  assert.equal(
    await roundTrips(cluster, async () => assert.equal(await leader.client.get('key'), 'first')),
    1,
  );
});
