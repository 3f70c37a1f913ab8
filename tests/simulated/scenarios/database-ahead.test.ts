/** The leader acts like an etcd member that has crashed: its snapshot announces an index before that of its database. */
import assert from 'node:assert/strict';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { Source } from '../../../src/member/backup/write/source.ts';
import type { Snapshot } from '../../../src/raft/index.ts';
import { v2StoreOf } from '../../../src/store/formats/index.ts';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

const TUNING = { snapshotCount: 20, snapshotCatchupEntries: 40 };
const stateOf = (machine: Machine) => machine.process!.member.machine;

/** What each release takes from the announced index. The rest is as in its database. */
const ANNOUNCED: Record<string, (then: Snapshot) => Partial<Snapshot>> = {
  '3.5': (then) => then,
  '3.6': ({ index, term, confState }) => ({ index, term, confState }),
  '3.7': ({ index, term }) => ({ index, term }),
};

/** Lets `behind` receive a snapshot only once `link.announced` is set, and entries only up to `link.indexMax`. */
function restrict(leader: Machine, behind: bigint) {
  const link = {
    announced: undefined as Partial<Snapshot> | undefined,
    indexMax: 0,
    commitMax: Number.MAX_SAFE_INTEGER,
  };
  const network = leader.process!.network!;
  const [send, sendSnapshot] = [network.send.bind(network), network.sendSnapshot.bind(network)];
  network.send = (message) => {
    if (message.to !== behind || (message.kind !== 'append' && message.kind !== 'heartbeat'))
      return send(message);
    const commit = Math.min(message.commit, link.commitMax);
    if (message.kind === 'heartbeat') return send({ ...message, commit });
    const entries = message.entries.filter(({ index }) => index <= link.indexMax);
    if (entries.length > 0 || message.entries.length === 0 || link.announced === undefined)
      send({ ...message, commit, entries });
  };
  network.sendSnapshot = (message, body, done) => {
    if (message.to !== behind) sendSnapshot(message, body, done);
    else if (link.announced === undefined) done(false);
    else sendSnapshot({ ...message, snapshot: { ...message.snapshot, ...link.announced } }, body, done);
  };
  return link;
}

/** Returns just before the snapshot is sent. Its database has three puts more than it announces, and whatever `change` does. */
async function fallBehind(
  cluster: ScenarioCluster,
  release: string,
  change?: (leader: Machine, other: Machine) => Promise<void>,
) {
  const machines = await cluster.launch(3);
  const leader = await cluster.leader();
  const [behind, other] = machines.filter((each) => each !== leader) as [Machine, Machine];
  const link = restrict(leader, behind.memberId!);
  await cluster.stop(behind);
  await cluster.sleep(3000);
  for (let i = 0; i < 80; i++) await leader.client.put(`key/${i % 8}`, `${i}`);
  await cluster.sleep(1000);
  behind.start();
  await cluster.sleep(1000);
  const { appliedIndex: index, appliedTerm: term, confState, cluster: members, version } = stateOf(leader);
  const then = { index, term, confState, data: encodeUtf8(v2StoreOf(members, version.text)) };
  for (let i = 0; i < 3; i++) await leader.client.put('later', `${i}`);
  await change?.(leader, other);
  link.announced = ANNOUNCED[release]!(then);
  return { leader, behind, other, link, index };
}

async function assertCaughtUp(cluster: ScenarioCluster, leader: Machine, behind: Machine): Promise<void> {
  await cluster.until(() => behind.client.put('after', 'v'));
  await cluster.agree([leader, behind]);
  assert.deepEqual(stateOf(behind).cluster.list(), stateOf(leader).cluster.list());
  assert.deepEqual(stateOf(behind).confState, stateOf(leader).confState);
  assert.doesNotMatch(behind.output, /damage|does not match/);
}

