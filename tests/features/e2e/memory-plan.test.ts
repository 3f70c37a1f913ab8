/** Where a member's limit comes from, how it sizes its heap, and what it refuses. `npm run test:long -- limits` uses real cgroups. */

import assert from 'node:assert/strict';
import { readFileSync, readlinkSync, writeFileSync } from 'node:fs';
import { connect as connectSocket, type Socket } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { leakConnections, leakLeases, leakWatchers } from '../../../bench/leaks.ts';
import { heapWantedFor } from '../../../src/base/memory/index.ts';
import { call, type LoadConnection, PUT, parseEndpoint } from '../../../src/clients/bench/index.ts';
import { connectForLoad } from '../../../src/programs/cmd/bench-connect.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import {
  ClusterProcess,
  eventually,
  freePort,
  httpGet,
  type MemberOptions,
  MemberProcess,
  removeDir,
  skipUnless,
  tempDir,
} from '../../support/harness/index.ts';
import { succeeds } from '../backup/support.ts';
import { run } from '../ctl/doctor/diagnosis.ts';

const ENDLESS = Number.POSITIVE_INFINITY;
const CAN_EXECUTE = process.platform === 'linux';
/** This makes Node.js choose a small heap, as it does in a container. It is not an option for the heap's size. */
const SMALL_HEAP = `require('node:v8').getHeapStatistics = ((real) => () =>
  /old-space/.test(process.execArgv.join()) ? real() : { ...real(), heap_size_limit: 2 ** 28 })(require('node:v8').getHeapStatistics);
const vm = require('node:vm');
vm.Script = class extends vm.Script {
  constructor(text, options) {
    super(text, options);
    console.error('code cache rejected: ' + this.cachedDataRejected);
  }
};`;

function fileWith(t: TestContext, text: string): string {
  const folder = tempDir('memory');
  t.after(() => removeDir(folder));
  writeFileSync(join(folder, 'file.cjs'), text);
  return join(folder, 'file.cjs');
}

function stopAfter(t: TestContext, member: MemberProcess): void {
  t.after(async () => {
    if (member.isRunning) await member.kill9();
    removeDir(member.dataDir);
  });
}

async function launch(t: TestContext, options: MemberOptions): Promise<MemberProcess> {
  const member = await MemberProcess.prepare('quoin', options);
  stopAfter(t, member);
  await member.start();
  return member;
}

