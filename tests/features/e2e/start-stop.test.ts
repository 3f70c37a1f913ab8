/** A member as a process: it starts, stops by signal, keeps its data, and guards its data directory and ports. */
import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  call,
  decode,
  encode,
  eventually,
  freePort,
  get,
  httpGet,
  MemberProcess,
  type Message,
  programUnderTest,
  put,
  RawClient,
  remove,
  revisionNow,
  skipWithoutServer,
  tempDir,
  WAIT_TIMEOUT_MS,
} from '../../support/harness/index.ts';
import { withMember } from '../../support/harness/with-member.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);

test('the first start serves, and says so', { skip }, (t) =>
  withMember({}, async ({ member, raw: client }) => {
    t.diagnostic(`first start to ready: ${member.readyMs.toFixed(0)} ms`);
    assert.match(member.log, /ready to serve client requests/);
    assert.equal(await revisionNow(client), 1);
    assert.equal(await put(client, 'a', '1'), 2);
    assert.match((await httpGet(`${member.clientUrl}/version`)).body, /"etcdserver":/);
  }),
);

test('a client that connects during the start gets its response when the member is ready', {
  skip,
}, async () => {
  const member = await MemberProcess.prepare(program);
  const client = new RawClient(member.endpoint);
  try {
    member.spawn();
    const early: Promise<number>[] = [];
    // A refused connection came before the port was open. Each accepted one must get a response.
    await eventually(() => {
      early.push(
        httpGet(`${member.clientUrl}/health`, WAIT_TIMEOUT_MS).then(({ status }) => status, refusedOrThrow),
      );
      return member.log.includes('ready to serve client requests');
    });
    const statuses = await Promise.all(early);
    assert.deepEqual(
      [...new Set(statuses)].filter((status) => ![REFUSED, 200, 503].includes(status)),
      [],
    );
    await eventually(() => member.log.includes('ready to serve'), { details: () => member.log });
    assert.equal(await put(client, 'a', '1'), 2);
  } finally {
    client.close();
    await member.stop('SIGKILL');
  }
});

const REFUSED = -1;

function refusedOrThrow(error: NodeJS.ErrnoException): number {
  if (error.code === 'ECONNREFUSED') return REFUSED;
  throw error;
}

for (const signal of ['SIGTERM', 'SIGINT', 'SIGKILL'] as const) {
  test(`a restart after ${signal} keeps everything`, { skip }, (t) =>
    withMember({}, async ({ member, raw: client }) => {
      const ids = async (): Promise<unknown[]> => {
        const { header } = (await call(client, 'Range', 'Range', { key: Buffer.from('a') })) as {
          header: Message;
        };
        return [header['cluster_id'], header['member_id']];
      };
      for (let i = 0; i < 50; i++) await put(client, `k${i % 5}`, `value ${i}`);
      const deleted = await remove(client, 'k3');
      await call(client, 'Compact', 'Compaction', { revision: 20 });
      const before = await ids();
      const exit = await member.stop(signal);
      assert.deepEqual(exit, { code: null, signal });
      await member.start();
      t.diagnostic(`restart to ready: ${member.readyMs.toFixed(0)} ms`);
      assert.deepEqual(await ids(), before, 'the ids have changed');
      assert.equal(await revisionNow(client), deleted);
      assert.equal(await get(client, 'k4'), 'value 49');
      assert.equal(await get(client, 'k3'), undefined);
      assert.equal(await get(client, 'k3', deleted - 1), 'value 48');
      await assert.rejects(
        get(client, 'k0', 19),
        /code 11 etcdserver: mvcc: required revision has been compacted/,
      );
      assert.equal(await put(client, 'k3', 'again'), deleted + 1);
      const response = await call(client, 'Range', 'Range', { key: Buffer.from('k3') });
      const [kv] = response['kvs'] as Message[];
      assert.deepEqual([kv!['create_revision'], kv!['version']], [deleted + 1, 1]);
    }),
  );
}

