/** Members with unequal memory. The data may take a quarter of these small sizes. */
import assert from 'node:assert/strict';
import type { Memory } from '../../../src/base/memory/index.ts';
import type { FirstStart } from '../../../src/simulation/sim/index.ts';
import { type Machine, type ScenarioCluster, scenario, type Three } from './cluster.ts';
import { leads } from './prioritized.ts';

const MIB = 2 ** 20;
const [SMALL, LARGE] = [4 * MIB, 64 * MIB];
/** So many keys take a small member just over its limit, and far over its ceiling. */
const [OVER_LIMIT, OVER_CEILING] = [55, 150];
const KEY_BYTES = 16_000;
const MINUTE = 60_000;

const memories = new WeakMap<Machine, Memory>();

function resize(machine: Machine, bytes: number, heapBytes = 1024 * MIB): void {
  memories.set(machine, { bytes, heapBytes, source: 'cgroup' });
  machine.extras = { limits: { readMemory: () => memories.get(machine)! } };
}

async function launch(
  cluster: ScenarioCluster,
  sizes: number[],
  flags: Partial<FirstStart> = {},
): Promise<Three> {
  const machines = cluster.prepare(
    sizes.map((_, i) => `m${i + 1}`),
    flags,
  );
  for (const [i, each] of machines.entries()) resize(each, sizes[i]!);
  // Here the kernel would kill it.
  cluster.onEvent = () => {
    for (const each of cluster.machines) {
      if (each.state !== 'up' || each.process!.member.isStopped) continue;
      if (each.process!.member.storageChecks.memory.dataBytes > memories.get(each)!.bytes / 2)
        cluster.failure ??= new Error(`${each.name} is out of memory`);
    }
  };
  await cluster.start(...machines);
  return machines as Three;
}

let lastKey = 0;

/** Rejects if a write is refused for lack of space. */
async function fill(
  cluster: ScenarioCluster,
  { client }: Machine,
  count: number,
  keyBytes = KEY_BYTES,
): Promise<void> {
  for (let i = 0; i < count; i++) {
    await client.put(`${lastKey++}`.padEnd(keyBytes, 'x'), '').catch((error: Error) => {
      if (!/timed out|leader changed/.test(error.message)) throw error;
    });
    await cluster.sleep(keyBytes / 1000);
  }
}

const hasWithdrawn = ({ report }: Machine): boolean => report?.condition().memoryNeededBytes !== undefined;
const count = ({ output }: Machine, text: string): number => output.split(text).length - 1;
const alarmsOf = ({ process }: Machine): number => process!.member.machine.alarms.list(1).length;

/** Two large members, and a small one that has withdrawn. */
async function withdrawn(
  cluster: ScenarioCluster,
  keys: number,
  flags: Partial<FirstStart> = {},
): Promise<Three> {
  const [a, b, small] = await launch(cluster, [LARGE, LARGE, SMALL], flags);
  await fill(cluster, a, keys);
  await cluster.until(() => hasWithdrawn(small));
  return [a, b, small];
}

scenario('a small member withdraws, stays a member, and returns when it is enlarged', async (cluster) => {
  const [a, b, small] = await withdrawn(cluster, OVER_CEILING, { autopilot: {} });
  const ids = (await a.client.members()).map(({ id }) => id);
  await cluster.sleep(MINUTE);
  assert.match(small.report!.condition().reason, /it has 4 MiB, and needs at least 256 MiB/);
  // This holds what the member has, but not what the cluster has.
  resize(small, 2 * SMALL);
  await cluster.sleep(10_000);
  assert.equal(count(small, 'action=return'), 0);
  resize(small, LARGE);
  await cluster.agree([a, b, small]);
  assert.deepEqual(new Set(await cluster.settled([a, b, small])), new Set(ids));
  assert.deepEqual([count(small, 'action=withdraw'), count(small, 'raising alarm')], [1, 0]);
  await cluster.stop(small);
  await cluster.start(small);
  assert.equal(count(small, 'action=return'), 1, 'the mark is gone');
});

scenario('a restart loads nothing until the member has more memory', async (cluster) => {
  const [a, b, small] = await withdrawn(cluster, OVER_CEILING);
  for (const each of [a, b, small]) each.die('power-failure');
  small.start();
  await cluster.sleep(MINUTE);
  await cluster.start(a, b);
  await fill(cluster, a, 1);
  await cluster.sleep(10_000);
  assert.deepEqual([hasWithdrawn(small), count(small, 'kvstore restored')], [true, 1]);
  await cluster.stop(small);
  resize(small, LARGE);
  await cluster.start(small);
  await cluster.agree([a, b, small]);
});

scenario('a small leader hands over, and its own clients meet no alarm', async (cluster) => {
  await launch(cluster, [LARGE, LARGE, LARGE]);
  const small = await cluster.leader();
  const other = cluster.machines.find((each) => each !== small)!;
  resize(small, SMALL);
  await cluster.sleep(11_000);
  await assert.rejects(fill(cluster, small, OVER_CEILING), /is starting|connection was lost|server stopped/);
  assert.match(small.output, /leadership transfer finished/);
  await fill(cluster, other, 1);
  assert.equal(count(small, 'raising alarm'), 0);
});