const withOptions = (options: string) => ({
  NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} ${options}`,
});
const withSmallHeap = (t: TestContext) => withOptions(`--require=${fileWith(t, SMALL_HEAP)}`);
const planOf = ({ log }: MemberProcess): string => /"planned the memory".*/.exec(log)?.[0] ?? '';
const commandOf = ({ pid }: MemberProcess): string => readFileSync(`/proc/${pid}/cmdline`, 'utf8');

function connector(t: TestContext, member: MemberProcess): () => Promise<LoadConnection> {
  const open: LoadConnection[] = [];
  t.after(() => {
    for (const connection of open) connection.close();
  });
  return async () => {
    const connection = await connectForLoad(parseEndpoint(member.endpoint)!);
    open.push(connection);
    return connection;
  };
}

test('a member sizes its heap in the same process, where Node.js can do that', async (t) => {
  const member = await launch(t, { flags: ['--memory-limit=1GiB'], env: withSmallHeap(t) });
  assert.match(planOf(member), /"memory":"1024 MiB","memory-source":"flag"/);
  assert.equal(
    planOf(member).includes(`"heap-limit":"${heapWantedFor(2 ** 30) / 2 ** 20} MiB"`),
    CAN_EXECUTE,
  );
  // The member's code is loaded once.
  const loads = member.log.match(/code cache rejected: \w+/g);
  assert.deepEqual(loads, ['code cache rejected: false']);
  assert.match((await run('doctor', `--endpoints=${member.endpoint}`)).output, /│ +1024 MiB \(flag\) +│/);
  assert.deepEqual(await member.stop('SIGTERM'), { code: null, signal: 'SIGTERM' });
});

const skip = skipUnless(process.platform === 'linux', 'it needs /proc');

test('the limit may be a variable or a key of the configuration file', { skip }, async (t) => {
  const byVariable = await launch(t, { env: { ...withSmallHeap(t), QUOIN_MEMORY_LIMIT: '512Mi' } });
  const byFile = await MemberProcess.prepare('quoin', { env: withSmallHeap(t) });
  stopAfter(t, byFile);
  const urls = `listen-client-urls: ${byFile.clientUrl}\nadvertise-client-urls: ${byFile.clientUrl}\nlisten-peer-urls: ${byFile.peerUrl}`;
  byFile.addFlags(
    `--config-file=${fileWith(t, `memory-limit: ${2 ** 29}\ndata-dir: ${byFile.dataDir}\n${urls}`)}`,
  );
  await byFile.start();
  for (const member of [byVariable, byFile]) {
    assert.match(planOf(member), /"memory":"512 MiB","memory-source":"flag"/);
    assert.equal(
      commandOf(member).includes(`--max-old-space-size=${heapWantedFor(2 ** 29) / 2 ** 20}`),
      CAN_EXECUTE,
    );
  }
});

test('a member keeps its heap rather than lose an inherited descriptor', { skip }, async (t) => {
  const held = fileWith(t, '');
  const launcher = ['sh', '-c', `exec "$@" 9<${held}`, 'sh'];
  const member = await launch(t, { flags: ['--memory-limit=1GiB'], env: withSmallHeap(t), launcher });
  assert.equal(readlinkSync(`/proc/${member.pid}/fd/9`), held);
  assert.doesNotMatch(commandOf(member), /old-space/);
});

test("an operator's heap wins, and leases raise the alarm before it is full", async (t) => {
  const member = await launch(t, {
    flags: ['--memory-limit=1GiB'],
    env: withOptions('--max-old-space-size=80'),
  });
  assert.match(planOf(member), /"heap-limit":"80 MiB"/);
  const { refusal } = await leakLeases(await connector(t, member)(), ENDLESS);
  assert.match(refusal!, /database space exceeded/);
  assert.match(member.log, /raising alarm.*"heap-limit":"80 MiB","heap-needed":"\d+ MiB"/);
  await member.kill9();
  member.spawn();
  await eventually(async () =>
    assert.match((await run('doctor', `--endpoints=${member.endpoint}`)).output, /--max-old-space-size=\d+/),
  );
});

test('an embedded server has an option for the limit', async () => {
  const plans: unknown[] = [];
  const log = (_: string, message: string, fields: Record<string, unknown>): void => {
    if (message === 'planned the memory') plans.push([fields['memory'], fields['memory-source']]);
  };
  await (await startServer({ memory: true, memoryLimit: '300MiB', log })).close();
  assert.deepEqual(plans, [['300 MiB', 'flag']]);
  await assert.rejects(startServer({ memory: true, memoryLimit: 300 }), /--memory-limit/);
});

test('leaked streams are refused, and leave room for a new client', async (t) => {
  const member = await launch(t, { flags: ['--memory-limit=32MiB'] });
  const connect = connector(t, member);
  const leaker = await connect();
  assert.match((await leakWatchers(leaker, ENDLESS, 1)).refusal!, /too many requests/);
  const client = await connect();
  await call(client, PUT, { key: Uint8Array.of(1) });
  leaker.close();
  await eventually(async () => assert.equal((await leakWatchers(client, 500, 1)).refusal, undefined));
});

test('leaked connections keep neither peers nor probes out, and give way to the data', async (t) => {
  const cluster = await ClusterProcess.prepare('quoin', { size: 2, flags: ['--memory-limit=32MiB'] });
  const [member, peer] = cluster.members as [MemberProcess, MemberProcess];
  for (const each of cluster.members) stopAfter(t, each);
  const metricsUrl = `http://127.0.0.1:${await freePort()}`;
  member.addFlags(`--listen-metrics-urls=${metricsUrl}`);
  await cluster.start();
  const connect = connector(t, member);
  const first = await connect();
  await leakConnections(connect, 2000);
  await eventually(() => assert.match(member.log, /too many open connections for the memory/));
  await eventually(async () =>
    assert.match((await leakWatchers(await connect(), 1, 1)).refusal!, /too many open connections/),
  );
  await peer.kill9();
  await peer.start();
  await eventually(async () => assert.equal((await httpGet(`${metricsUrl}/health`)).status, 200));
  for (let i = 0; i < 20; i++) await eventually(() => call(first, PUT, { key: Buffer.alloc(100_000, i) }));
  await eventually(() => assert.match(member.log, /closed connections, because the data needs their memory/));
});

test('the runbook for NOSPACE works beside a crowd that keeps reconnecting', async (t) => {
  const member = await launch(t, { flags: ['--memory-limit=32MiB'] });
  const writer = await connector(t, member)();
  let n = 0;
  const fill = async (): Promise<void> => {
    for (;;) await call(writer, PUT, { key: Buffer.from(`/k/${n++}`.padEnd(100_000)) });
  };
  await eventually(() => assert.rejects(fill(), /database space exceeded/));
  const crowd = new Set<Socket>();
  const join = (): void => {
    const socket = connectSocket(Number(member.endpoint.split(':').at(-1)), '127.0.0.1');
    crowd.add(socket.on('error', () => {}).on('close', () => crowd.delete(socket) && join()));
    socket.resume().write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0', 'latin1');
  };
  const flags = [`--endpoints=${member.endpoint}`, '--dial-timeout=60s', '--command-timeout=60s'];
  const ctl = (...words: string[]): Promise<string> => succeeds('quoinctl', [...flags, ...words]);
  try {
    for (let i = 0; i < 340; i++) join();
    await eventually(() => assert.match(member.log, /too many open connections for the memory/));
    assert.match(await ctl('alarm', 'list'), /NOSPACE/);
    const { header } = JSON.parse(await ctl('del', '--prefix', '/k/', '-w', 'json'));
    await ctl('compact', '--physical', String(header.revision));
    await ctl('alarm', 'disarm');
    await eventually(() => call(writer, PUT, { key: Uint8Array.of(1) }));
  } finally {
    for (const socket of crowd) crowd.delete(socket.destroy());
  }
});
