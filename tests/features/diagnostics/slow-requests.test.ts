/** Real members under one cause of slowness at a time. The log must name the step, without any set-up. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { postJson } from '../../support/harness/clients/gateway.ts';
import {
  ClusterProcess,
  encode,
  eventually,
  findInPath,
  freePort,
  MemberProcess,
  RawClient,
  REPOSITORY_ROOT,
  runCommand,
  skipUnless,
  skipWithoutServer,
  sleep,
  TcpRelay,
} from '../../support/harness/index.ts';

const PUT = '/etcdserverpb.KV/Put';
const RANGE = '/etcdserverpb.KV/Range';
const A_PUT = encode('PutRequest', { key: 'k', value: 'v' });
const A_RANGE = encode('RangeRequest', { key: 'k' });
const DELAY_MS = 700;

type Line = Record<string, string | number>;

const linesOf = (log: string): Line[] =>
  log
    .split('\n')
    .slice(0, -1)
    .filter((line) => line.includes('"slowest-step"'))
    .map((line) => JSON.parse(line));

/** Returns the first line about a slow request that is logged after the action has begun. */
async function lineAfter(member: MemberProcess, action: () => Promise<unknown>): Promise<Line> {
  // This round trip lets the lines about earlier requests arrive.
  const client = new RawClient(member.endpoint);
  await client.unary('/etcdserverpb.Maintenance/Status', new Uint8Array(0));
  client.close();
  const known = member.log.length;
  await action();
  return eventually(
    () => linesOf(member.log.slice(known))[0] ?? assert.fail(member.log.slice(known)),
    10_000,
  );
}

async function assertStep(
  member: MemberProcess,
  step: RegExp,
  path: string,
  request: Uint8Array,
  timeoutMs?: number,
): Promise<void> {
  const client = new RawClient(member.endpoint);
  await client.unary('/etcdserverpb.Maintenance/Status', new Uint8Array(0));
  const line = await lineAfter(member, () => client.unary(path, request, {}, timeoutMs));
  client.close();
  assert.match(String(line['slowest-step']), step, JSON.stringify(line));
}

async function launch(t: TestContext, ...flags: string[]): Promise<MemberProcess> {
  const member = await MemberProcess.launch('quoin', { flags });
  t.after(() => member.kill9());
  return member;
}

/** Resolves once the writes to the member's log are delayed. They are synchronous, so they are its syncs. */
async function slowDisk(member: MemberProcess, delayMs: number): Promise<Disposable> {
  const calls = 'write,writev,pwrite64,pwritev,pwritev2';
  const folder = join(member.dataDir, 'member', 'wal');
  const files = readdirSync(folder).map((name) => `--trace-path=${join(folder, name)}`);
  const delay = [`--trace=${calls}`, `--inject=${calls}:delay_enter=${delayMs * 1000}`];
  const strace = spawn('strace', ['-f', `--attach=${member.pid}`, ...files, ...delay]);
  let output = '';
  strace.stderr.on('data', (text) => (output += text));
  await eventually(() => assert.match(output, /attached/));
  return { [Symbol.dispose]: () => void strace.kill('SIGKILL') };
}

/** Two members, whose connections can be made slow. */
async function launchPair(t: TestContext) {
  const link = { oneWayMs: 0 };
  const valve = (_: Buffer, arrivedAt: number) =>
    sleep(Math.max(0, arrivedAt + link.oneWayMs - performance.now()));
  const ports = [await freePort(), await freePort()];
  const relays = await Promise.all(
    ports.map((port) => TcpRelay.open(port, { valves: () => ({ toTarget: valve, toClient: valve }) })),
  );
  const urls = relays.map(({ endpoint }) => `http://${endpoint}`);
  const members = await Promise.all(
    ports.map((peerPort, at) =>
      MemberProcess.launch('quoin', {
        name: `m${at}`,
        peerPort,
        initialCluster: urls.map((url, each) => `m${each}=${url}`).join(),
        flags: [`--initial-advertise-peer-urls=${urls[at]}`, '--election-timeout=3000'],
      }),
    ),
  );
  t.after(async () => {
    await Promise.all(members.map((member) => member.kill9()));
    for (const relay of relays) relay.close();
  });
  const isLeader = ({ log }: MemberProcess): boolean => log.includes('became leader');
  return { link, leader: members.find(isLeader)!, follower: members.find((member) => !isLeader(member))! };
}

async function fill(member: MemberProcess, count: number, valueBytes: number): Promise<void> {
  await using client = connect(member.endpoint);
  for (let first = 0; first < count; first += 100) {
    const success = Array.from({ length: 100 }, (_, n) => ({
      requestPut: {
        key: encodeUtf8(`/big/${first + n}`),
        value: encodeUtf8(String(((first + n) * 7919) % count).padEnd(valueBytes)),
      },
    }));
    await client.rpc.kv.txn({ success });
  }
}

const ctl = async (member: MemberProcess, ...words: string[]) =>
  (
    await runCommand(`${REPOSITORY_ROOT}/bin/quoinctl`, [`--endpoints=${member.endpoint}`, ...words], {
      timeoutMs: 60_000,
    })
  ).stdout;