scenario('members of about the same size raise the alarm', async (cluster) => {
  const [a, , small] = await launch(cluster, [LARGE, 1.4 * SMALL, SMALL]);
  await assert.rejects(fill(cluster, a, OVER_CEILING), /database space exceeded/);
  await cluster.sleep(10_000);
  assert.deepEqual([small.state, alarmsOf(a)], ['up', 1]);
});

scenario('a member does not rely on the limits that its peers had before a resize', async (cluster) => {
  const [a, b, small] = await launch(cluster, [LARGE, LARGE, SMALL]);
  await cluster.sleep(11_000);
  const { memory } = small.process!.member.storageChecks;
  while (memory.dataBytes < 0.8 * memory.limitBytes) await fill(cluster, a, 1);
  for (const each of [a, b]) resize(each, 1.4 * SMALL);
  await cluster.until(() => [a, b].every((each) => count(each, 'the memory limit has changed') > 0));
  while (!memory.isFull) await fill(cluster, a, 1);
  await cluster.sleep(5000);
  assert.equal(count(small, 'action=withdraw'), 0);
});

scenario(
  'a member does not load the leases of a snapshot into a heap that cannot hold them',
  async (cluster) => {
    const [a, , small] = await launch(cluster, [LARGE, LARGE, LARGE]);
    await cluster.stop(small);
    resize(small, 256 * MIB, MIB);
    for (let id = 1n; id <= 1000n; id++) await a.client.grant(id, 3600);
    small.start();
    await cluster.until(() => hasWithdrawn(small));
    assert.deepEqual([count(small, 'action=withdraw'), count(small, 'applied snapshot')], [1, 0]);
  },
  { snapshotCount: 20 },
);

scenario(
  'a member can be stopped while it asks its peers about such a snapshot',
  async (cluster) => {
    const [a, , small] = await launch(cluster, [LARGE, LARGE, LARGE]);
    await cluster.stop(small);
    resize(small, 256 * MIB, MIB);
    for (let id = 1n; id <= 1000n; id++) await a.client.grant(id, 3600);
    const { onEvent } = cluster;
    let stopping: Promise<unknown> | undefined;
    cluster.onEvent = () => {
      onEvent?.();
      if (count(small, 'received and saved database snapshot') > 0) stopping ??= cluster.stop(small);
    };
    small.start();
    await cluster.until(() => stopping !== undefined);
    await stopping;
    assert.equal(count(small, 'applied snapshot'), 0);
  },
  { snapshotCount: 20 },
);

scenario('two small members of five withdraw together, but three do not', async (cluster) => {
  const [a, b, c] = await launch(cluster, [LARGE, LARGE, LARGE, SMALL, SMALL]);
  await fill(cluster, a, OVER_LIMIT);
  await cluster.until(() => cluster.machines.slice(3).every(hasWithdrawn));
  resize(c, 1.5 * SMALL);
  await cluster.sleep(11_000);
  await assert.rejects(fill(cluster, b, OVER_CEILING), /database space exceeded/);
  assert.equal(c.state, 'up');
});

scenario(
  'a small member returns for a quorum, and lifts its alarm when it withdraws again',
  async (cluster) => {
    const [a, b, small] = await withdrawn(cluster, OVER_LIMIT);
    // An ordinary restart does not bring it back.
    await cluster.stop(b);
    await cluster.sleep(3000);
    await cluster.start(b);
    assert.equal(count(small, 'action=return'), 0);
    b.die('power-failure');
    await cluster.until(() => small.state === 'up');
    assert.ok((await a.client.count()) > 0);
    await cluster.sleep(11_000);
    await assert.rejects(fill(cluster, a, OVER_CEILING), /database space exceeded/);
    await cluster.start(b);
    await cluster.until(() => hasWithdrawn(small));
    await fill(cluster, a, 10);
  },
);

scenario('a member that the data would kill stays out although the quorum is lost', async (cluster) => {
  const [a, b, small] = await withdrawn(cluster, OVER_CEILING);
  b.die('power-failure');
  await cluster.sleep(MINUTE);
  assert.match(small.report!.condition().reason, /no quorum without it/);
  assert.equal(count(small, 'action=return'), 0);
  resize(small, LARGE);
  await cluster.agree([a, small]);
  await cluster.until(() => a.client.put('key', 'value'));
});

scenario(
  'a small member returns after a clean-up',
  async (cluster) => {
    const [a, b, small] = await launch(cluster, [LARGE, LARGE, 2 * SMALL]);
    await fill(cluster, a, 2 * OVER_CEILING);
    assert.ok(hasWithdrawn(small));
    await a.client.deleteAll();
    await a.client.compact((await a.client.put('key', 'value')).header!.revision);
    await cluster.until(() => small.state === 'up');
    await cluster.agree([a, b, small]);
    await cluster.sleep(10_000);
    assert.deepEqual([small.state, count(small, 'action=withdraw')], ['up', 1]);
  },
  { snapshotCount: 20 },
);

