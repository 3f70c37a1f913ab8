/**
 * Addresses as Go binds and dials them, on machines with either order in their hosts file. Run with QUOIN_TEST_PROGRAM=etcd,
 * the suite shows that etcd does the same, but for what is marked.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  freePort,
  httpGet,
  type MemberOptions,
  MemberProcess,
  programUnderTest,
  skipUnless,
  skipWithoutServer,
  TestAuthority,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);

const hasIpv6 = Object.values(networkInterfaces()).some((all) =>
  all?.some(({ address }) => address === '::1'),
);
const skipIpv6 = skip || skipUnless(hasIpv6, 'this machine has no address ::1');
const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;
const skipHosts = skipIpv6 || skipUnless(canMount, 'nobody but root can give a process another hosts file');

const HOSTS = {
  'IPv6 first': '::1 localhost\n127.0.0.1 localhost\n',
  'IPv4 first': '127.0.0.1 localhost\n::1 localhost\n',
};

/** Runs a program on a machine with this hosts file. */
function withHosts(hosts: string): string[] {
  const path = join(tempDir('hosts'), 'hosts');
  writeFileSync(path, hosts);
  return ['unshare', '--mount', 'sh', '-c', `mount --bind ${path} /etc/hosts && exec "$@"`, 'sh'];
}

async function withMembers(
  options: readonly MemberOptions[],
  use: (...members: MemberProcess[]) => Promise<void>,
): Promise<void> {
  const members = await Promise.all(options.map((each) => MemberProcess.prepare(program, each)));
  try {
    await use(...members);
  } finally {
    await Promise.all(members.filter((member) => member.isRunning).map((member) => member.kill9()));
  }
}

for (const [order, hosts] of Object.entries(HOSTS)) {
  test(`members named localhost are found at 127.0.0.1 and by one another, ${order}`, {
    skip: skipHosts,
  }, async () => {
    const ports = [await freePort(), await freePort(), await freePort(), await freePort()] as const;
    const cluster = `a=http://localhost:${ports[1]},b=http://localhost:${ports[3]}`;
    const optionsOf = (name: string, client: number, peer: number): MemberOptions => ({
      name,
      clientPort: client,
      initialCluster: cluster,
      launcher: withHosts(hosts),
      readyTimeoutMs: 60_000,
      flags: [
        `--listen-client-urls=http://localhost:${client}`,
        `--listen-peer-urls=http://localhost:${peer}`,
        `--initial-advertise-peer-urls=http://localhost:${peer}`,
      ],
    });
    await withMembers(
      [optionsOf('a', ports[0], ports[1]), optionsOf('b', ports[2], ports[3])],
      async (a, b) => {
        // A member is ready when it answers at 127.0.0.1, once there is a leader.
        await Promise.all([a!.start(), b!.start()]);
      },
    );
  });
}

test('members have names of their own network, and one certificate for all', {
  skip: skipHosts,
}, async () => {
  const authority = await TestAuthority.make('authority');
  const { cert, key } = await authority.issue({ hosts: ['*.etcd'] });
  const launcher = withHosts('127.0.0.1 localhost\n127.0.0.1 a.etcd\n127.0.0.1 b_2.etcd\n');
  const ports = [await freePort(), await freePort()] as const;
  // A dot at the end says that a name is whole; an underscore is what Docker Compose gives.
  const urls = [`https://a.etcd.:${ports[0]}`, `https://b_2.etcd:${ports[1]}`] as const;
  const options = urls.map((url, i) => ({
    name: `m${i}`,
    initialCluster: `m0=${urls[0]},m1=${urls[1]}`,
    launcher,
    readyTimeoutMs: 60_000,
    flags: [
      `--listen-peer-urls=https://127.0.0.1:${ports[i]}`,
      `--initial-advertise-peer-urls=${url}`,
      `--peer-cert-file=${cert}`,
      `--peer-key-file=${key}`,
      `--peer-trusted-ca-file=${authority.ca}`,
      '--peer-client-cert-auth',
    ],
  }));
  await withMembers(options, async (...members) => {
    await Promise.all(members.map((member) => member.start()));
  });
});

for (const any of ['0.0.0.0', '[::]']) {
  test(`http://${any} is for both families`, { skip: skipIpv6 }, async () => {
    const clientPort = await freePort();
    const flags = [`--listen-client-urls=http://${any}:${clientPort}`];
    await withMembers([{ clientPort, flags }], async (member) => {
      await member!.start();
      const response = await httpGet(`http://[::1]:${clientPort}/version`, WAIT_TIMEOUT_MS);
      assert.equal(response.status, 200);
    });
  });
}

test('http and https share a port', { skip }, async () => {
  const authority = await TestAuthority.make('authority');
  const { cert, key } = await authority.issue();
  const clientPort = await freePort();
  const urls = [`http://127.0.0.1:${clientPort}`, `https://127.0.0.1:${clientPort}`];
  const flags = [`--listen-client-urls=${urls.join(',')}`, `--cert-file=${cert}`, `--key-file=${key}`];
  await withMembers([{ clientPort, flags }], async (member) => {
    await member!.start();
    for (const url of urls) {
      const response = await httpGet(`${url}/version`, WAIT_TIMEOUT_MS, { ca: authority.ca });
      assert.equal(response.status, 200, url);
    }
  });
});

test('a stale Unix socket is replaced', { skip }, async () => {
  const clientPort = await freePort();
  const socket = join(tempDir('sockets'), 'client.sock');
  const flags = [`--listen-client-urls=http://127.0.0.1:${clientPort},unix://${socket}`];
  await withMembers(
    [{ clientPort, flags }, { flags: [`--listen-client-urls=unix://${socket}`] }],
    async (member, other) => {
      await member!.start();
      await member!.kill9();
      await member!.start();
      if (program === 'etcd') return;
      // etcd would take it from under the first one, whose clients would meet another cluster.
      other!.spawn();
      assert.notEqual((await other!.waitExit()).code, 0);
      assert.match(other!.log, /address already in use/);
      assert.ok(await member!.isHealthy());
    },
  );
});
