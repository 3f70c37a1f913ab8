/** How long a client waits while its cluster cannot be reached. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connectRpc } from '../../../src/host/node/client/rpc-client.ts';
import type { CallOptions, Client } from '../../../src/programs/exports/client.ts';
import { simulate } from '../../../src/programs/exports/testing.ts';
import { freePort } from '../../support/harness/index.ts';

const USER = { name: 'app', password: 'secret' };

const CALLS: Readonly<Record<string, (client: Client, options: CallOptions) => Promise<unknown>>> = {
  ready: (client, options) => client.ready(options),
  get: (client, options) => client.get('a', options),
  put: (client, options) => client.put('a', '1', { ...options, ttl: 100 }),
  update: (client, options) => client.update('b', () => '1', options),
  lease: (client, options) => client.lease(options),
  lock: (client, options) => client.lock('l', options),
  tryLock: (client, options) => client.tryLock('t', options),
  campaign: (client, options) => client.election('e').campaign('me', options),
  register: (client, options) => client.register('r', '1', options),
  enqueue: (client, options) => client.queue('q').enqueue('1', options),
  stream: (client, options) => client.rpc.rangeStream({ key: Uint8Array.of(1) }, options).next(),
};

for (const user of [undefined, USER]) {
  test(`a call's own timeoutMs covers the wait for a connection, ${user ? 'with' : 'without'} a user`, async () => {
    await using cluster = await simulate(1, { seed: 1 });
    const client = cluster.client({ user });
    cluster.cutOff(client);
    const start = (timeoutMs: number) =>
      Promise.allSettled(Object.values(CALLS).map((call) => call(client, { timeoutMs })));
    const [patient, hasty] = [start(90_000), start(25_000)];
    const startedAt = cluster.now;
    for (const result of await cluster.until(hasty)) {
      assert.match(result.status === 'rejected' ? result.reason.message : '', /\(timeoutMs/);
    }
    assert.ok(cluster.now - startedAt >= 25_000);
    await cluster.advance(20_000);
    cluster.reconnect(client);
    assert.deepEqual(
      (await cluster.until(patient)).filter(({ status }) => status === 'rejected'),
      [],
    );
  });
}

test('offlineMs wins over a longer timeoutMs, and a call without a limit waits as long as the client', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const rows = [
    [{ offlineMs: 2000 }, 90_000, 'offlineMs', 2000],
    [{ offlineMs: 2000, user: USER }, 90_000, 'offlineMs', 2000],
    [{ offlineMs: 25_000, user: USER }, 90_000, 'offlineMs', 25_000],
    [{ offlineMs: 20_000 }, 500, 'timeoutMs', 500],
    [{}, undefined, "the client's timeoutMs", 10_000],
    [{}, 0, "the client's timeoutMs", 10_000],
    [{ timeoutMs: 3000 }, Number.POSITIVE_INFINITY, "the client's timeoutMs", 3000],
  ] as const;
  for (const [options, timeoutMs, name, ms] of rows) {
    const client = cluster.client(options);
    cluster.cutOff(client);
    for (const call of [CALLS['ready']!, CALLS['get']!, ...(timeoutMs === 90_000 ? [CALLS['lock']!] : [])]) {
      const startedAt = cluster.now;
      const message = new RegExp(`\\(${name} ended the wait after ${ms} ms\\)$`);
      await assert.rejects(call(client, { timeoutMs }), { reason: 'UNREACHABLE', message });
      assert.ok(Math.abs(cluster.now - startedAt - ms) < 100);
    }
  }
});

test("a tool's long call waits for a connection only for --command-timeout", {
  timeout: 10_000,
}, async (t) => {
  const client = connectRpc({ endpoints: `127.0.0.1:${await freePort()}`, timeoutMs: 200 });
  t.after(() => client.close());
  await assert.rejects(
    client.rpc.maintenance.defragment({}, { timeoutMs: 60_000 }),
    /--command-timeout ended/,
  );
});

for (const downMs of [0, 30_000]) {
  test(`disposing of everything takes under 5 seconds, ${downMs} ms into an outage`, async () => {
    await using cluster = await simulate(1, { seed: 1 });
    const client = cluster.client();
    const lease = await client.lease();
    const held: AsyncDisposable[] = [
      lease,
      await client.register('me', '1'),
      await client.election('e').campaign('me'),
    ];
    for (let i = 0; i < 8; i++) held.push(await client.lock(`l${i}`, i % 2 ? { lease } : {}));
    cluster.cutOff(client, { silently: true });
    await cluster.advance(downMs);
    const startedAt = cluster.now;
    for (const each of [...held.reverse(), client]) await each[Symbol.asyncDispose]();
    assert.ok(cluster.now - startedAt < 4500, `${cluster.now - startedAt} ms`);
  });
}

test('a disposal waits for its release again once the cluster is back', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const [client, other] = [cluster.client(), cluster.client()];
  const [first, second] = [await client.lock('a', { ttl: 100 }), await client.lock('b', { ttl: 100 })];
  cluster.cutOff(client);
  await first[Symbol.asyncDispose]();
  cluster.reconnect(client);
  await cluster.advance(10_000);
  await second[Symbol.asyncDispose]();
  assert.equal(await other.count(), 0);
});

test('a call with a time limit outlasts an outage that begins during the authentication', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client({ user: USER });
  await client.ready();
  const work = Promise.all([client.lock('l', { timeoutMs: 90_000 }), client.get('a', { timeoutMs: 90_000 })]);
  cluster.cutOff(client);
  await cluster.advance(40_000);
  cluster.reconnect(client);
  assert.ok((await cluster.until(work))[0].isHeld);
});
