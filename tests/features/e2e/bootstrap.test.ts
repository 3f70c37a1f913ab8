/**
 * First starts, joins and restarts of cluster members: what is refused, and in which words. Run with
 * QUOIN_TEST_PROGRAM=etcd, the suite shows that etcd does the same.
 */
import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { after, before, describe, test } from 'node:test';
import {
  ClusterProcess,
  describeExit,
  eventually,
  freePort,
  get,
  httpGet,
  MemberProcess,
  programUnderTest,
  put,
  RawClient,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);

/** Starts what must end by itself with exit code 1, and gives what it said. */
async function refused(member: MemberProcess): Promise<string> {
  member.spawn();
  const exit = await member.waitExit();
  assert.equal(describeExit(exit), 'exit code 1', member.log);
  return member.log.replaceAll('\\"', '"');
}

describe('settings of a first start', { skip }, () => {
  const urls = ['http://127.0.0.1:34002', 'http://127.0.0.1:34003'] as const;
  const cases: [name: string, cluster: string, flags: string[], message: RegExp][] = [
    [
      'a cluster without the member',
      `b=${urls[0]}`,
      [],
      /couldn't find local name "a" in the initial cluster/,
    ],
    [
      'another URL than advertised',
      `a=${urls[1]},b=${urls[0]}`,
      [`--initial-advertise-peer-urls=${urls[0]}`],
      /--initial-cluster has a=http:\/\/127.0.0.1:34003 but missing from --initial-advertise-peer-urls=http:\/\/127.0.0.1:34002 \(resolved urls: "http:\/\/127.0.0.1:34002" != "http:\/\/127.0.0.1:34003"\)/,
    ],
    [
      'fewer URLs than advertised',
      `a=${urls[0]}`,
      [`--initial-advertise-peer-urls=${urls.join(',')}`],
      /--initial-advertise-peer-urls has http:\/\/127.0.0.1:34003 but missing from --initial-cluster=a=http:\/\/127.0.0.1:34002,a=http:\/\/127.0.0.1:34003/,
    ],
    [
      'a URL of two members',
      `a=${urls[0]},b=${urls[0]}`,
      [`--initial-advertise-peer-urls=${urls[0]}`],
      /initial cluster a=http:\/\/127.0.0.1:34002,b=http:\/\/127.0.0.1:34002 has duplicate url/,
    ],
    [
      'joining a cluster that is not there',
      `a=${urls[0]},b=http://127.0.0.1:1`,
      ['--initial-cluster-state=existing'],
      /cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs/,
    ],
  ];
  for (const [name, initialCluster, flags, message] of cases) {
    test(name, async () => {
      const member = await MemberProcess.prepare(program, { name: 'a', initialCluster, flags });
      assert.match(await refused(member), message);
    });
  }

  test('a peer port in use', async () => {
    const server = createServer();
    const peerPort = await freePort();
    await new Promise<void>((resolve) => server.listen(peerPort, '127.0.0.1', resolve));
    try {
      const log = await refused(await MemberProcess.prepare(program, { peerPort }));
      assert.match(log, /address already in use/);
      assert.ok(log.includes(String(peerPort)), log);
    } finally {
      server.close();
    }
  });
});

test('a member that waits for the others stops on a signal, and starts with them later', {
  skip,
}, async () => {
  const cluster = await ClusterProcess.prepare(program);
  const [alone] = cluster.members;
  try {
    alone!.spawn();
    const isUp = (): boolean =>
      /"(starting local member|raft\.node: .*)"|became follower|waiting for its peers/.test(alone!.log);
    await eventually(isUp, { details: () => alone!.log });
    assert.equal(await alone!.isHealthy(), false);
    const exit = await alone!.stop('SIGTERM');
    assert.equal(describeExit(exit), 'signal SIGTERM');
    await cluster.start();
    await cluster.agree();
  } finally {
    await cluster.stop();
  }
});

test('a member that waits for a silent peer stops on a signal', { skip }, async () => {
  let asked = 0;
  const silent = createServer((socket) => {
    asked++;
    socket.on('error', () => {});
  });
  const port = await freePort();
  await new Promise<void>((resolve) => silent.listen(port, '127.0.0.1', resolve));
  const peerPort = await freePort();
  const member = await MemberProcess.prepare(program, {
    name: 'a',
    peerPort,
    initialCluster: `a=http://127.0.0.1:${peerPort},b=http://127.0.0.1:${port}`,
    flags: ['--initial-cluster-state=existing'],
  });
  try {
    member.spawn();
    await eventually(() => asked > 0, { details: () => member.log });
    assert.equal(describeExit(await member.stop('SIGTERM')), 'signal SIGTERM');
  } finally {
    await member.stop('SIGKILL');
    silent.close();
  }
});

