/** A write enters the leader's log before its deadline or never, and is not repeated for a client that may have left unseen. */
import assert from 'node:assert/strict';
import { transfer } from '../sim/failover/faults.ts';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const EXCEEDED = 'context deadline exceeded';
const UNSEEN = { mayLeaveUnseen: true };

/** Returns the leader first. */
async function launch(cluster: ScenarioCluster): Promise<Three> {
  const machines = (await cluster.launch(3)) as Three;
  transfer(await cluster.leader(), machines[0]);
  await cluster.sleep(1000);
  assert.ok((await cluster.leader()) === machines[0]);
  return machines;
}

/** Delays all that the machine sends, so that no detour helps. */
function holdOutput({ machines }: ScenarioCluster, { parts, address }: Machine, ms: number): void {
  for (const other of machines) if (other.address !== address) parts.network.clog(address, other.address, ms);
}

scenario('the leader drops the writes of a delayed batch whose deadlines have passed', async (cluster) => {
  const [leader, follower] = await launch(cluster);
  holdOutput(cluster, follower, 250);
  const began = cluster.queue.now;
  const outcomes = Promise.all([
    follower.client.tryPut('patient', 'old', { timeoutMs: 300 }),
    follower.client.tryPut('late', 'old', { timeoutMs: 200 }),
  ]);
  await cluster.sleep(200);
  await leader.client.put('late', 'new');
  assert.deepEqual(await outcomes, ['OK', EXCEEDED]);
  assert.ok(cluster.queue.now - began < 300, 'the follower has learned of the dropped write at once');
  assert.equal(await follower.client.get('late'), 'new');
});

scenario('a write that names no deadline is dropped after the request timeout', async (cluster) => {
  const [leader, follower] = await launch(cluster);
  const { member } = leader.process!;
  const proposes = member.maintenance.holdsProposals.bind(member.maintenance);
  // It reaches the leader late, so that the leader's own limit for waiting writes comes later still.
  holdOutput(cluster, follower, 250);
  member.maintenance.holdsProposals = () => true;
  const outcome = follower.client.tryPut('key', 'old', {});
  await cluster.sleep(member.requestTimeoutMs + 50);
  member.maintenance.holdsProposals = proposes;
  assert.match(await outcome, /request timed out/);
  await cluster.sleep(500);
  assert.equal(await leader.client.get('key'), undefined);
});

scenario('the first write for a new leader has a deadline, before any heartbeat', async (cluster) => {
  const [leader, follower, successor] = await launch(cluster);
  for (let round = 0; round < 2; round++) {
    const [from, to] = round === 0 ? [leader, successor] : [successor, leader];
    const outcome = new Promise((resolve) => {
      cluster.onEvent = () => {
        if (follower.process!.member.leader !== to.memberId) return;
        cluster.onEvent = undefined;
        holdOutput(cluster, follower, 250);
        resolve(follower.client.tryPut('key', 'old', { timeoutMs: 200 }));
      };
    });
    transfer(from, to);
    assert.equal(await outcome, EXCEEDED);
    await cluster.sleep(1050);
  }
  assert.equal(await leader.client.get('key'), undefined);
});

scenario('a former leader restates the deadlines of the writes that it relays', async (cluster) => {
  const [leader, follower, successor] = await launch(cluster);
  // As if they were posted.
  follower.process!.node.wrap({
    before: (event) => (event.kind === 'propose' ? { ...event, isBound: false, serial: undefined } : event),
  });
  // The two leaders' clocks must differ.
  successor.clock.setRate(0.5);
  await cluster.sleep(1000);
  successor.clock.setRate(1);
  holdOutput(cluster, follower, 200);
  for (const timeoutMs of [150, 300, 450]) void follower.client.tryPut(`${timeoutMs}`, 'old', { timeoutMs });
  await cluster.sleep(5);
  // It would repeat them itself, because it takes them for bound.
  follower.pause(1000);
  transfer(leader, successor);
  await cluster.sleep(150);
  holdOutput(cluster, leader, 220);
  await cluster.sleep(1000);
  const values = await Promise.all(['150', '300', '450'].map((key) => successor.client.get(key)));
  assert.deepEqual(values, [undefined, undefined, 'old']);
});

scenario('a write whose client may leave unseen outlasts a killed leader', async (cluster) => {
  const [leader, follower] = await launch(cluster);
  leader.pause(1000);
  const outcome = follower.client.tryPut('key', 'value', UNSEEN);
  await cluster.sleep(10);
  leader.die('kill');
  assert.equal(await outcome, 'OK');
  assert.equal(follower.process!.member.counters.repeatedProposals, 1);
});

/** Each returns when the follower can learn what has become of its writes. */
const LONG_LOSSES = {
  async 'a leader without power'(cluster: ScenarioCluster, [leader, follower]: Three) {
    const { memberId } = leader;
    leader.die('power-failure');
    await cluster.until(() => ![0n, memberId].includes(follower.process!.member.leader));
  },
  async 'a broken link'(cluster: ScenarioCluster, [leader, follower, third]: Three) {
    const { web } = follower.parts;
    web!.breakLink(leader.address, follower.address, 'drop');
    const mend = web!.breakLink(third.address, follower.address, 'drop');
    await cluster.sleep(600);
    mend();
    await cluster.until(() => leader.process!.network!.relayTo!(follower.memberId!) !== undefined);
  },
};

for (const [name, lose] of Object.entries(LONG_LOSSES)) {
  scenario(`a write whose client may have left unseen fails at once after ${name}`, async (cluster) => {
    const machines = await launch(cluster);
    const { client } = machines[1];
    const recovery = lose(cluster, machines);
    const outcomes = Promise.all([
      client.tryPut('seen', 'value', { timeoutMs: 5000 }),
      client.tryPut('unseen', 'value', UNSEEN),
    ]);
    await recovery;
    const recoveredAt = cluster.queue.now;
    const [seen, unseen] = await outcomes;
    assert.equal(seen, 'OK');
    assert.match(unseen, /request timed out/);
    assert.ok(cluster.queue.now - recoveredAt < 1000);
    assert.equal(await client.get('unseen'), undefined);
  });
}

scenario('a write whose client may have left unseen is still sent if it was only held', async (cluster) => {
  const [leader, follower] = await launch(cluster);
  leader.die('power-failure');
  await cluster.until(() => follower.process!.member.isOutOfContact);
  assert.equal(await follower.client.tryPut('key', 'value', UNSEEN), 'OK');
});
