/** The amd64 images under runc. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { VARIANTS } from '../../../scripts/release/image.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { API_VERSION, QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { eventually, freePort, REPOSITORY_ROOT, tempDir } from '../../support/harness/index.ts';
import { Container, type ContainerOptions, containerProblem, MEMORY_BYTES, newVolume } from './container.ts';
import { readImage, skipWithoutRelease } from './release-files.ts';

const NODE = '/usr/lib/quoin/node/bin/node';

type Base = Pick<ContainerOptions, 'root' | 'config'>;

function start(t: TestContext, options: ContainerOptions): Container {
  const container = new Container(options);
  t.after(() => container.stop());
  return container;
}

const serves = (container: Container): Promise<void> =>
  eventually(() => assert.match(container.log, /ready to serve client requests/), 120_000);

/** The user is a random one of group 0, as on OpenShift, and the volume is made as an engine makes it. */
async function servesAndRepairs(t: TestContext, base: Base): Promise<void> {
  const volume = join(tempDir('volume'), 'quoin');
  execFileSync('cp', ['-a', join(base.root, 'var/lib/quoin'), volume]);
  const config = { ...base.config, User: '1000680000:0' };
  const options = {
    ...base,
    config,
    mounts: { '/var/lib/quoin': volume },
    env: ['ETCD_ROOT_PASSWORD=secret'],
  };
  const first = start(t, options);
  await serves(first);
  await assert.rejects(first.exec('quoinctl', 'put', 'key', 'value'), /user name is empty/);
  assert.equal(await first.exec('etcdctl', '--user=root:secret', 'put', 'key', 'value'), 'OK');
  await first.exec('etcdctl', '--user=root:secret', 'snapshot', 'save', 'saved.db');
  assert.match(await first.exec('etcdutl', 'snapshot', 'status', 'saved.db'), /^\w+, 2, /);
  assert.equal(await first.stop('TERM'), 0);

  // After SIGBUS the server executes itself again, which must work without a shell and as process 1.
  const second = start(t, options);
  await serves(second);
  const read = (): Promise<string> => second.exec('etcdctl', '--user=root:secret', 'get', 'key');
  process.kill(await second.pid(), 'SIGBUS');
  await eventually(
    () => assert.match(second.log, /"signal":"SIGBUS".*ready to serve client requests/s),
    120_000,
  );
  truncateSync(join(volume, 'default.etcd/member/snap/db'), 8192);
  await eventually(async () => {
    await read().catch(() => {});
    assert.match(second.log, /database is damaged.*ready to serve client requests/s);
  }, 120_000);
  assert.doesNotMatch(second.log, /without native code/);
  assert.equal(await eventually(read, 120_000), 'key\nvalue');
  assert.match(readFileSync(`/proc/${await second.pid()}/cmdline`, 'utf8'), /--disable-sigusr1/);
  assert.equal(readFileSync(`/proc/${await second.pid()}/comm`, 'utf8'), 'quoin\n');
}

async function staysWithinLimit(t: TestContext, base: Base): Promise<void> {
  const [url, peerUrl] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const flags = [
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
  ];
  const args = [...flags, '--backup-url=archive'];
  const container = start(t, { ...base, args, mounts: { '/var/lib/quoin': newVolume() }, network: 'host' });
  await serves(container);
  const heapBytes = Number(await container.exec(NODE, '-p', 'v8.getHeapStatistics().heap_size_limit'));
  assert.ok(heapBytes < 2 * MEMORY_BYTES, `the heap may have ${heapBytes} bytes`);
  const client = connect({ endpoints: url, timeoutMs: 120_000, offlineMs: 5000 });
  t.after(() => client.close());
  const value = 'v'.repeat(64 * 1024);
  const count = (1.25 * MEMORY_BYTES) / value.length;
  const write = async (first: number): Promise<void> => {
    for (let number = first; number < count; number += 16) await client.put(`key/${number}`, value);
  };
  await Promise.all(Array.from({ length: 16 }, (_, first) => write(first)));
  assert.equal(await client.count({ startsWith: 'key/' }), count);
  assert.equal((await client.get('key/0'))?.value, value);
}

interface Service {
  readonly image: string;
  readonly environment: Record<string, string>;
  readonly healthcheck: { readonly test: string[] };
}

