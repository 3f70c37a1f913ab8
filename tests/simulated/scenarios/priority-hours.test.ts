/**
 * A favourite that keeps failing causes at most six handovers for priority in any hour. `QUOIN_PRIORITY_HOURS=20` plays each
 * fault for that long. To make hours cheap, the heartbeat interval is 2 s, and there is one put every ten seconds.
 */
import assert from 'node:assert/strict';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';
import { launchWith, leads, priorityHandovers } from './prioritized.ts';

const HOUR_MS = 3_600_000;
const HOURS = Number(process.env['QUOIN_PRIORITY_HOURS'] ?? 0.25);
const TUNING = { heartbeatMs: 2000, electionMs: 10_000, backendBatchMs: 5000, scrubMs: HOUR_MS };
const PUT_MS = 10_000;

/** Each strikes the favourite when it leads, which is the worst time, and ends soon after. */
const FAULTS: Record<
  string,
  (cluster: ScenarioCluster, favourite: Machine, others: Machine[]) => Promise<void>
> = {
  async flaps(cluster, favourite, others) {
    const { network } = favourite.parts;
    for (const { address } of others) {
      network.cut(favourite.address, address);
      network.cut(address, favourite.address);
    }
    await cluster.sleep(30_000);
    network.heal();
  },
  async 'crashes in a loop'(cluster, favourite) {
    favourite.die('kill');
    await cluster.sleep(5000);
    favourite.start();
  },
  async 'has a slow disk'(cluster, favourite) {
    const usual = favourite.writeMsMax;
    favourite.writeMsMax = 60_000;
    await cluster.sleep(60_000);
    favourite.writeMsMax = usual;
  },
};

for (const [name, strike] of Object.entries(FAULTS)) {
  scenario(
    `a favourite that ${name} causes at most six handovers in any hour`,
    async (cluster) => {
      const [favourite, ...others] = await launchWith(cluster, [2, 1, 0]);
      const end = cluster.queue.now + HOURS * HOUR_MS;
      const put = (): void => {
        others[0].client.put('key', 'value').catch(() => {});
        cluster.queue.after(PUT_MS, 'scenario', put);
      };
      put();
      while (cluster.queue.now < end) {
        await cluster.sleep(5000);
        if (leads(favourite)) await strike(cluster, favourite, others);
      }
      const times = priorityHandovers(cluster);
      const most = Math.max(
        ...times.map((from) => times.filter((at) => at >= from && at < from + HOUR_MS).length),
      );
      console.log(`${name}: ${times.length} handovers in ${HOURS} hours, at most ${most} in one`);
      assert.ok(most <= 6, `${times}`);
      assert.ok(times.length >= Math.max(2, HOURS), 'the favourite gets further chances');
    },
    TUNING,
  );
}

scenario(
  'several favourites that fail share the limit, also when the leader restarts',
  async (cluster) => {
    const machines = await launchWith(cluster, [2, 2, 2, 1, 1]);
    const favourites = machines.slice(0, 3);
    const isFavourite = (machine: Machine): boolean => favourites.includes(machine);
    for (const end = cluster.queue.now + HOUR_MS / 5; cluster.queue.now < end; await cluster.sleep(5000)) {
      const leader = machines.find(leads);
      if (leader === undefined || !isFavourite(leader)) continue;
      // The successor has forgotten all handovers, and only the last machine remembers them.
      const restarted = [...favourites, machines[3]];
      await cluster.stop(...restarted.filter((each) => each !== leader).slice(1));
      await cluster.start(...restarted.filter(({ state }) => state === 'down'));
      await cluster.sleep(5000);
      leader.process!.node.step({ kind: 'transfer-leader', to: machines[3].memberId! });
      await cluster.until(() => leads(machines[3]));
      await cluster.stop(leader);
      await cluster.start(leader);
    }
    assert.equal(priorityHandovers(cluster).length, 5);
  },
  TUNING,
);
