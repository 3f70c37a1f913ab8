/** Where the leadership goes when the members have priorities, and when it stays. */
import assert from 'node:assert/strict';
import { starve } from '../../../src/simulation/sim/nemesis/starve.ts';
import { deafen, transfer } from '../sim/failover/faults.ts';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';
import { launchWith, leads, priorityHandovers } from './prioritized.ts';

const MINUTE_MS = 60_000;
/** Several times the probation of a favourite. */
const LONG_MS = 30_000;
/** Makes minutes cheap. */
const SLOW_TICKS = { heartbeatMs: 1000, electionMs: 5000 };

async function leadsWithin(cluster: ScenarioCluster, machine: Machine, ms: number): Promise<void> {
  const began = cluster.queue.now;
  await cluster.until(() => leads(machine));
  assert.ok(cluster.queue.now - began <= ms, `${machine.name} led after ${cluster.queue.now - began} ms`);
}

/** Writes through the machine until the result is called, which rejects if a put has failed. */
function keepWriting(cluster: ScenarioCluster, { client }: Machine): () => Promise<void> {
  let isOver = false;
  const writing = (async () => {
    for (; !isOver; await cluster.sleep(200)) await client.put('key', 'value');
  })();
  writing.catch(() => {});
  return () => {
    isOver = true;
    return writing;
  };
}

/** Returns the favourite, which has just restarted, the leader, and an arbiter. */
async function withReturningFavourite(cluster: ScenarioCluster): Promise<[Machine, Machine, Machine]> {
  const [favourite, second, arbiter] = await launchWith(cluster, [2, 1, 0]);
  await cluster.until(() => leads(favourite));
  await cluster.sleep(2000);
  await cluster.stop(favourite);
  assert.ok(leads(second), 'a stop prefers the higher priority');
  await cluster.start(favourite);
  return [favourite, second, arbiter];
}

async function assertStays(
  cluster: ScenarioCluster,
  leader: Machine,
  reason: string | undefined,
  ms = LONG_MS,
) {
  const [{ member }, before] = [leader.process!, priorityHandovers(cluster).length];
  const { term } = member;
  await cluster.sleep(ms);
  assert.deepEqual(
    [leads(leader), member.term, priorityHandovers(cluster).length, member.handovers.stayReason],
    [true, term, before, reason],
  );
}

scenario('the favourite returns from two restarts, and no request or lease is lost', async (cluster) => {
  const [favourite, second] = await launchWith(cluster, [2, 1, 0]);
  await second.client.grant(7n, 5);
  await second.client.put('lock', 'held', 7n);
  const { ttls } = second.client.keepAlive([7n], 1500);
  const stopWriting = keepWriting(cluster, second);
  await leadsWithin(cluster, favourite, 15_000);
  for (let i = 0; i < 2; i++) {
    await cluster.stop(favourite);
    await cluster.start(favourite);
    await leadsWithin(cluster, favourite, 35_000);
  }
  await stopWriting();
  assert.deepEqual([...new Set(ttls)], [5]);
  assert.equal(await second.client.get('lock'), 'held');
  assert.match(favourite.output, /handing over the leadership .*reason=stop/);
});

scenario('an arbiter wins if only it has an entry, and hands over within five seconds', async (cluster) => {
  const [first, second, arbiter] = await launchWith(cluster, [2, 1, 0]);
  await cluster.until(() => leads(first));
  const hear = deafen(second);
  await first.client.put('key', 'value');
  first.die('kill');
  await cluster.until(() => leads(arbiter));
  await assertStays(cluster, arbiter, 'unreachable', 5000);
  hear();
  await leadsWithin(cluster, second, 5000);
  assert.equal(await second.client.get('key'), 'value');
});

scenario('members that all have priority 0 elect a leader and keep it', async (cluster) => {
  await launchWith(cluster, [0, 0, 0]);
  await assertStays(cluster, await cluster.leader(), undefined, 15_000);
});

scenario('a learner does not lead until it is promoted', async (cluster) => {
  const voters = await launchWith(cluster, [1, 1, 1]);
  const leader = await cluster.leader();
  const [learner] = cluster.prepare(['m4'], { initialClusterState: 'existing' }, voters) as [Machine];
  learner.overrides = { leaderPriority: 5 };
  const id = await leader.client.add(learner.url, true);
  await cluster.start(learner);
  await assertStays(cluster, leader, undefined, 15_000);
  await leader.client.promote(id);
  await leadsWithin(cluster, learner, 15_000);
});

/** Each starts a trouble of the favourite, and returns what ends it. */
const TROUBLES: Record<
  string,
  (cluster: ScenarioCluster, favourite: Machine, arbiter: Machine) => () => void