for (const release of Object.keys(ANNOUNCED)) {
  scenario(
    `after a snapshot of etcd ${release}, Raft gets each change of members and the database none twice, with a restart after every entry`,
    async (cluster) => {
      const configurations = new Set<string>();
      const configurationOf = (machine: Machine) =>
        `${stateOf(machine).confState.voters};${stateOf(machine).confState.learners}`;
      const { leader, behind, link, index } = await fallBehind(cluster, release, async (leader, other) => {
        cluster.onEvent = () => configurations.add(configurationOf(leader));
        const added = cluster.prepare(['m4'], { initialClusterState: 'existing' }, [...cluster.machines])[0]!;
        await cluster.until(() => leader.client.add(added.url, true));
        // At the end this change would be valid.
        await assert.rejects(leader.client.add('http://nowhere:2380', true), /too many learner/);
        // The joiner must not learn the members from the one that is behind.
        const stale = cluster.machines.find((each) => each !== leader && each !== other)!;
        stale.die('kill');
        await cluster.start(added);
        stale.start();
        await cluster.until(() => leader.client.promote(added.memberId!));
        const brief = await cluster.until(() => leader.client.add('http://brief:2380', true));
        await leader.client.remove(brief);
        await cluster.until(() => leader.client.remove(other.memberId!));
      });
      await cluster.logs(behind, /applied snapshot/);
      const { contentIndex, store } = stateOf(behind);
      assert.ok(contentIndex >= index + 9);
      for (link.indexMax = index; link.indexMax <= contentIndex; link.indexMax++) {
        await cluster.until(() => stateOf(behind).appliedIndex === link.indexMax);
        assert.equal(behind.process!.node.lastIndex, link.indexMax);
        assert.equal(stateOf(behind).store.revision, store.revision);
        assert.ok(
          configurations.has(configurationOf(behind)),
          `the configuration at ${link.indexMax} never existed`,
        );
        // Every other entry has reached the backend.
        await cluster.sleep(300 * (link.indexMax % 2));
        behind.die('power-failure');
        behind.start();
      }
      link.indexMax = Number.MAX_SAFE_INTEGER;
      await assertCaughtUp(cluster, leader, behind);
    },
    TUNING,
  );
}

for (const line of [/received and saved database snapshot/, /applied snapshot/]) {
  for (const ms of [0, 1, 3]) {
    scenario(
      `a member that loses power ${ms} ms after it has ${line.source} applies nothing twice`,
      async (cluster) => {
        const { leader, behind, link } = await fallBehind(cluster, '3.6');
        link.indexMax = Number.MAX_SAFE_INTEGER;
        await new Promise<void>((resolve) => {
          cluster.onEvent = () => line.test(behind.log.at(-1)!) && resolve();
        });
        await cluster.sleep(ms);
        behind.die('power-failure');
        behind.start();
        await assertCaughtUp(cluster, leader, behind);
      },
      TUNING,
    );
  }
}

scenario(
  'a member makes no backup base until its log has caught up, for which it needs no commit index',
  async (cluster) => {
    const { behind, link, index } = await fallBehind(cluster, '3.7');
    link.commitMax = index;
    await cluster.logs(behind, /applied snapshot/);
    const { contentIndex, store } = stateOf(behind);
    const view = new Source(behind.process!.member, undefined).view();
    assert.equal(await Promise.race([view, cluster.sleep(2000)]), undefined);
    link.indexMax = contentIndex;
    await cluster.until(() => stateOf(behind).ahead === undefined);
    const { point } = await view;
    assert.deepEqual([point.index, point.revision], [contentIndex, store.revision]);
  },
  TUNING,
);

scenario(
  'a member whose log has not caught up is not forced into a new cluster',
  async (cluster) => {
    const { behind } = await fallBehind(cluster, '3.7');
    await cluster.logs(behind, /applied snapshot/);
    behind.die('power-failure');
    behind.flags = { ...behind.flags, forceNewCluster: true };
    behind.failStart = (error) => behind.sink.log('warn', error.message, {});
    behind.start();
    await cluster.logs(behind, /has not caught up.*quoinutl export/);
  },
  TUNING,
);