/** The members share one network here, so each listens on a loopback address of its own. */
async function runsComposeFile(t: TestContext, base: Base, name: string): Promise<void> {
  const text = readFileSync(join(REPOSITORY_ROOT, 'deploy/compose/compose.yaml'), 'utf8');
  const expanded = text
    .replace(/\$\{ETCD_ROOT_PASSWORD:\?[^}]+\}/, 'secret')
    .replace(/\$\{ETCD_\w+:-(\w+)\}/g, '$1');
  const services = Object.entries<Service>(parse(expanded, { merge: true }).services);
  const hosts = join(tempDir('hosts'), 'hosts');
  writeFileSync(hosts, services.map(([host], i) => `127.0.0.${i + 1} ${host}\n`).join(''));
  const members: Container[] = [];
  for (const [i, [, { image, environment }]] of services.entries()) {
    assert.equal(image, `\${QUOIN_IMAGE:-${name}}`);
    const env = Object.entries(environment).map((pair) =>
      pair.join('=').replace(/0\.0\.0\.0|192\.0\.2\.\d/, `127.0.0.${i + 1}`),
    );
    const shared = i > 0 && { network: { ofProcess: await eventually(() => members[0].pid()) } };
    members.push(
      start(t, { ...base, ...shared, env, mounts: { '/var/lib/quoin': newVolume(), '/etc/hosts': hosts } }),
    );
  }
  await Promise.all(members.map(serves));
  await eventually(() => members[0].exec(...services[0][1].healthcheck.test.slice(1)));
  const listed = await eventually(() => members[0].exec('quoinctl', '--user=root:secret', 'member', 'list'));
  assert.equal(listed.match(/, started, /g)?.length, 3);

  // Like the host, this container reaches the ports, but does not know the members' names.
  const network = { ofProcess: await members[0].pid() };
  for (const endpoints of ['127.0.0.1:2379', '127.0.0.1:2379,127.0.0.2:2379,127.0.0.3:2379']) {
    const args = ['quoinctl', '--user=root:secret', `--endpoints=${endpoints}`, 'doctor'];
    const doctor = start(t, { ...base, args, network });
    await doctor.ended;
    assert.match(doctor.log, /resolve only within/);
    assert.doesNotMatch(doctor.log, /does not respond|is not running/);
  }
}

async function takesFlagsOrProgram(t: TestContext, base: Base): Promise<void> {
  const cases: [args: string[], code: number, output: RegExp, env?: string[]][] = [
    [['--version'], 0, /^etcd Version: 3/],
    [['etcdctl', 'version'], 0, /^etcdctl version: 3/],
    [[NODE, '-p', 'process.pid + process.argv[1]', 'a b'], 0, /^1a b\n$/],
    [['sh'], 127, /has no program "sh"/],
    [[], 1, /ETCD_ROOT_PASSWORD is set but empty/, ['ETCD_ROOT_PASSWORD=']],
  ];
  for (const [args, code, output, env = []] of cases) {
    const container = start(t, { ...base, args, env });
    assert.equal(await container.ended, code, container.log);
    assert.match(container.log, output);
  }
}

async function standsInForEtcd(t: TestContext, root: string): Promise<void> {
  const { name, config } = readImage(`etcd-${API_VERSION}-quoin.${QUOIN_VERSION}.oci.tar`, 'amd64');
  assert.match(name, /^localhost\/etcd:3\.\d+\.\d+-/);
  const folder = tempDir('etcd');
  const args = [...config.Cmd, '--data-dir=/var/lib/quoin'];
  const container = start(t, { root, config, args, mounts: { '/var/lib/quoin': folder } });
  await serves(container);
  assert.equal(statSync(join(folder, 'member')).uid, 0);
  assert.match(
    await container.exec('etcd', '--version'),
    /^etcd Version: 3.*Node.js Version: v(2[4-9]|[3-9]\d)/s,
  );
}

test('the image', { skip: skipWithoutRelease('runc') }, async (t) => {
  const { name, config, compressedBytes, unpack } = readImage(`quoin-${QUOIN_VERSION}.oci.tar`, 'amd64');
  const root = unpack();
  assert.ok(compressedBytes < 60e6, `the image has ${compressedBytes} bytes`);
  assert.equal(config.User, '1001:1001');
  assert.deepEqual(
    ['bin', 'sbin', 'usr/bin'].filter((folder) => existsSync(join(root, folder))),
    [],
  );
  assert.ok(readdirSync(join(root, 'usr/lib')).includes('ld-linux-x86-64.so.2'));
  const options = { skip: (await containerProblem(root)) ?? false };
  const base = { root, config };
  await t.test('serves read-only as a random user, stops on SIGTERM and survives a fault', options, (t) =>
    servesAndRepairs(t, base),
  );
  await t.test('takes flags for the server, or a program', options, (t) => takesFlagsOrProgram(t, base));
  await t.test('stores more data than its 256 MiB of memory', options, (t) => staysWithinLimit(t, base));
  await t.test('forms the cluster of the compose file', options, (t) => runsComposeFile(t, base, name));
  await t.test("has a variant that replaces etcd's image", options, (t) => standsInForEtcd(t, root));
});

test('the Containerfile has the settings of the images', () => {
  const stages = readFileSync(join(REPOSITORY_ROOT, 'deploy/image/Containerfile'), 'utf8').split(/^FROM /m);
  for (const { repository, config } of VARIANTS) {
    const lines = stages
      .filter((stage) => new RegExp(`^\\w+ AS (base|${repository})\n`).test(stage))
      .join('')
      .split('\n');
    const expected = [
      `ENV ${config.Env.join(' ')}`,
      `ENTRYPOINT ${JSON.stringify(config.Entrypoint)}`,
      `USER ${config.User}`,
      `WORKDIR ${config.WorkingDir}`,
      ...Object.keys(config.Volumes ?? {}).map((path) => `VOLUME ${path}`),
      `CMD ${JSON.stringify(config.Cmd)}`,
    ];
    assert.deepEqual(
      lines.filter((line) => /^(ENV|ENTRYPOINT|USER|WORKDIR|VOLUME|CMD) /.test(line)),
      expected,
    );
  }
});