test('a stop by signal waits for calls in progress, and ends watches', { skip }, () =>
  withMember({}, async ({ member, raw: client }) => {
    const stream = client.stream('/etcdserverpb.Watch/Watch', () => {});
    stream.send(encode('WatchRequest', { create_request: { key: Buffer.from('a') } }));
    await put(client, 'a', '0');
    const acknowledged: number[] = [];
    const puts = Array.from({ length: 300 }, async (_, i) => {
      const body = encode('PutRequest', { key: Buffer.from(`call/${i}`), value: Buffer.from(`${i}`) });
      const response = await client.unary('/etcdserverpb.KV/Put', body);
      if (response.code === 0) acknowledged.push(i);
    });
    await Promise.race(puts);
    assert.deepEqual(await member.stop('SIGTERM'), { code: null, signal: 'SIGTERM' });
    await Promise.all(puts);
    await eventually(() => stream.ended !== undefined, { details: () => 'the watch has not ended' });
    await member.start();
    for (const i of acknowledged)
      assert.equal(await get(client, `call/${i}`), `${i}`, `put ${i} of ${acknowledged.length}`);
  }),
);

test(
  'a second process on the same data directory is refused, and does not disturb the first',
  {
    // etcd waits for the lock without end.
    skip: skip || (program === 'etcd' ? 'etcd waits instead of refusing' : false),
  },
  () =>
    withMember({}, async ({ member, raw: client }) => {
      await put(client, 'a', '1');
      const second = await MemberProcess.prepare(program, { dataDir: member.dataDir });
      second.spawn();
      const exit = await second.waitExit().finally(() => second.stop('SIGKILL'));
      assert.equal(exit.code, 1);
      assert.match(second.log, /in use by another process/);
      assert.ok(second.log.includes(member.dataDir), `the error does not name the directory:\n${second.log}`);
      assert.equal(await get(client, 'a'), '1');
      assert.equal(await put(client, 'a', '2'), 3);
      await member.kill9();
      await second.start();
      const other = new RawClient(second.endpoint);
      assert.equal(await get(other, 'a'), '2');
      other.close();
      await second.stop('SIGKILL');
    }),
);

test('a client port in use ends the start with exit code 1', { skip }, () =>
  withMember({}, async ({ member }) => {
    const second = await MemberProcess.prepare(program, {
      flags: [`--listen-client-urls=${member.clientUrl}`, `--advertise-client-urls=${member.clientUrl}`],
    });
    second.spawn();
    const exit = await second.waitExit();
    assert.equal(exit.code, 1);
    assert.match(second.log, /address already in use/);
    assert.ok(second.log.includes(String(member.clientPort)), second.log);
    assert.ok(await member.isHealthy());
  }),
);

test('several client listeners serve the same store', { skip }, async () => {
  const [first, second] = [await freePort(), await freePort()];
  const urls = `http://127.0.0.1:${first},http://127.0.0.1:${second}`;
  const member = await MemberProcess.prepare(program, {
    flags: [`--listen-client-urls=${urls}`, `--advertise-client-urls=${urls}`],
  });
  const clients = [first, second].map((port) => new RawClient(`127.0.0.1:${port}`));
  try {
    member.spawn();
    const ready = (): boolean => member.log.includes('ready to serve client requests');
    await eventually(ready, { details: () => member.log });
    await put(clients[0]!, 'a', 'through the first');
    assert.equal(await get(clients[1]!, 'a'), 'through the first');
    const response = await clients[1]!.unary('/etcdserverpb.Cluster/MemberList', new Uint8Array(0));
    const [self] = decode('MemberListResponse', response.body!)['members'] as Message[];
    assert.deepEqual(self!['clientURLs'], urls.split(',').sort());
  } finally {
    for (const client of clients) client.close();
    await member.stop('SIGKILL');
  }
});

test('a log folder of its own', { skip }, async () => {
  const walDir = join(tempDir('wal'), 'log');
  const member = await MemberProcess.launch(program, { flags: [`--wal-dir=${walDir}`] });
  const client = new RawClient(member.endpoint);
  try {
    await put(client, 'a', '1');
    await member.kill9();
    assert.ok(
      readdirSync(walDir).some((name) => name.endsWith('.wal')),
      'no log in the folder given',
    );
    await member.start();
    assert.equal(await get(client, 'a'), '1');
  } finally {
    client.close();
    await member.stop('SIGKILL');
  }
});

test('the data directory is for its owner alone', { skip }, () =>
  withMember({}, async ({ member }) => {
    for (const path of [member.dataDir, join(member.dataDir, 'member')]) {
      assert.equal(statSync(path).mode & 0o777, 0o700, path);
    }
  }),
);
