/** An operator adds, replaces and removes members. */
import assert from 'node:assert/strict';
import { Prng } from '../../../src/base/stdx/index.ts';
import { restoredImage } from '../../../src/simulation/sim/mistakes/restore.ts';
import { environment } from '../sim/environment.ts';
import { ELECTION_MS, type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

/** A change is rejected until the connections are five seconds old. */
const HEALTHY_AFTER_MS = 6000;

async function join(cluster: ScenarioCluster, name: string, members: readonly Machine[], isLearner = false) {
  const added = cluster.prepare([name], { initialClusterState: 'existing' }, members)[0]!;
  await cluster.until(() => members[0]!.client.add(added.url, isLearner));
  await cluster.start(added);
  return added;
}

/** The member must exit by itself, and again after a restart. */
async function remove(cluster: ScenarioCluster, via: Machine, gone: Machine): Promise<void> {
  let exits = 0;
  gone.onRemoved = () => exits++;
  // A member that removes itself may exit before it responds.
  await via.client.remove(gone.memberId!).catch((error) => assert.equal(via, gone, error));
  await cluster.until(() => gone.state === 'down');
  assert.ok(exits > 0);
  gone.start();
  await cluster.until(() => gone.state === 'down');
  assert.ok(exits === 2 || /permanently removed/.test(`${gone.startError}`), `${gone.startError}`);
}

for (const by of ['itself', 'another member']) {
  scenario(`a leader that is removed by ${by} is replaced without an election timeout`, async (cluster) => {
    const machines = await cluster.launch(5);
    await cluster.sleep(HEALTHY_AFTER_MS);
    const leader = await cluster.leader();
    const others = machines.filter((each) => each !== leader);
    const removal = remove(cluster, by === 'itself' ? leader : others[0]!, leader);
    for (let i = 0; i < 50; i++) {
      const began = cluster.queue.now;
      await others[0]!.client.put(`key/${i}`, 'v');
      assert.ok(cluster.queue.now - began < ELECTION_MS / 2);
    }
    await removal;
    await cluster.settled(others);
    await cluster.agree(others);
  });
}

scenario('a cluster grows from one to three under writes, and shrinks to one again', async (cluster) => {
  const a = (await cluster.launch(1))[0]!;
  let written = 0;
  let isWriting = true;
  const writing = (async () => {
    for (; isWriting; await cluster.sleep(100), written++)
      await cluster.until(() => a.client.put(`key/${written}`, 'v'));
  })();
  const b = await join(cluster, 'm2', [a]);
  const c = await join(cluster, 'm3', [a, b], true);
  await cluster.until(() => b.client.promote(c.memberId!));
  await cluster.settled([a, b, c]);
  isWriting = false;
  await writing;
  for (const { client } of [a, b, c]) assert.equal(await client.count(), written);
  await cluster.sleep(HEALTHY_AFTER_MS);
  for (const gone of [b, c]) await remove(cluster, a, gone);
  await a.client.put('alone', 'v');
  await cluster.stop(a);
  await cluster.start(a);
  await cluster.settled([a]);
  await a.client.put('alone again', 'v');
  assert.equal(await a.client.count(), written + 2);
});

scenario(
  'one of several concurrently added learners is accepted, and the others get an error',
  async (cluster) => {
    const machines = await cluster.launch(3);
    await cluster.sleep(HEALTHY_AFTER_MS);
    const additions = Array.from({ length: 9 }, (_, i) =>
      machines[i % 3]!.client.add(`http://learner-${i}:2380`, true).then(
        () => 'added',
        (error) => error.message,
      ),
    );
    const rejected = Array(8).fill('etcdserver: too many learner members in cluster');
    assert.deepEqual((await Promise.all(additions)).sort(), ['added', ...rejected]);
    for (const { client } of machines) await cluster.until(async () => (await client.members()).length === 4);
  },
);

scenario('the member list survives a power failure of all members', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3)) as Three;
  await cluster.until(() => a.client.add('http://learner:2380', true));
  await b.client.update(c.memberId!, ['http://alias:2380', c.url]);
  const before = await b.client.members();
  assert.deepEqual(before.map(({ peerUrls }) => peerUrls.length).sort(), [1, 1, 1, 2]);
  for (const each of [a, b, c]) each.die('power-failure');
  await cluster.start(a, b, c);
  for (const { client } of [a, b, c]) assert.deepEqual(await client.members(), before);
});

