/** What passes through a relay while the link between the leader and a follower is broken, and who may be one. */
import assert from 'node:assert/strict';
import { GO_CLIENT } from '../../../src/simulation/sim/sim-call.ts';
import { transfer } from '../sim/failover/faults.ts';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const DETOUR = /the link to a peer is broken/;

/** Returns the leader, the follower whose link is to break, and the third member. */
async function launch(cluster: ScenarioCluster, likeEtcd?: number, names = 'abc'): Promise<Three> {
  const machines = cluster.prepare([...names]) as Three;
  for (const [i, each] of machines.entries()) {
    each.overrides = { waitsForTimeouts: i === likeEtcd };
    each.extras = { settings: { strictReconfigCheck: true } };
  }
  await cluster.start(...machines);
  transfer(await cluster.leader(), machines[0]);
  await cluster.sleep(1000);
  assert.ok((await cluster.leader()) === machines[0]);
  return machines;
}

function drop(a: Machine, b: Machine): () => void {
  return a.parts.web!.breakLink(a.address, b.address, 'drop');
}

function relayOf(from: Machine, to: Machine): bigint | undefined {
  return from.process!.network!.relayTo!(to.memberId!);
}

/** Returns a list that grows by the path of each request that a relay passes on to the machine's process. */
function relayedTo({ parts, address }: Machine): string[] {
  const paths: string[] = [];
  const process = parts.web!.processAt(address)!;
  const { serve } = process;
  process.serve = (request, respond) => {
    if (request.header('x-quoin-via') !== undefined) paths.push(request.path);
    serve.call(process, request, respond);
  };
  return paths;
}

function startObserved(machine: Machine): Promise<string[]> {
  machine.start();
  return new Promise((resolve) => {
    machine.onOpened = () => resolve(relayedTo(machine));
  });
}

scenario(
  'a member that restarts behind a broken link gets its snapshot through the relay',
  async (cluster) => {
    const [leader, follower, relay] = await launch(cluster);
    await cluster.stop(follower);
    drop(leader, follower);
    // The leader keeps its log for a follower that it has just heard from.
    await cluster.sleep(6000);
    for (let i = 0; i < 30; i++) await leader.client.put(`${i}`, 'x'.repeat(10_000));
    await cluster.sleep(500);
    const paths = await startObserved(follower);
    await cluster.agree([leader, follower, relay]);
    assert.ok(paths.includes('/raft/snapshot'));
    assert.equal(await follower.client.count(), 30);
  },
  { snapshotCount: 5 },
);

scenario(
  'a lease is renewed through the relay, and the detour ends after the link has healed',
  async (cluster) => {
    const [leader, follower, relay] = await launch(cluster);
    const { term } = leader.process!.member;
    await follower.client.grant(1n, 2);
    const { ttls } = follower.client.keepAlive([1n], 600);
    const mend = drop(leader, follower);
    await cluster.sleep(6100);
    assert.deepEqual(ttls, Array(10).fill(2));
    assert.equal(relayOf(follower, leader), relay.memberId);
    mend();
    await cluster.sleep(13_000);
    assert.deepEqual([relayOf(follower, leader), relayOf(leader, follower)], [undefined, undefined]);
    assert.ok(ttls.length === 31 && ttls.every((ttl) => ttl === 2), `${ttls}`);
    assert.equal(leader.process!.member.term, term);
  },
);

scenario('no member removes the relay until the link has healed', async (cluster) => {
  const machines = await launch(cluster);
  const [leader, follower, relay] = machines;
  const id = relay.memberId!;
  const mend = drop(leader, follower);
  // Younger connections would be a reason of their own.
  await cluster.sleep(7000);
  for (const { client } of machines) await assert.rejects(client.remove(id), /unhealthy cluster/);
  mend();
  await cluster.until(() => follower.client.remove(id));
  await cluster.settled([leader, follower]);
  await follower.client.put('key', 'value');
});

scenario('among four, no member removes the only relay of the leader', async (cluster) => {
  const [leader, ...others] = await launch(cluster, undefined, 'abcd');
  const [relay, ...far] = others;
  const [mend] = far.map((each) => drop(leader, each));
  await cluster.sleep(7000);
  for (const { client } of [leader, ...others])
    await assert.rejects(client.remove(relay.memberId!), /unhealthy cluster/);
  assert.match(far[0].output, /they reach each other only through this one/);
  // The member whose link works again can take the relay's place.
  mend!();
  await cluster.until(() => far[0].client.remove(relay.memberId!));
  for (const { client } of far) await cluster.until(() => client.put('key', 'value'));
});

