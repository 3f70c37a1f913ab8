/** Clusters that manage their own members. No operator sends a membership request. */
import assert from 'node:assert/strict';
import { scenario, type Three } from './cluster.ts';

const PILOTED = { autopilot: {} };

scenario('the size alone scales a cluster from 1 to 3, 5, 3, 1 and 3', async (cluster) => {
  let size = 1;
  const all = cluster.prepare(['m1', 'm2', 'm3', 'm4', 'm5'], { autopilot: { size: () => size } });
  const [a, b, c] = all as Three;
  await cluster.start(a);
  await a.client.put('key', 'kept');
  await cluster.stop(a);
  size = 3;
  // The two new members are a majority of the list, but must not found a cluster.
  for (const each of [b, c]) each.start();
  await cluster.sleep(60_000);
  for (const each of [b, c]) assert.match(each.output, /a new cluster needs 3 members.*missing: m1/);
  a.start();
  await cluster.settled([a, b, c]);
  size = 5;
  for (const each of all.slice(3)) each.start();
  await cluster.settled(all);
  // The members are gone before the others learn the new size.
  for (const each of all.slice(3)) each.die('kill');
  size = 3;
  await cluster.settled([a, b, c]);
  size = 1;
  await cluster.until(() => b.state === 'down' && c.state === 'down');
  await cluster.settled([a]);
  await a.client.put('alone', 'too');
  // They return with the data of their removed IDs.
  size = 3;
  for (const each of [b, c]) each.start();
  await cluster.settled([a, b, c]);
  assert.equal(c.copies.stored.length, 1);
  assert.deepEqual([await c.client.get('key'), await c.client.get('alone')], ['kept', 'too']);
});

scenario('two empty members do not outvote the one that has the data', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3, PILOTED)) as Three;
  await a.client.put('key', 'kept');
  for (const each of [b, c]) each.loseDisk();
  await cluster.stop(a);
  for (const each of [b, c]) each.start();
  await cluster.logs(b, /missing: m1 \([^)]*\)\. If/);
  a.start();
  for (const each of [b, c]) await cluster.logs(each, /no working majority/);
  await cluster.sleep(60_000);
  assert.ok([a, b, c].every(({ state }) => state !== 'up'));
  a.die('kill');
  a.flags = { ...a.flags, forceNewCluster: true };
  a.start();
  await cluster.settled([a, b, c]);
  assert.equal(await b.client.get('key'), 'kept');
});

scenario('a member may move with or without its data, but not while its name is in use', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3, PILOTED)) as Three;
  const before = await cluster.settled([a, b, c]);
  await cluster.stop(c);
  const moved = cluster.prepare([c.name], PILOTED, [a, b])[0]!;
  moved.mount(c.cloneVolume());
  moved.start();
  assert.deepEqual(await cluster.settled([a, b, moved]), before);
  const twin = cluster.prepare([b.name], PILOTED, [a, moved])[0]!;
  twin.start();
  await cluster.sleep(60_000);
  assert.match(twin.output, /another member is named m2/);
  assert.match(a.output + b.output + moved.output, /a second process, at .* has the name of member m2/);
  assert.deepEqual(await cluster.settled([a, b, moved]), before);
  b.die('kill');
  await cluster.settled([a, twin, moved]);
});

scenario('a member that the cluster cannot reach is not added', async (cluster) => {
  const members = await cluster.launch(3, PILOTED);
  const stuck = cluster.prepare(['stuck'], PILOTED, members)[0]!;
  const peerUrls = ['http://typo:2380'];
  stuck.flags = {
    ...stuck.flags,
    initialCluster: new Map(stuck.flags.initialCluster).set('stuck', peerUrls),
  };
  stuck.start();
  await cluster.sleep(60_000);
  assert.match(stuck.output, /the cluster does not reach this member/);
  await cluster.settled(members);
});

scenario('a learner that dies before its promotion does not block the next member', async (cluster) => {
  let size = 3;
  const all = cluster.prepare(['m1', 'm2', 'm3', 'm4', 'm5'], { autopilot: { size: () => size } });
  const [members, lost, next] = [all.slice(0, 3), all[3]!, all[4]!];
  await cluster.start(...members);
  size = 5;
  const isAdded = (): boolean => members[0]!.process!.member.machine.cluster.list().length === 4;
  cluster.onEvent = () => {
    if (lost.state !== 'down' && isAdded()) lost.die('kill');
  };
  lost.start();
  await cluster.until(isAdded);
  cluster.onEvent = undefined;
  next.start();
  await cluster.settled([...members, next]);
  assert.match(next.output, /removed member .* blocks the next member/);
});

scenario('all members may move at once', async (cluster) => {
  const old = await cluster.launch(3, PILOTED);
  const before = await cluster.settled(old);
  await cluster.stop(...old);
  const next = cluster.prepare(['m1', 'm2', 'm3'], PILOTED);
  for (const [i, each] of next.entries()) {
    each.mount(old[i]!.cloneVolume());
    each.start();
  }
  assert.deepEqual(await cluster.settled(next), before);
});

scenario('members that are stopped together for a minute stay members', async (cluster) => {
  const [a, b, c] = (await cluster.launch(3, { autopilot: { size: () => 3 } })) as Three;
  const before = await cluster.settled([a, b, c]);
  await cluster.stop(b, c);
  await cluster.sleep(60_000);
  await cluster.start(b, c);
  assert.deepEqual(await cluster.settled([a, b, c]), before);
});

scenario(
  'a founder that is ahead of the others keeps the entries by which they recognize it',
  async (cluster) => {
    const all = cluster.prepare(['m1', 'm2', 'm3'], PILOTED);
    cluster.onEvent = () => {
      if (all.every(({ process }) => process === undefined)) return;
      cluster.onEvent = undefined;
      for (const each of all) if (each.process === undefined) each.loseDisk();
    };
    for (const each of all) each.start();
    await cluster.sleep(10_000);
    const late = all.filter(({ state }) => state === 'down');
    assert.equal(late.length, 2);
    await cluster.start(...late);
    await cluster.settled(all);
  },
  { snapshotCount: 2, snapshotCatchupEntries: 1 },
);
