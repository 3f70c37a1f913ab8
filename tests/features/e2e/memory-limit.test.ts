/** Members whose data outgrows their memory. They are told a small limit here; `npm run test:long -- limits` uses real cgroups. */
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  eventually,
  httpGet,
  type MemberProcess,
  outcome,
  RawClient,
  revisionNow,
  tempDir,
} from '../../support/harness/index.ts';
import { untilFound } from '../ctl/doctor/diagnosis.ts';
import { conditionOf, ctl, listedBy, logs, loseDisk, prepare, settled } from './autopilot-support.ts';

/** The data may take a quarter of this, which about 7,000 of the keys below fill. */
const SMALL_MIB = 32;

/** Three members with an autopilot. `resize` sets the memory that the last one finds, and the others have `othersMebibytes`. */
async function launch(t: TestContext, mebibytes: number, othersMebibytes = 1024) {
  const folder = tempDir('memory');
  const [preload, size] = [join(folder, 'preload.cjs'), join(folder, 'size')];
  const resize = (to: number): void => writeFileSync(size, String(to * 2 ** 20));
  resize(mebibytes);
  const read = `Number(require('node:fs').readFileSync(${JSON.stringify(size)}, 'utf8'))`;
  writeFileSync(
    preload,
    `require('node:os').totalmem = () => /--name[= ]m3 /.test(process.argv.join(' ')) ? ${read} : ${othersMebibytes * 2 ** 20};`,
  );
  const heapFile = join(folder, 'heap.json');
  const dump = `process.on('SIGUSR2', () => require('node:v8').writeHeapSnapshot(${JSON.stringify(heapFile)}));`;
  appendFileSync(preload, dump);
  const cluster = await prepare(t, {
    flags: ['--autopilot', '--listen-console-urls=http://127.0.0.1:0', '--audit-log=stdout'],
    env: { NODE_OPTIONS: `--require=${preload}` },
  });
  await cluster.start();
  const [large, , small] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  return { cluster, large, small, resize, heapFile };
}

/** The classes of all objects in the member's heap. */
async function classesIn(member: MemberProcess, heapFile: string): Promise<Set<string>> {
  rmSync(heapFile, { force: true });
  process.kill(member.pid!, 'SIGUSR2');
  const classes = new Set<string>();
  await eventually(() => {
    const { snapshot, nodes, strings } = JSON.parse(readFileSync(heapFile, 'utf8'));
    const { node_fields: fields, node_types: types } = snapshot.meta;
    for (let at = 0; at < nodes.length; at += fields.length)
      if (types[0][nodes[at]] === 'object') classes.add(strings[nodes[at + 1]].replace(/^_/, ''));
  });
  return classes;
}

/** Writes keys of 1,000 bytes until there are `count` or a write fails, and returns the last outcome. */
async function fill(member: MemberProcess, count: number): Promise<string> {
  const client = new RawClient(member.endpoint);
  let result = 'OK';
  for (let first = 0; first < count && result === 'OK'; first += 50) {
    const keys = Array.from({ length: 50 }, (_, i) => Buffer.from(`key/${first + i}/`.padEnd(1000, 'x')));
    result = await outcome(client, 'Txn', 'Txn', { success: keys.map((key) => ({ request_put: { key } })) });
    if (/timed out|leader changed/.test(result)) result = 'OK';
  }
  client.close();
  return result;
}

test('a voter raises NOSPACE for writes through another member, and lifts it after a clean-up', async (t) => {
  const { cluster, large, small, resize } = await launch(t, SMALL_MIB, 1.4 * SMALL_MIB);
  assert.match(await fill(large, 100_000), /database space exceeded/);
  await logs(small, /memory is running short.*the data has reached the limit of the memory/s);
  assert.match(
    (await httpGet(`${small.clientUrl}/metrics`)).body,
    /^quoin_data_memory_limit_bytes 8\.?388608/m,
  );
  // A snapshot commits the backend, so the start finds all data there.
  await ctl(small, 'snapshot', 'save', join(tempDir('memory'), 'snapshot'));
  await small.kill9();
  // The others have less than 1.5 times this, and the data exceeds its limit.
  resize(SMALL_MIB - 2);
  small.spawn();
  await logs(small, /trying to start anyway.*"memory":"30 MiB".*ready to serve/s);
  await ctl(large, 'del', '--prefix', 'key/');
  const client = new RawClient(large.endpoint);
  t.after(() => client.close());
  await ctl(large, 'compact', String(await revisionNow(client)));
  await logs(small, /"action":"disarm-nospace"/);
  await eventually(() => ctl(small, 'put', 'key', 'again'));
  await cluster.agree();
});

test('a small voter withdraws, says so also after a restart, and returns when it is enlarged', async (t) => {
  const { cluster, large, small, resize, heapFile } = await launch(t, SMALL_MIB);
  assert.equal(await fill(large, 15_000), 'OK');
  await logs(small, /"action":"withdraw".*it has 32 MiB, and needs at least 256 MiB/s);
  // There would be no memory for the old index beside a new one.
  await eventually(async () => {
    const classes = await classesIn(small, heapFile);
    assert.deepEqual([classes.has('Supervisor'), classes.has('KeyIndex')], [true, false]);
  });
  await small.kill9();
  small.spawn();
  await eventually(async () => assert.equal((await conditionOf(small)).memoryNeededBytes, 256 * 2 ** 20));
  assert.deepEqual(await untilFound([large.endpoint], 'member-withdrawn'), [small.name]);
  assert.equal(await ctl(large, 'alarm', 'list'), '');
  resize(256);
  await eventually(() => ctl(small, 'put', 'key', 'again'));
  await cluster.agree();
});

test('a learner with too little memory raises no alarm, and is promoted once it has more', async (t) => {
  const { cluster, large, small, resize } = await launch(t, 1024);
  assert.equal(await fill(large, 9000), 'OK');
  await loseDisk(small);
  resize(SMALL_MIB);
  small.spawn();
  await eventually(async () => assert.match((await conditionOf(small)).reason, /too little memory/));
  assert.equal(await fill(large, 100), 'OK');
  assert.equal(await ctl(large, 'alarm', 'list'), '');
  assert.equal((await listedBy(large)).filter(({ isLearner }) => isLearner).length, 1);
  resize(1024);
  await settled(cluster.members);
});