scenario(
  'Raft learns that messages may be lost when a new stream replaces one that hangs',
  async (cluster) => {
    const [leader, follower] = await launch(cluster);
    let isReported = false;
    leader.process!.node.wrap({
      after(event) {
        isReported ||= event.kind === 'report-unreachable' && event.peer === follower.memberId;
      },
    });
    leader.parts.web!.breakLink(leader.address, follower.address, 'forget');
    await follower.client.put('key', 'value');
    assert.ok(isReported);
  },
);

scenario('a frozen member does not delay the removal of another', async (cluster) => {
  const [leader, frozen, removed] = await launch(cluster, undefined, 'abcde');
  await cluster.sleep(6000);
  frozen.pause(5000);
  const began = cluster.queue.now;
  await leader.client.remove(removed.memberId!);
  assert.ok(cluster.queue.now - began < 200);
});

scenario('a burst of lease queries waits for the relay, and renewals pass it', async (cluster) => {
  const [leader, follower] = await launch(cluster);
  await follower.client.grant(1n, 60);
  drop(leader, follower);
  await cluster.sleep(2000);
  let answered = 0;
  const queries = Array.from({ length: 600 }, () => follower.client.timeToLive(1n).then(() => answered++));
  await cluster.sleep(1);
  assert.equal(await follower.client.renew(1n), 60);
  assert.ok(answered < 200, `${answered}`);
  await Promise.all(queries);
  assert.doesNotMatch(follower.output, /did not pass the request on/);
});

scenario(
  'a member on a detour sends its clients away only while it has lost its relay too',
  async (cluster) => {
    const [leader, follower, relay] = await launch(cluster);
    let isOpen = true;
    const listener = { message: () => true, end: () => void (isOpen = false), lost() {} };
    follower.call('/etcdserverpb.Watch/Watch', undefined, listener).fields = GO_CLIENT;
    drop(leader, follower);
    await cluster.sleep(5000);
    assert.equal(isOpen, true);
    const mend = drop(relay, follower);
    await cluster.sleep(2500);
    assert.equal(isOpen, false);
    mend();
    await follower.client.put('key', 'value');
    await cluster.until(() => !follower.process!.member.turningAway.isOn);
    assert.equal(relayOf(follower, leader), relay.memberId);
  },
);

scenario('a write is not sent again after its client has left', async (cluster) => {
  const [leader, follower] = await launch(cluster);
  drop(leader, follower);
  const leave = follower.client.beginPut('left');
  const waiting = follower.client.put('waiting', 'value');
  await cluster.sleep(100);
  leave();
  await waiting;
  assert.equal(await leader.client.get('left'), undefined);
});

for (const [likeEtcd, role] of ['leader', 'follower', 'third member'].entries()) {
  scenario(`a broken link heals without a detour if the ${role} is like etcd`, async (cluster) => {
    const machines = await launch(cluster, likeEtcd);
    const [leader, follower, third] = machines;
    const { term } = leader.process!.member;
    const relayed = machines.map(relayedTo);
    const mend = drop(leader, follower);
    await cluster.sleep(6000);
    await third.client.put('key', 'value');
    mend();
    await cluster.agree(machines);
    await follower.client.put('key', 'other');
    assert.deepEqual(relayed.flat(), []);
    for (const { output } of machines) assert.doesNotMatch(output, DETOUR);
    assert.equal(leader.process!.member.term, term);
  });
}

scenario('a relay passes nothing on to a member that has begun another incarnation', async (cluster) => {
  const [leader, forced, third] = await launch(cluster);
  await cluster.stop(forced);
  forced.flags = { ...forced.flags, forceNewCluster: true };
  const paths = await startObserved(forced);
  await cluster.sleep(5000);
  await forced.client.put('key', 'forced');
  await third.client.put('key', 'original');
  assert.deepEqual(paths, []);
  assert.equal(await leader.client.get('key'), 'original');
  assert.equal(await forced.client.get('key'), 'forced');
});