describe('a slow request names its slowest step', { skip: skipWithoutServer('quoin') }, () => {
  const skip = skipUnless(findInPath('strace') !== undefined, 'strace is not installed');

  test('with a slow disk, also if the client gives up, and through the gateway', { skip }, async (t) => {
    const member = await launch(t);
    using _ = await slowDisk(member, DELAY_MS);
    await assertStep(member, /^log-sync$/, PUT, A_PUT);
    const line = await lineAfter(member, () => postJson(member.clientUrl, '/v3/kv/put', { key: 'aw==' }));
    assert.equal(line['slowest-step'], 'log-sync');
    await assertStep(member, /^log-sync$/, PUT, A_PUT, DELAY_MS - 100);
    assert.match(
      await ctl(member, 'doctor'),
      /Recent slow requests:\n.* Put from 127.0.0.1:\d+ ended with \w+ after \d+ ms \(log-sync /s,
    );
    assert.match(
      await ctl(member, 'top', '--once', '--interval=100ms'),
      /MOSTLY.* Put +\S+ +log-sync \S+ +127.0.0.1:/s,
    );
  });

  test('with slow disks at all members, for the writes of a follower', { skip }, async (t) => {
    const cluster = await ClusterProcess.launch('quoin');
    t.after(() => cluster.stop());
    const [follower] = await cluster.followers();
    // With equal disks, it is chance whether the follower's own write ends before the quorum's.
    const delayOf = (member: MemberProcess): number => (member === follower ? 4 : 1) * DELAY_MS;
    const disks = await Promise.all(cluster.members.map((member) => slowDisk(member, delayOf(member))));
    t.after(() => disks.map((disk) => disk[Symbol.dispose]()));
    await assertStep(follower!, /^quorum$/, PUT, A_PUT);
  });

  test('with a distant peer', async (t) => {
    const { link, leader, follower } = await launchPair(t);
    link.oneWayMs = DELAY_MS / 2;
    await assertStep(leader, /^quorum$/, PUT, A_PUT);
    await assertStep(leader, /^read-index$/, RANGE, A_RANGE);
    await assertStep(follower, /^(forward|quorum)$/, PUT, A_PUT);
    assert.match(String(linesOf(follower.log).at(-1)!['steps']), /forward (\d{3}\.?\d*ms|\d\.\d+s)/);
  });

  test('without a leader', async (t) => {
    const cluster = await ClusterProcess.launch('quoin');
    t.after(() => cluster.stop());
    const [survivor] = await cluster.followers();
    for (const member of cluster.members) if (member !== survivor) await member.kill9();
    await eventually(async () => assert.equal((await cluster.status(survivor!))?.leader, 0n));
    await assertStep(survivor!, /^election$/, PUT, A_PUT, DELAY_MS);
    await assertStep(survivor!, /^election$/, RANGE, A_RANGE, DELAY_MS);
  });

  test('with a large range, and with a client that reads it slowly', async (t) => {
    const member = await launch(t, '--warning-unary-request-duration=1s');
    await fill(member, 50_000, 100);
    // Only now is the threshold lowered, because the writes would use up the log's quota of such lines.
    await member.stop();
    member.addFlags('--warning-apply-duration=10ms');
    await member.start();
    const all = { key: '/big/', range_end: '/big0' };
    const relay = await TcpRelay.open(member.clientPort, {
      valves: () => ({ toClient: (chunk) => sleep(chunk.length / 3000) }),
    });
    const client = new RawClient(relay.endpoint);
    t.after(() => [client.close(), relay.close()]);
    const sorted = encode('RangeRequest', { ...all, limit: 1, sort_order: 1, sort_target: 4 });
    const line = await lineAfter(member, () => client.unary(RANGE, sorted));
    assert.deepEqual([line['slowest-step'], line['key']], ['read', '/big/']);
    assert.equal(
      (await lineAfter(member, () => client.unary(RANGE, encode('RangeRequest', all))))['slowest-step'],
      'send',
    );
  });

  test('with a flood', async (t) => {
    const member = await launch(t, '--warning-apply-duration=1m', '--warning-unary-request-duration=200ms');
    await fill(member, 2000, 10);
    await using client = connect(member.endpoint);
    const range = () =>
      client.rpc.kv.range(
        { key: encodeUtf8('/big/'), rangeEnd: encodeUtf8('/big0'), limit: 1, sortOrder: 1, sortTarget: 4 },
        { timeoutMs: 60_000 },
      );
    const line = await lineAfter(member, () => Promise.allSettled(Array.from({ length: 1200 }, range)));
    assert.equal(line['slowest-step'], 'queue', JSON.stringify(line));
  });

  test('and is shown to root and to its own user only', async (t) => {
    const member = await launch(t, '--bcrypt-cost=4', '--warning-unary-request-duration=1us');
    for (const words of [
      'user add root:r',
      'user grant-role root root',
      'user add ann:a',
      'user add bob:b',
      'auth enable',
    ])
      await ctl(member, ...words.split(' '));
    const usersSeenBy = async (login: string): Promise<string[]> => {
      const { slowRequests } = JSON.parse(await ctl(member, `--user=${login}`, 'doctor', '--json'));
      return [...new Set<string>(slowRequests.map(({ user }: { user: string }) => user))];
    };
    await eventually(async () => {
      for (const login of ['ann:a', 'bob:b']) await ctl(member, `--user=${login}`, 'lease', 'grant', '60');
      assert.deepEqual(await usersSeenBy('ann:a'), ['ann']);
    });
    await eventually(async () => {
      await ctl(member, '--user=bob:b', 'lease', 'grant', '60');
      assert.ok((await usersSeenBy('root:r')).includes('bob'));
    });
  });
});
