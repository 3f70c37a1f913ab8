/** What a client says about its connections. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import * as grpc from '@grpc/grpc-js';
import { type ClientOptions, connect, registerGrpcResolver } from '../../../src/programs/exports/client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import { simulate } from '../../../src/programs/exports/testing.ts';
import { eventually, removeDir, TestAuthority } from '../../support/harness/index.ts';

test('status, a followed map and a registration report an outage and its end', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const [client, other] = [cluster.client(), cluster.client()];
  const heard: string[] = [client.status];
  client.on('status', (status) => heard.push(status));
  await client.ready();
  const map = await client.follow();
  let whenFresh: string | undefined;
  map.once('fresh', () => (whenFresh = map.get('missed')));
  const registration = await client.register('me', 'here');
  registration.on('lost', () => heard.push('lost')).on('restored', () => heard.push('restored'));
  cluster.cutOff(client, { silently: true });
  await other.put('missed', 'yes');
  await cluster.advance(30_000);
  assert.deepEqual([client.status, map.isStale, registration.isRegistered], ['reconnecting', true, false]);
  assert.equal(await other.get('me'), undefined);
  await assert.rejects(client.ready({ timeoutMs: 100 }), { reason: 'UNREACHABLE' });
  cluster.reconnect(client);
  await cluster.until(() => !map.isStale && map.has('me'));
  await client.shutdown();
  await cluster.advance(1);
  assert.equal(whenFresh, 'yes');
  assert.deepEqual(
    heard.filter((event) => event !== 'lost'),
    ['idle', 'connecting', 'ready', 'reconnecting', 'ready', 'restored', 'closed'],
  );
  assert.ok(heard.includes('lost') && map.isStale);
});

test('a client that follows the member list outlives the member it was given', async () => {
  await using cluster = await simulate(3, { seed: 1 });
  const [first] = cluster.followers;
  const client = cluster.client({ members: [first!], autoSyncMs: 5000 });
  await client.put('a', '1');
  await cluster.advance(100);
  assert.equal(client.endpoints.length, 3);
  first!.crash();
  assert.equal((await client.get('a'))?.value, '1');
});

test('TLS takes PEM from memory, and wrong settings fail without a deadline', {
  timeout: 60_000,
}, async (t) => {
  const authority = await TestAuthority.make('one');
  t.after(() => removeDir(authority.folder));
  const { cert, key } = await authority.issue();
  const own = await authority.issue({ commonName: 'ada' });
  await using server = await startServer({
    memory: true,
    listen: ['https://127.0.0.1:0', 'http://localhost:0'],
    flags: {
      'cert-file': cert,
      'key-file': key,
      'client-cert-auth': true,
      'trusted-ca-file': authority.ca,
    },
  });
  const web = createServer().listen(0, '127.0.0.1');
  t.after(() => web.close());
  await once(web, 'listening');
  const [plain, secure] = server.endpoints.toSorted().map((url) => `127.0.0.1:${new URL(url).port}`);
  const put = async (endpoints: string, tls?: ClientOptions['tls']): Promise<void> => {
    await using client = connect({ endpoints, timeoutMs: 0, ...(tls && { tls }) });
    await client.put('a', '1');
  };
  const pair = { cert: readFileSync(own.cert), key: readFileSync(own.key, 'utf8') };
  await put(secure!, { ca: [readFileSync(authority.ca, 'utf8')], ...pair });
  await put(secure!, { caFile: authority.ca, ...pair });
  await assert.rejects(put(secure!), /the server uses TLS/);
  await assert.rejects(put(plain!, { caFile: authority.ca }), /the server does not use TLS/);
  await assert.rejects(put(`127.0.0.1:${(web.address() as AddressInfo).port}`), /only HTTP\/1.1/);
  await assert.rejects(put(secure!, { caFile: `${authority.ca}.missing` }), /missing: no such file/);
  await assert.rejects(put(secure!, pair), /x509: certificate signed by unknown authority/);
});

test('a gRPC channel follows the instances of a service', { timeout: 60_000 }, async (t) => {
  await using server = await startServer({ memory: true });
  await using client = connect(server.endpoints);
  const same = (bytes: Buffer): Buffer => bytes;
  const startInstance = async (name: string) => {
    const instance = new grpc.Server();
    instance.register(
      '/t.T/Name',
      (_: unknown, done: grpc.sendUnaryData<Buffer>) => done(null, Buffer.from(name)),
      same,
      same,
      'unary',
    );
    const port = await new Promise((resolve) =>
      instance.bindAsync('127.0.0.1:0', grpc.ServerCredentials.createInsecure(), (_, bound) =>
        resolve(bound),
      ),
    );
    t.after(() => instance.forceShutdown());
    return client.service('apps/api').register({ address: `127.0.0.1:${port}` });
  };
  registerGrpcResolver(grpc, client);
  const channel = new grpc.Client('etcd:///apps/api', grpc.credentials.createInsecure(), {
    'grpc.service_config': '{"loadBalancingConfig":[{"round_robin":{}}]}',
  });
  t.after(() => channel.close());
  const ask = () =>
    new Promise((resolve) =>
      channel.makeUnaryRequest('/t.T/Name', same, same, Buffer.alloc(0), (error, name) =>
        resolve(String(error?.code ?? name)),
      ),
    );
  const responds = (name: string) => eventually(async () => assert.equal(await ask(), name));
  await client.put('apps/api/garbage', 'not an instance');
  assert.equal(await ask(), String(grpc.status.UNAVAILABLE));
  const first = await startInstance('first');
  await responds('first');
  const second = await startInstance('second');
  await first.close();
  await responds('second');
  await second.close();
  await responds(String(grpc.status.UNAVAILABLE));
});
