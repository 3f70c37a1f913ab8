/** Members that keep their databases in shape without an operator. */
import assert from 'node:assert/strict';
import { type Machine, type ScenarioCluster, scenario } from './cluster.ts';

const PILOTED = { autopilot: {} };
const VALUE = 'v'.repeat(900_000);
const BEGINS = /defragmenting in the background/;
const ENDS = /shrank the database/;
/** Checking megabytes every two seconds would take most of the test's time. */
const RARE_SCRUBS = { scrubMs: 3_600_000 };

/** Leaves 9 MB of free space in each database. */
async function writeAndCleanUp(cluster: ScenarioCluster, { client }: Machine): Promise<void> {
  for (let i = 0; i < 10; i++) await client.put(`key${i}`, VALUE);
  await cluster.sleep(1000);
  await client.compact((await client.deleteAll()).header!.revision);
}

scenario(
  'no member begins to defragment while another one does',
  async (cluster) => {
    const machines = await cluster.launch(3, PILOTED);
    const waiting: (() => void)[] = [];
    for (const { backend } of machines) {
      const defragment = backend.defragment.bind(backend);
      backend.defragment = () => new Promise<void>((resume) => waiting.push(resume)).then(defragment);
    }
    await writeAndCleanUp(cluster, machines[0]!);
    const count = (line: RegExp): number => machines.filter(({ output }) => line.test(output)).length;
    for (let turn = 1; turn <= machines.length; turn++) {
      await cluster.until(() => waiting.length > 0);
      await cluster.sleep(20_000);
      assert.deepEqual([count(BEGINS), count(ENDS)], [turn, turn - 1]);
      waiting.pop()!();
    }
    await cluster.until(() => count(ENDS) === machines.length);
  },
  RARE_SCRUBS,
);

scenario(
  'the autopilot lifts NOSPACE after a compaction, and not before',
  async (cluster) => {
    const machines = await cluster.launch(3, PILOTED);
    const { client } = machines[0]!;
    let revision = 0;
    await assert.rejects(async () => {
      for (let i = 0; i < 40; i++) revision = (await client.put('key', VALUE)).header!.revision;
    }, /database space exceeded/);
    await cluster.sleep(60_000);
    await assert.rejects(client.put('key', 'small'), /database space exceeded/);
    assert.equal(await client.get('key', 2), VALUE);
    await client.compact(revision);
    await cluster.until(() => client.put('key', 'again'));
    assert.ok(machines.some(({ output }) => output.includes('disarm-nospace')));
    for (const each of machines) await cluster.logs(each, ENDS);
    await cluster.agree(machines);
  },
  { ...RARE_SCRUBS, quotaBackendBytes: 12e6 },
);
