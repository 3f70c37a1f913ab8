/** A leader that holds proposals back, with clients on every member. */
import assert from 'node:assert/strict';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const MIB = 2 ** 20;
/** The plan of a member with 256 MiB, at a smaller scale. */
const SMALL = { bytes: 8 * MIB, heapBytes: 8 * MIB, source: 'cgroup', scale: 1 / 32 } as const;
const VALUE = 'v'.repeat(16_000);

/** Returns the leader first. Only the given number of members have little memory, beginning with the leader. */
async function launch(cluster: ScenarioCluster, smallCount: number): Promise<Three> {
  const machines = cluster.prepare(['m1', 'm2', 'm3']) as Three;
  for (const each of machines.slice(0, smallCount)) each.extras = { limits: { readMemory: () => SMALL } };
  await cluster.start(...machines);
  const leader = await cluster.leader();
  leader.process!.member.transferLeadership(machines[0].memberId!, () => {});
  await cluster.until(async () => (await cluster.leader()) === machines[0]);
  await cluster.sleep(1000);
  return machines;
}

/** Each commit of the backend takes at least until the time that `endOf` returns. */
function delayCommits(cluster: ScenarioCluster, machine: Machine, endOf: () => number): void {
  const { backend } = machine.process!;
  const commit = backend.commit.bind(backend);
  backend.commit = async (fill) => {
    await Promise.all([commit(fill), cluster.sleep(Math.max(0, endOf() - cluster.queue.now))]);
  };
}

/** Starts a put at each interval, and returns the longest time that one took. It rejects if one fails. */
async function slowestPut(
  cluster: ScenarioCluster,
  { client, name }: Machine,
  count: number,
  everyMs: number,
) {
  const times: Promise<number>[] = [];
  for (let n = 0; n < count; n++) {
    const began = cluster.queue.now;
    times.push(
      client.put(`${name}/${n % 10}`, VALUE).then(
        () => cluster.queue.now - began,
        () => Infinity,
      ),
    );
    if (everyMs > 0) await cluster.sleep(everyMs);
  }
  return Math.max(...(await Promise.all(times)));
}

scenario(
  'a flood through a follower stays within the memory of the leader, and only its own writes are dropped',
  async (cluster) => {
    const [leader, flooded, other] = await launch(cluster, 1);
    const { member } = leader.process!;
    delayCommits(cluster, leader, () => cluster.queue.now + 20);
    let logBytesMax = 0;
    cluster.onEvent = () => {
      logBytesMax = Math.max(logBytesMax, member.logBytes + member.maintenance.backlogBytes);
    };
    const floods = Array.from({ length: 10 }, () => slowestPut(cluster, flooded, 100, 1));
    const lightMs = await Promise.all([leader, other].map((each) => slowestPut(cluster, each, 50, 20)));
    assert.ok(Math.max(...lightMs) < 150, `${lightMs} ms`);
    assert.equal(Math.max(...(await Promise.all(floods))), Infinity);
    assert.ok(member.counters.refusals.totals.has('proposal-queue'));
    assert.ok(logBytesMax < SMALL.bytes / 2, `${logBytesMax} bytes`);
    assert.ok(member.isLeader);
  },
);

scenario('a leader whose database hangs hands over, and no write fails', async (cluster) => {
  const machines = await launch(cluster, 3);
  const endsAt = cluster.queue.now + 20_000;
  delayCommits(cluster, machines[0], () => endsAt);
  const times = await Promise.all(machines.slice(1).map((each) => slowestPut(cluster, each, 100, 50)));
  assert.ok(Math.max(...times) < 1500, `${times} ms`);
  assert.match(machines[0].output, /the database of this leader is stalled; handing over/);
});

scenario('a leader stays if all databases hang', async (cluster) => {
  const machines = await launch(cluster, 3);
  const { member } = machines[0].process!;
  const [endsAt, { term }] = [cluster.queue.now + 4000, member];
  for (const each of machines) delayCommits(cluster, each, () => endsAt);
  const times = await Promise.all(machines.map((each) => slowestPut(cluster, each, 10, 50)));
  assert.ok(Math.min(...times) > 3000 && Math.max(...times) < 4500, `${times} ms`);
  assert.equal(member.term, term);
});