> = {
  behind: (_, favourite) => deafen(favourite),
  unreachable(_, favourite) {
    favourite.pause(Number.POSITIVE_INFINITY);
    return () => favourite.resume();
  },
  'few-peers'(_, favourite, arbiter) {
    favourite.parts.network.cut(arbiter.address, favourite.address);
    return () => favourite.parts.network.heal();
  },
  'slow-disk'(_, favourite) {
    const { counters } = favourite.process!.member;
    const observe = counters.logWriteSeconds.observe.bind(counters.logWriteSeconds);
    let extraSeconds = 0.2;
    counters.logWriteSeconds.observe = (seconds) => observe(seconds + extraSeconds);
    return () => {
      extraSeconds = 0;
    };
  },
  starved(cluster, favourite) {
    let lasts = true;
    starve(cluster.queue, favourite, 170, () => lasts);
    return () => {
      lasts = false;
    };
  },
  'low-memory'(_, favourite) {
    const { memory } = favourite.process!.member.storageChecks;
    // The budget is not updated, so that it raises no alarm either.
    Object.defineProperty(favourite.process!.member.storageChecks, 'tick', { value: () => {} });
    memory.isFull = true;
    return () => {
      memory.isFull = false;
    };
  },
};

for (const [reason, begin] of Object.entries(TROUBLES)) {
  scenario(`a favourite waits while the leader finds it ${reason}`, async (cluster) => {
    const [favourite, second, arbiter] = await withReturningFavourite(cluster);
    const end = begin(cluster, favourite, arbiter);
    const stopWriting = keepWriting(cluster, second);
    await assertStays(cluster, second, reason, 20_000);
    end();
    await leadsWithin(cluster, favourite, LONG_MS);
    await stopWriting();
  });
}

scenario('a favourite waits while it has entries that it does not apply', async (cluster) => {
  const [favourite, second] = await withReturningFavourite(cluster);
  const { node } = favourite.process!;
  Object.defineProperty(node, 'commitIndex', { get: () => node.status().commit + 1000 });
  await assertStays(cluster, second, 'behind', 20_000);
});

scenario('nothing moves while a member like etcd runs, but it does once that is down', async (cluster) => {
  const [favourite, second, old] = await withReturningFavourite(cluster);
  await cluster.stop(old);
  old.overrides = { waitsForTimeouts: true };
  await cluster.start(old);
  await assertStays(cluster, second, 'older-member', 20_000);
  await cluster.stop(old);
  await leadsWithin(cluster, favourite, 15_000);
});

scenario('a favourite that is starved as the leader gives way at once', async (cluster) => {
  const [favourite, second] = await withReturningFavourite(cluster);
  await cluster.until(() => leads(favourite));
  starve(cluster.queue, favourite, 170, () => true);
  await leadsWithin(cluster, second, 6000);
  assert.match(favourite.output, /reason=starvation/);
});

scenario('transfers that fail are not repeated for long', async (cluster) => {
  const [favourite, second] = await withReturningFavourite(cluster);
  deafen(favourite, 'timeout-now');
  // The pauses are counted for each successor, and the arbiter may have handed over to the second member at first.
  await cluster.until(() => priorityHandovers(cluster, favourite).length === 3);
  await assertStays(cluster, second, 'back-off', 45_000);
});

scenario(
  'move-leader to an arbiter holds for ten minutes, while the former leader restarts',
  async (cluster) => {
    const [favourite, , arbiter] = await launchWith(cluster, [2, 1, 0]);
    await cluster.until(() => leads(favourite));
    transfer(favourite, arbiter);
    await cluster.until(() => leads(arbiter));
    await cluster.stop(favourite);
    await cluster.start(favourite);
    await assertStays(cluster, arbiter, 'move-leader', 9 * MINUTE_MS);
    await leadsWithin(cluster, favourite, MINUTE_MS + 5000);
  },
  SLOW_TICKS,
);

scenario('move-leader to the leader itself keeps the leadership there', async (cluster) => {
  const [, second] = await withReturningFavourite(cluster);
  transfer(second, second);
  await assertStays(cluster, second, 'move-leader', 20_000);
});

/** The site of both favourites shuts down, so the leader must not hand over to its neighbour. */
const DEPARTURES: Record<string, (neighbour: Machine) => void> = {
  'has just died': (neighbour) => neighbour.die('kill'),
  'has just begun to stop': (neighbour) => void neighbour.process!.member.handOver(),
};

for (const [name, depart] of Object.entries(DEPARTURES)) {
  scenario(`a leader that stops passes over a favourite that ${name}`, async (cluster) => {
    const [first, second, third] = await launchWith(cluster, [3, 3, 2, 1, 0]);
    await cluster.until(() => leads(first) || leads(second));
    await cluster.sleep(3000);
    const [leader, neighbour] = leads(first) ? [first, second] : [second, first];
    depart(neighbour);
    await cluster.sleep(20);
    await Promise.all([cluster.stop(leader), leadsWithin(cluster, third, 500)]);
  });
}