describe('a running cluster', { skip }, () => {
  let cluster: ClusterProcess;
  before(async () => {
    cluster = await ClusterProcess.launch(program);
  });
  after(async () => {
    await cluster.stop();
  });

  /** Flags of a newcomer `m9`, with the cluster's members and whatever else in its initial cluster. */
  const newcomer = async (others: string[], peerPort: number): Promise<MemberProcess> =>
    MemberProcess.prepare(program, {
      name: 'm9',
      peerPort,
      initialCluster: [...others, `m9=http://127.0.0.1:${peerPort}`].join(','),
      flags: ['--initial-cluster-token=quoin-test', '--initial-cluster-state=existing'],
    });
  const known = (): string[] => cluster.members.map(({ name, peerUrl }) => `${name}=${peerUrl}`);

  test('a member that was not added cannot join', async () => {
    const log = await refused(await newcomer(known(), await freePort()));
    assert.match(log, /error validating peerURLs .*: member count is unequal/);
  });

  test('a member with a different member list cannot join', async () => {
    const log = await refused(await newcomer(known().slice(1), await freePort()));
    assert.match(
      log,
      /error validating peerURLs .*: PeerURLs: no match found for existing member \([0-9a-f]+, \[http:\/\/127.0.0.1:\d+\]\), last resolver error \(resolved urls: "http/,
    );
  });

  test('a member that lost its disk does not bootstrap again, because it could vote twice', async () => {
    const wiped = cluster.members[2]!;
    await wiped.kill9();
    const { name, peerPort, initialCluster } = wiped;
    const again = await MemberProcess.prepare(program, {
      name,
      peerPort,
      initialCluster,
      flags: ['--initial-cluster-token=quoin-test'],
    });
    assert.match(await refused(again), /member [0-9a-f]+ has already been bootstrapped/);
    await wiped.start();
    await cluster.agree();
  });

  test('nor does it join again under its old ID', { skip: program === 'etcd' }, async () => {
    const wiped = cluster.members[2]!;
    await wiped.kill9();
    const { name, peerPort } = wiped;
    const again = await MemberProcess.prepare(program, {
      name,
      peerPort,
      initialCluster: known().join(','),
      flags: ['--initial-cluster-token=quoin-test', '--initial-cluster-state=existing'],
    });
    assert.match(
      await refused(again),
      /member [0-9a-f]+ has already been bootstrapped: if its data is lost, remove it from the cluster and add it again/,
    );
    await wiped.start();
    await cluster.agree();
  });

  test('a member comes back with other settings of a first start: its data decides', async () => {
    const member = cluster.members[1]!;
    const client = new RawClient(member.endpoint);
    await put(client, 'a', '1');
    await member.stop('SIGTERM');
    const again = await MemberProcess.prepare(program, {
      name: member.name,
      dataDir: member.dataDir,
      clientPort: member.clientPort,
      peerPort: member.peerPort,
      flags: ['--initial-cluster-token=other', '--initial-cluster-state=existing'],
    });
    await again.start();
    try {
      assert.equal(await get(client, 'a'), '1');
    } finally {
      client.close();
      await again.stop('SIGTERM');
      await member.start();
    }
    await cluster.agree();
  });

  test('members report their identity on the peer port', async () => {
    const lists = new Set<string>();
    for (const { peerUrl } of cluster.members) {
      const { status, body, headers } = await httpGet(`${peerUrl}/members`);
      assert.equal(status, 200);
      lists.add(`${headers['x-etcd-cluster-id']} ${body.trim()}`);
    }
    assert.equal(lists.size, 1);
    for (const { name, peerUrl, clientUrl } of cluster.members) {
      const fields = `"peerURLs":["${peerUrl}"],"name":"${name}","clientURLs":["${clientUrl}"]`;
      assert.ok([...lists][0]!.includes(fields), `${fields} is not in ${[...lists][0]}`);
    }
    assert.equal((await httpGet(`${cluster.members[0]!.peerUrl}/health`)).status, 404);
  });
});

test('two clusters with equal URLs and other tokens do not meet', { skip }, async () => {
  const cluster = await ClusterProcess.launch(program, { token: 'one' });
  const [first, second, third] = cluster.members;
  try {
    await third!.kill9();
    // As if an old cluster had lived on the same addresses: its member's data comes back.
    const stranger = await MemberProcess.prepare(program, {
      name: third!.name,
      dataDir: tempDir('stranger'),
      clientPort: third!.clientPort,
      peerPort: third!.peerPort,
      initialCluster: third!.initialCluster,
      flags: ['--initial-cluster-token=two'],
    });
    stranger.spawn();
    const isRefused = (): boolean =>
      [first!, second!, stranger].some(({ log }) => /cluster ID mismatch/.test(log));
    await eventually(isRefused, { details: () => stranger.log });
    assert.equal(await stranger.isHealthy(), false);
    await stranger.stop('SIGKILL');
    await third!.start();
    await cluster.agree();
  } finally {
    await cluster.stop();
  }
});
