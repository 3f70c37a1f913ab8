/** Which NOSPACE alarms a member disarms without the autopilot, and when. */
import assert from 'node:assert/strict';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

const TUNING = { scrubMs: 3_600_000, quotaBackendBytes: 1e6 };
const VALUE = 'v'.repeat(60_000);
const NO_SPACE = /database space exceeded/;

/** Overwrites one key until the member raises the alarm, and returns the revision. */
async function fill(cluster: ScenarioCluster, { client }: Machine): Promise<number> {
  let revision = 0;
  await assert.rejects(async () => {
    for (let i = 0; i < 100; i++) {
      revision = (await client.put('key', VALUE)).header!.revision;
      await cluster.sleep(110);
    }
  }, NO_SPACE);
  return revision;
}

async function assertStaysRaised(cluster: ScenarioCluster, { client }: Machine): Promise<void> {
  await cluster.sleep(60_000);
  await assert.rejects(client.put('key', 'small'), NO_SPACE);
}

const disarmsOf = ({ output }: Machine): number => output.split('disarm-nospace').length - 1;

scenario(
  'writes resume ten seconds after each compaction, also if the member is killed or restarted',
  async (cluster) => {
    const machines = await cluster.launch(3);
    for (let round = 0; round < 9; round++) {
      const [full, other] = [machines[round % 3]!, machines[(round + 1) % 3]!];
      const revision = await fill(cluster, full);
      if (round >= 6) full.die('power-failure');
      else if (round >= 3) await cluster.stop(full);
      await cluster.until(() => other.client.compact(revision));
      const began = cluster.queue.now;
      if (round >= 3) await cluster.start(full);
      await cluster.until(async () => (await other.client.alarm('GET')).alarms.length === 0);
      const waitedMs = cluster.queue.now - began;
      assert.ok(waitedMs >= 10_000 && waitedMs < 20_000, `round ${round} waited ${waitedMs} ms`);
    }
    await cluster.sleep(1000);
    assert.deepEqual(machines.map(disarmsOf), [3, 3, 3]);
  },
  TUNING,
);

scenario(
  'the alarm stays while there is no room, and nothing is compacted',
  async (cluster) => {
    const [member] = (await cluster.launch(1)) as [Machine];
    await fill(cluster, member);
    await assertStaysRaised(cluster, member);
    assert.equal(await member.client.get('key', 2), VALUE);
  },
  TUNING,
);

scenario(
  'an alarm that a client has set stays, whatever the member had raised before',
  async (cluster) => {
    const [member, other] = (await cluster.launch(3)) as [Machine, Machine];
    const id = member.memberId!;
    const set = () => cluster.until(() => other.client.alarm('ACTIVATE', id));
    const disarm = () => cluster.until(() => other.client.alarm('DEACTIVATE', id));
    const ways = {
      'with room': set,
      "on top of the member's own": async () => {
        const revision = await fill(cluster, member);
        await set();
        await other.client.compact(revision);
      },
      'while the member is down': async () => {
        const revision = await fill(cluster, member);
        await cluster.stop(member);
        await cluster.until(() => other.client.compact(revision));
        await disarm();
        await set();
        await cluster.start(member);
      },
    };
    for (const way of Object.values(ways)) {
      await way();
      await assertStaysRaised(cluster, other);
      await cluster.stop(member);
      await cluster.start(member);
      await assertStaysRaised(cluster, other);
      await disarm();
      await cluster.sleep(1000);
    }
    assert.equal(disarmsOf(member), 0);
  },
  TUNING,
);

scenario(
  'an alarm that was proposed without a leader and lost gives no right to disarm a later one',
  async (cluster) => {
    const [member, ...others] = (await cluster.launch(3)) as [Machine, Machine, Machine];
    await cluster.stop(...others);
    await cluster.sleep(5000);
    await assert.rejects(member.client.put('key', 'v'.repeat(1.1e6)));
    await cluster.sleep(20_000);
    await cluster.start(...others);
    await cluster.sleep(10_000);
    assert.deepEqual((await member.client.alarm('GET')).alarms, []);
    await member.client.alarm('ACTIVATE', member.memberId);
    await assertStaysRaised(cluster, member);
  },
  TUNING,
);

scenario(
  'a request that never fits brings the alarm back ever more rarely',
  async (cluster) => {
    const [member] = (await cluster.launch(1)) as [Machine];
    for (const end = cluster.queue.now + 600_000; cluster.queue.now < end; await cluster.sleep(5000))
      await assert.rejects(member.client.put('key', 'v'.repeat(1.1e6)), NO_SPACE);
    assert.ok(disarmsOf(member) > 1 && disarmsOf(member) < 12, `${disarmsOf(member)} disarms`);
  },
  TUNING,
);