scenario('all founders are replaced in turn, and a later member replays their log', async (cluster) => {
  const members = await cluster.launch(3);
  for (const [round, old] of [...members].entries()) {
    await old.client.put(`round/${round}`, old.name);
    const added = await join(cluster, `new-${round}`, members);
    await cluster.sleep(HEALTHY_AFTER_MS);
    await remove(cluster, added, old);
    members.shift();
    members.push(added);
    for (let i = 0; i <= round; i++) assert.equal(await added.client.get(`round/${i}`), `m${i + 1}`);
  }
  const last = await join(cluster, 'last', members);
  members.push(last);
  assert.equal(await last.client.get('round/0'), 'm1');
  for (const each of members) each.die('power-failure');
  await cluster.start(...members);
  assert.equal(await last.client.get('round/2'), 'm3');
  await cluster.agree(members);
});

scenario('a member that lost its disk is replaced by a new one at its address', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3)) as Three;
  for (let i = 0; i < 200; i++) await a.client.put(`key/${i % 20}`, `${i}`);
  const id = c.memberId!;
  c.loseDisk();
  await cluster.until(() => a.client.remove(id));
  await cluster.until(() => a.client.add(c.url));
  c.flags = { ...c.flags, initialClusterState: 'existing' };
  await cluster.start(c);
  assert.notEqual(c.memberId, id);
  assert.equal(await c.client.get('key/19'), '199');
  await c.client.put('written by', 'the new one');
  assert.equal(await a.client.get('written by'), 'the new one');
  await cluster.agree([a, b, c]);
});

scenario('a member without data gets the keys of a restored majority from a snapshot', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3, { token: 'production' })) as Three;
  await a.client.put('key', 'restored');
  await cluster.stop(a, b, c);
  const [snapshot, prng] = [a.backend, new Prng(1)];
  for (const host of [a, b]) {
    const flags = { ...host.flags, name: host.name, token: 'production' };
    host.mount((await restoredImage(snapshot, host, flags, prng, environment.sha1)).volume);
  }
  c.wipe();
  await cluster.start(a, b, c);
  await cluster.agree([a, b, c]);
  assert.equal(await c.client.get('key'), 'restored');
  assert.doesNotMatch(c.output, /automatic action/);
});

scenario(
  'a voter that loses power just after it has removed the only other one serves alone',
  async (cluster) => {
    const machines = await cluster.launch(2);
    await cluster.sleep(HEALTHY_AFTER_MS);
    const leader = await cluster.leader();
    const gone = machines.find((each) => each !== leader)!;
    // The leader's messages overtake its writes.
    leader.writeMsMax = 200;
    gone.onRemoved = () => leader.die('power-failure');
    leader.client.remove(gone.memberId!).catch(() => {});
    await cluster.until(() => leader.state === 'down');
    await cluster.start(leader);
    await leader.client.put('alone', 'v');
  },
);

scenario('an update to a peer URL that cannot be dialled is refused', async (cluster) => {
  const { client } = (await cluster.launch(1))[0]!;
  const before = await client.members();
  for (const urls of [
    [],
    [''],
    ['a:2380'],
    ['http://a:2380/'],
    ['http://a:99999'],
    ['http://a:2380', 'http://b'],
  ])
    await assert.rejects(client.update(before[0]!.id, urls), /given member URLs are invalid/);
  assert.deepEqual(await client.members(), before);
});