scenario('in a rolling resize, the last small member does not keep the alarm raised', async (cluster) => {
  const [a, b, small] = await launch(cluster, [SMALL, SMALL, SMALL], { autopilot: {} });
  await assert.rejects(fill(cluster, small, OVER_CEILING), /database space exceeded/);
  for (const each of [a, b]) {
    assert.equal(small.state, 'up');
    await cluster.stop(each);
    resize(each, LARGE);
    await cluster.start(each);
  }
  await cluster.until(() => hasWithdrawn(small) && alarmsOf(a) === 0);
  await fill(cluster, a, 10);
});

scenario('a member that has just started waits for its peers before it raises the alarm', async (cluster) => {
  const [a, b, small] = await launch(cluster, [LARGE, LARGE, SMALL]);
  await cluster.stop(a, b, small);
  await cluster.start(a, small);
  await fill(cluster, a, OVER_LIMIT);
  assert.ok(small.process!.member.storageChecks.memory.isFull);
  await cluster.start(b);
  await cluster.until(() => hasWithdrawn(small));
  assert.equal(count(small, 'raising alarm'), 0);
});

scenario(
  'a small learner gives up a snapshot that does not fit, and is not replaced in a loop',
  async (cluster) => {
    const members = await launch(cluster, [LARGE, LARGE, LARGE], { autopilot: {} });
    await fill(cluster, members[0], 800, 4000);
    const learners = cluster.prepare(['m4', 'm5'], { autopilot: {} }, members);
    for (const each of learners) {
      resize(each, SMALL);
      each.start();
    }
    await cluster.until(() => learners.every(hasWithdrawn));
    await cluster.sleep(MINUTE);
    for (const each of learners)
      assert.deepEqual([count(each, 'action=add-member'), count(each, 'applied snapshot')], [1, 0]);
    assert.ok(learners.some(({ report }) => /has removed it/.test(report!.condition().reason)));
    // No voter lists them, so they return only without their data.
    for (const each of learners) {
      resize(each, LARGE);
      each.loseDisk();
      each.start();
    }
    await cluster.settled([...members, ...learners]);
  },
  { snapshotCount: 100 },
);

scenario('a forced start ignores the mark', async (cluster) => {
  const [a, b, small] = await withdrawn(cluster, OVER_LIMIT);
  for (const each of [a, b, small]) each.die('kill');
  small.flags = { ...small.flags, forceNewCluster: true };
  await cluster.start(small);
  assert.ok((await small.client.count()) > 0);
});

scenario(
  'a member whose heap is full says so, and returns when it starts with a larger one',
  async (cluster) => {
    const [a, b, small] = await launch(cluster, [LARGE, LARGE, LARGE]);
    resize(small, 256 * MIB, MIB);
    await cluster.sleep(11_000);
    for (let id = 1n; !hasWithdrawn(small); id++) {
      await a.client.grant(id, 3600).catch((error: Error) => assert.match(error.message, /timed out|leader/));
      await cluster.sleep(20);
    }
    await cluster.sleep(10_000);
    assert.match(
      small.report!.condition().reason,
      /data: its JavaScript heap has 1 MiB.*--max-old-space-size=237\)/,
    );
    assert.deepEqual([count(small, 'action=return'), alarmsOf(a)], [0, 0]);
    await cluster.stop(small);
    resize(small, 256 * MIB, 49 * MIB);
    await cluster.start(small);
    await cluster.agree([a, b, small]);
  },
);

scenario('a member whose own files are too large says when a replacement would fit', async (cluster) => {
  const [a, , small] = await launch(cluster, [LARGE, LARGE, 4 * SMALL]);
  await fill(cluster, a, 2 * OVER_CEILING);
  resize(small, 2.5 * SMALL);
  await cluster.until(() => hasWithdrawn(small));
  await cluster.sleep(5000);
  assert.doesNotMatch(small.report!.condition().reason, /replace/);
  await a.client.deleteAll();
  await a.client.compact((await a.client.put('key', 'value')).header!.revision);
  await cluster.until(() => /you can also replace/.test(small.report!.condition().reason));
  a.die('power-failure');
  await cluster.until(() => /no quorum/.test(small.report!.condition().reason));
  assert.doesNotMatch(small.report!.condition().reason, /replace/);
});

scenario(
  'the member with the highest priority withdraws, and leads again when it is back',
  async (cluster) => {
    const [a, b, small] = cluster.prepare(['m1', 'm2', 'm3']) as Three;
    small.overrides = { leaderPriority: 100 };
    for (const each of [a, b, small]) resize(each, each === small ? SMALL : LARGE);
    await cluster.start(a, b, small);
    await cluster.until(() => leads(small));
    await fill(cluster, a, OVER_CEILING);
    const { term } = a.process!.member;
    await cluster.sleep(MINUTE);
    assert.deepEqual([hasWithdrawn(small), a.process!.member.term], [true, term]);
    resize(small, LARGE);
    await cluster.until(() => small.state === 'up' && leads(small));
  },
);
