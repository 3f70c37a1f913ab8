/** Restores that go wrong: from different snapshots, or beside members of the old cluster. */
import assert from 'node:assert/strict';
import { Prng } from '../../../src/base/stdx/index.ts';
import { restoredImage } from '../../../src/simulation/sim/mistakes/restore.ts';
import type { MemoryBackend } from '../../../src/store/storage/index.ts';
import { environment } from '../sim/environment.ts';
import { ELECTION_MS, type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';

const FLAGS = { token: 'production' };
const LINGER_MS = 5 * ELECTION_MS;
const OTHER_SNAPSHOT = /did not begin with the same snapshot/;

const COMPACT = 'compact';

/** The database of a cluster that has put these values, has granted these leases, and has compacted at {@link COMPACT}. */
async function snapshotOf(
  cluster: ScenarioCluster,
  ...writes: readonly (string | bigint)[]
): Promise<MemoryBackend> {
  const source = (await cluster.launch(1))[0]!;
  for (const each of writes) {
    if (each === COMPACT) await source.client.compact(source.process!.member.machine.store.revision);
    else await (typeof each === 'string' ? source.client.put('day', each) : source.client.grant(each, 600));
  }
  await cluster.stop(source);
  return source.backend;
}

async function restore(snapshot: MemoryBackend, ...hosts: Machine[]): Promise<void> {
  for (const host of hosts) {
    const flags = { ...host.flags, ...FLAGS, name: host.name };
    host.mount((await restoredImage(snapshot, host, flags, new Prng(1), environment.sha1)).volume);
  }
}

/** Two machines with the right snapshot, and a third with one that has `writes`. */
async function restoreThree(cluster: ScenarioCluster, writes: readonly (string | bigint)[]): Promise<Three> {
  const [a, b, c] = cluster.prepare(['a', 'b', 'c'], FLAGS) as Three;
  await restore(await snapshotOf(cluster, ...RIGHT), a, b);
  await restore(await snapshotOf(cluster, ...writes), c);
  return [a, b, c];
}

/** Makes a process keep its restored state to itself, as etcd and release 0.4 do. */
function hideRestore({ report }: Machine): void {
  if (report === undefined || Object.hasOwn(report, 'current')) return;
  const current = report.current.bind(report);
  report.current = () => ({ ...current(), restore: undefined });
}

/** Makes a process show no history, like etcd. */
function hideIncarnation({ report }: Machine): void {
  Object.defineProperties(report!.incarnation!, { id: { value: undefined }, shared: { value: undefined } });
}

const neverServes = ({ process }: Machine): void =>
  assert.ok(!process?.member.isReady, 'the odd member serves');

/** Kills the machines at the first event after which the condition holds. */
async function killWhen(
  cluster: ScenarioCluster,
  condition: () => boolean,
  ...machines: Machine[]
): Promise<void> {
  cluster.onEvent = () => {
    if (!condition()) return;
    cluster.onEvent = undefined;
    for (const each of machines) each.die('kill');
  };
  await cluster.until(() => cluster.onEvent === undefined);
}

const RIGHT = ['monday', 'tuesday'];
const ODD = {
  'an older snapshot': ['monday'],
  'a newer snapshot': [...RIGHT, 'wednesday'],
  'other keys at the same revision': ['monday', 'friday'],
  'other leases': [...RIGHT, 7n],
};

for (const [what, writes] of Object.entries(ODD)) {
  for (const isHidden of what === 'other leases' ? [false] : [false, true]) {
    scenario(`a member with ${what} stays out${isHidden ? ', by the hashes alone' : ''}`, async (cluster) => {
      const [a, b, odd] = await restoreThree(cluster, writes);
      cluster.onEvent = () => {
        if (isHidden) for (const each of [a, b, odd]) hideRestore(each);
        assert.ok(!odd.process?.member.hasLeader, 'the odd member leads or follows');
      };
      for (const each of [odd, a]) each.start();
      await cluster.sleep(LINGER_MS);
      await cluster.start(b);
      await b.client.put('other', 'key');
      if (!isHidden) {
        await cluster.stop(a, b, odd);
        odd.start();
        await cluster.start(a, b);
      }
      await cluster.sleep(LINGER_MS);
      assert.equal(await a.client.get('day'), 'tuesday');
      assert.match(odd.output, OTHER_SNAPSHOT);
      await cluster.stop(odd);
      cluster.onEvent = undefined;
      await restore(await snapshotOf(cluster, ...RIGHT), odd);
      await cluster.start(odd);
      await cluster.agree([a, b, odd]);
    });
  }
}

scenario(
  'three of five serve beside two that share a newer snapshot, and raise no alarm',
  async (cluster) => {
    const all = cluster.prepare(['a', 'b', 'c', 'd', 'e'], { ...FLAGS, autopilot: {} });
    const [right, odd] = [all.slice(0, 3), all.slice(3)];
    await restore(await snapshotOf(cluster, ...RIGHT), ...right);
    await restore(await snapshotOf(cluster, 'monday', 'friday', 'saturday'), ...odd);
    cluster.onEvent = () => odd.forEach(neverServes);
    for (const each of odd) each.start();
    await cluster.start(...right);
    await cluster.sleep(4 * LINGER_MS);
    const leader = await cluster.leader();
    await new Promise<void>((resolve) => leader.process!.member.storageChecks.comparison.check(resolve));
    for (const { output } of all) assert.doesNotMatch(output, /different keys|automatic action/);
    assert.equal(await leader.client.get('day'), 'tuesday');
  },
);

for (const isSame of [true, false]) {
  scenario(
    `a late member compares its keys before it serves, and ${isSame ? 'joins' : 'stops'}`,
    async (cluster) => {
      const [a, b, late] = await restoreThree(cluster, isSame ? RIGHT : ['monday', 'friday']);
      await cluster.start(a, b);
      await a.client.put('other', 'key');
      for (const each of [a, b]) hideRestore(each);
      if (isSame) return cluster.start(late);
      cluster.onEvent = () => neverServes(late);
      late.start();
      await cluster.logs(late, OTHER_SNAPSHOT);
      await cluster.sleep(LINGER_MS);
    },
  );
}

scenario('a member with an empty snapshot stays out, although its streams opened first', async (cluster) => {
  const [a, b, odd] = await restoreThree(cluster, []);
  cluster.onEvent = () => {
    neverServes(odd);
    if (odd.process?.member.hasLeader) assert.ok([a, b].some(({ process }) => process?.member.isReady));
  };
  odd.start();
  await cluster.start(a, b);
  await cluster.logs(odd, OTHER_SNAPSHOT);
  await cluster.sleep(LINGER_MS);
  assert.equal(await a.client.get('day'), 'tuesday');
});

for (const origin of ['founded', 'restored from the same snapshot']) {
  scenario(
    `a cluster that was ${origin} does not take over a restore that has no history yet`,
    async (cluster) => {
      const [a, b, old] = cluster.prepare(['a', 'b', 'old'], FLAGS) as Three;
      const snapshot = await snapshotOf(cluster, ...RIGHT);
      if (origin !== 'founded') await restore(snapshot, a, b, old);
      await cluster.start(a, b, old);
      for (const day of [...RIGHT, 'discarded']) await old.client.put('day', day);
      await cluster.stop(a, b, old);
      await restore(snapshot, a, b);
      for (const each of [a, b]) each.start();
      await killWhen(
        cluster,
        () => [a, b].some(({ process }) => (process?.member.machine.appliedTerm ?? 0) >= 2),
        a,
        b,
      );
      cluster.onEvent = () => assert.ok(!old.process?.member.hasLeader, 'the old member leads or follows');
      for (const each of [a, old]) each.start();
      await cluster.sleep(LINGER_MS);
      assert.equal(a.report!.incarnation!.id, undefined);
      await cluster.start(b);
      assert.equal(await b.client.get('day'), 'tuesday');
    },
  );
}

scenario(
  'a restored member that was published without its knowledge finds its cluster again',
  async (cluster) => {
    const all = await restoreThree(cluster, RIGHT);
    const [a, b, c] = all;
    for (const each of all) each.start();
    const isPublished = (): boolean =>
      all.some(({ process }) => process?.member.machine.cluster.get(c.memberId ?? 0n)?.clientUrls.length);
    await killWhen(cluster, isPublished, c);
    await cluster.until(() => a.state === 'up' && b.state === 'up');
    await cluster.stop(a);
    await cluster.start(c);
    await cluster.agree([b, c]);
  },
);

scenario(
  'a late member whose snapshot has another compaction stops, although no hash can be compared',
  async (cluster) => {
    // With another revision, the history's identity would already differ.
    const [a, b, late] = await restoreThree(cluster, [...RIGHT.slice(0, -1), 'sunday', COMPACT]);
    await cluster.start(a, b);
    for (const value of ['1', '2', '3']) await a.client.put('other', value);
    for (const each of [a, b]) hideRestore(each);
    cluster.onEvent = () => neverServes(late);
    late.start();
    await cluster.logs(late, OTHER_SNAPSHOT);
    await cluster.sleep(LINGER_MS);
  },
);

scenario(
  'an old member without a history stays out after the restored ones serve, and after their restart',
  async (cluster) => {
    const [a, b, old] = cluster.prepare(['a', 'b', 'old'], FLAGS) as Three;
    const snapshot = await snapshotOf(cluster, ...RIGHT);
    await cluster.start(a, b, old);
    for (const day of [...RIGHT, 'discarded']) await old.client.put('day', day);
    await cluster.stop(a, b);
    await cluster.until(() => !old.process!.member.hasLeader);
    hideIncarnation(old);
    await restore(snapshot, a, b);
    cluster.onEvent = () => assert.ok(!old.process?.member.hasLeader, 'the old member leads or follows');
    for (let i = 0; i < 2; i++) {
      await cluster.start(a, b);
      await cluster.sleep(LINGER_MS);
      assert.equal(await b.client.get('day'), 'tuesday');
      assert.match(a.output, /ha(s|ve) the data from before/);
      await cluster.stop(a, b);
    }
    await cluster.start(a, b);
    await cluster.stop(old);
    cluster.onEvent = undefined;
    await restore(snapshot, old);
    await cluster.start(old);
    await cluster.agree([a, b, old]);
  },
);

scenario('a member that is added after a restore is never kept out', async (cluster) => {
  const [a, b, c] = await restoreThree(cluster, RIGHT);
  await cluster.start(a, b, c);
  const id = await cluster.until(() => a.client.add('http://host-9:2380', true));
  await cluster.until(() => b.process!.member.machine.cluster.get(id) !== undefined);
  await cluster.stop(b);
  await cluster.start(b);
  assert.ok(b.report!.incarnation!.peers.admits(id));
});

scenario('an ID that nobody lists is a stranger until every restored member has started', async (cluster) => {
  const [a, b, c] = await restoreThree(cluster, RIGHT);
  await cluster.start(a, b);
  const added = await cluster.until(() => a.client.add('http://host-9:2380', true));
  const { incarnation } = b.report!;
  await cluster.until(() => !incarnation!.peers.isUnlisted(added));
  assert.ok(incarnation!.peers.isUnlisted(99n));
  await cluster.start(c);
  await cluster.until(() => !incarnation!.peers.isUnlisted(99n));
});

scenario('a restored member stays out of the empty cluster that its peers have founded', async (cluster) => {
  const [a, b, restored] = cluster.prepare(['a', 'b', 'c'], FLAGS) as Three;
  await restore(await snapshotOf(cluster, ...RIGHT), restored);
  await cluster.start(a, b);
  for (const value of ['1', '2', '3']) await a.client.put('other', value);
  cluster.onEvent = () => assert.ok(!restored.process?.member.hasLeader, 'the restored member follows');
  restored.start();
  await cluster.logs(restored, OTHER_SNAPSHOT);
  await cluster.sleep(LINGER_MS);
  // It refuses that history from now on, whichever member it comes from.
  assert.ok(restored.report!.incarnation!.differsFrom(a.report!.incarnation!.id));
});

scenario('a vetted peer that comes back with its old volume is refused', async (cluster) => {
  const all = cluster.prepare(['a', 'b', 'c', 'd', 'e'], FLAGS);
  const [a, b, ...others] = all as [Machine, Machine, ...Machine[]];
  const snapshot = await snapshotOf(cluster, ...RIGHT);
  await cluster.start(...all);
  const id = b.memberId!;
  await cluster.stop(...all);
  const old = b.cloneVolume();
  await restore(snapshot, a, b);
  cluster.onEvent = () => assert.ok(!a.process?.member.hasLeader, 'the restored member leads or follows');
  for (const each of [a, b]) each.start();
  const isVetted = (): boolean => a.report?.incarnation?.peers.isVetted(id) === true;
  await cluster.until(isVetted);
  await cluster.stop(b);
  b.mount(old);
  await cluster.start(b, ...others);
  await cluster.until(() => !isVetted());
  await cluster.sleep(LINGER_MS);
  assert.match(a.output, /has already run with its current data/);
});

scenario('a late member follows a leader that was added after the restore', async (cluster) => {
  const [a, b, late] = await restoreThree(cluster, RIGHT);
  await cluster.start(a, b);
  const added = cluster.prepare(['d'], { ...FLAGS, initialClusterState: 'existing' }, [a, b, late])[0]!;
  const id = await cluster.until(() => a.client.add(added.url, true));
  await cluster.sleep(ELECTION_MS);
  await cluster.start(added);
  await cluster.until(() => a.client.promote(id));
  await cluster.sleep(ELECTION_MS);
  await (await cluster.leader()).client.moveLeader(id);
  await cluster.start(late);
  assert.equal(late.process!.member.leader, id);
});

scenario(
  'a late member with an older snapshot stops, although its peers show no history',
  async (cluster) => {
    const [a, b, late] = await restoreThree(cluster, ['monday']);
    await cluster.start(a, b);
    for (const each of [a, b]) {
      hideRestore(each);
      hideIncarnation(each);
    }
    cluster.onEvent = () => neverServes(late);
    late.start();
    await cluster.logs(late, OTHER_SNAPSHOT);
  },
);

scenario('two empty members beside a restored one wait, and give a remedy that works', async (cluster) => {
  const [a, b, c] = cluster.prepare(['a', 'b', 'c'], FLAGS) as Three;
  const snapshot = await snapshotOf(cluster, ...RIGHT);
  await restore(snapshot, a);
  for (const each of [b, c]) each.flags = { ...each.flags, initialClusterState: 'existing' };
  a.start();
  await cluster.sleep(ELECTION_MS);
  b.start();
  await cluster.logs(b, /has never run; not running: c/);
  assert.doesNotMatch(b.output, /Too few/);
  c.start();
  await cluster.sleep(LINGER_MS);
  [a, b, c].forEach(neverServes);
  assert.match(
    b.report!.condition().reason,
    /never run; also waiting without data: c\. Too few members have been restored/,
  );
  await cluster.stop(b);
  await restore(snapshot, b);
  await cluster.start(b);
  await cluster.agree([a, b, c]);
  assert.equal(await c.client.get('day'), 'tuesday');
});
