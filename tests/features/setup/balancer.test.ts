/** Hosts that take their settings from the cluster, and stand behind a load balancer. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Finding } from '../../../src/admin/doctor/index.ts';
import { readClusterFile } from '../../../src/host/cluster-file/index.ts';
import { eventually, tempDir } from '../../support/harness/index.ts';
import { output, run, SetupHost } from './hosts.ts';

/** Gives each connection to the next member that runs. Resolves with its URL. */
async function balance(t: TestContext, ip: string, hosts: readonly SetupHost[]): Promise<string> {
  let turn = 0;
  const server = createServer((client) => {
    const running = hosts.filter(({ process }) => process?.signalCode === null);
    const member = connect(Number(running[turn++ % running.length]!.address.split(':')[1]), '127.0.0.1');
    client.on('error', () => member.destroy()).pipe(member);
    member.on('error', () => client.destroy()).pipe(client);
  });
  await once(server.listen(0, ip), 'listening');
  t.after(() => server.close());
  return `https://${ip}:${(server.address() as AddressInfo).port}`;
}

function prepare(host: SetupHost, ...lines: string[]): void {
  mkdirSync(dirname(host.config), { recursive: true });
  writeFileSync(host.config, `${lines.join('\n')}\n`);
}

test('hosts that join get the settings of the cluster', async (t) => {
  const hosts = await SetupHost.prepare(t, 'abc');
  const [a, b, c] = hosts as [SetupHost, SetupHost, SetupHost];
  const [named, advertised] = [
    await balance(t, '127.0.0.100', hosts),
    await balance(t, '127.0.0.101', hosts),
  ];
  const both = ({ address }: SetupHost): string => `advertise-client-urls: https://${address},${advertised}`;
  writeFileSync(join(a.folder, 'key'), 'ab'.repeat(32));
  const key = `backup-key-file: ${a.folder}/key`;
  const file = join(a.folder, 'copy.quoin');
  const joining = (host: SetupHost) => run('quoin', host.words('join', `--cluster-file=${file}`));
  const settings = [
    'quota-backend-bytes: 300000000',
    'backup-retention: 720h',
    'auto-compaction-retention: "0"',
  ];
  prepare(a, both(a), key, ...settings, 'grpc-keepalive-timeout: 30000000000');
  await a.init('--tls-san=127.0.0.100', '--tls-san=LB.example', `--backup-url=${tempDir('archive')}`);
  writeFileSync(
    file,
    readFileSync(a.file, 'utf8').replace(/^endpoints: /m, `$&${named},https://127.0.0.1:1,`),
  );

  assert.match((await joining(b)).stderr, /the members use backup-key-file, which cannot be copied/);
  assert.deepEqual(readdirSync(b.folder), []);
  prepare(b, key, 'name: a');
  assert.match((await joining(b)).stderr, /has name: a, but this command needs b/);
  prepare(b, key, `listen-client-urls: https://${a.address}`);
  assert.match((await joining(b)).stderr, /has listen-client-urls: .*, but this command needs/);
  prepare(b, key, both(a));
  assert.match((await joining(b)).stderr, /advertises the address of the member a/);
  prepare(b, key, 'heartbeat-interval: 400');
  assert.match((await joining(b)).stderr, /election-timeout\[500ms\] should be at least/);
  prepare(b, both(b), key, 'quota-backend-bytes: 400000000');
  const second = await joining(b);
  assert.match(second.stdout, /backup-retention: 720h\n {2}tls-san: 127.0.0.100,lb.example\n/);
  assert.match(second.stderr, /quota-backend-bytes stays as .* although the members have 300000000/);
  await b.start().voters('ab');
  const written = readFileSync(b.config, 'utf8');
  assert.equal((await joining(b)).code, 0);
  assert.equal(readFileSync(b.config, 'utf8'), written);
  prepare(c, key);
  assert.ok((await joining(c)).stdout.includes(`advertise-client-urls: https://${c.address},${advertised}`));
  rmSync(c.folder, { recursive: true });
  prepare(c, `advertise-client-urls: ${advertised}`, key, 'backup-interval: 2s');
  assert.match((await joining(c)).stderr, /differ in quota-backend-bytes .* takes 400000000/);
  await c.start().voters('abc');
  const metrics = await fetch(`http://127.0.0.1:${Number(a.address.split(':')[1]) + 2}/metrics`);
  assert.doesNotMatch(await metrics.text(), /backup-key-file|lb\.example/);

  const through = (url: string, ...words: string[]) => [
    `--cluster-file=${file}`,
    `--endpoints=${url}`,
    ...words,
  ];
  /** Leaves out the warnings that depend on the machine. */
  const findings = async (url: string): Promise<string[]> =>
    (JSON.parse((await run('quoinctl', through(url, 'doctor', '--json'))).stdout).findings as Finding[])
      .filter(({ severity, code }) => severity === 'error' || code.endsWith('-differ'))
      .map(({ code, subjects, problem }) => (code === 'settings-differ' ? problem : `${code} ${subjects}`));
  const differences = ['quotas-differ a,b,c', '--backup-interval differs (a: 1s, b: 1s, c: 2s)'];

  await t.test('a load balancer stays among the endpoints, and is listed once', async () => {
    const endpoints = [`https://${a.address}`, `https://${b.address}`, advertised];
    const copy = await output('quoinctl', through(named, 'cluster-file'));
    assert.equal(/^endpoints: (.*)/m.exec(copy)![1], [named, ...endpoints].sort().join());
    assert.deepEqual(readClusterFile(b.file).endpoints.toSorted(), [named, ...endpoints].sort());
    const added = await output(
      'quoinctl',
      through(named, 'user', 'add', 'app', '--read=/app/', '-w', 'json'),
    );
    assert.deepEqual(JSON.parse(added).endpoints, endpoints.sort());
  });

  await t.test('doctor finds the differences, and no error but a stopped member', async () => {
    for (const url of [named, advertised])
      await eventually(async () => assert.deepEqual(await findings(url), differences));
    await c.kill();
    await eventually(async () =>
      assert.deepEqual(await findings(advertised), [
        'quorum-at-risk c',
        'member-closed c',
        'quotas-differ a,b',
      ]),
    );
  });
});
