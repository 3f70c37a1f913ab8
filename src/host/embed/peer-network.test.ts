import assert from 'node:assert/strict';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { after, type TestContext, test } from 'node:test';
import {
  append,
  connected,
  heartbeat,
  SocketMember,
} from '../../../tests/support/fixtures/peer/socket-member.js';
import { freePort } from '../../../tests/support/harness/index.js';
import { Prng } from '../../base/stdx/index.js';
import { EMPTY_CONF_STATE } from '../../raft/index.js';
import { encodeLeaseKeys } from '../../rpc/wire/index.js';
import { openPeerNetwork, peerPolls, peerQueries } from './peer-network.js';

const closing: (() => Promise<void>)[] = [];
after(async () => {
  for (const close of closing) await close();
});

type GrpcMember = SocketMember<ReturnType<typeof openPeerNetwork>>;

function newMember(id: bigint, port: number): GrpcMember {
  return new SocketMember(id, port, openPeerNetwork);
}

async function pair(): Promise<[GrpcMember, GrpcMember]> {
  const a = newMember(1n, await freePort());
  const b = newMember(2n, await freePort());
  await a.open([b]);
  await b.open([a]);
  closing.push(
    () => a.close(),
    () => b.close(),
  );
  await connected(a, b);
  // The first to start could not reach the other yet.
  await new Promise((resolve) => setImmediate(resolve));
  for (const member of [a, b]) member.unreachables.length = 0;
  return [a, b];
}

test('messages of all sizes arrive over sockets, in both directions', async () => {
  const [a, b] = await pair();
  const prng = new Prng(3);
  const sizes = Array.from({ length: 300 }, () => prng.pick([0, 1, 100, 5000, 70_000, 400_000]));
  const sent = sizes.map((size, i) => append(1n, 2n, i + 1, prng.bytes(size)));
  for (const message of sent) {
    a.network.send(message);
    b.network.send(heartbeat(2n, 1n, 1));
    if (prng.chance(0.2)) await new Promise((resolve) => setImmediate(resolve));
  }
  await b.until(() => b.received.length === sent.length);
  await a.until(() => a.received.length === sent.length);
  assert.deepEqual(b.received, sent);
  assert.deepEqual([a.unreachables, b.unreachables], [[], []]);
});

test('a snapshot arrives over sockets', async () => {
  const [a, b] = await pair();
  const prng = new Prng(4);
  const chunks = Array.from({ length: 40 }, () => prng.bytes(prng.pick([1, 65_536, 300_000])));
  const snapshot = { index: 9, term: 1, confState: EMPTY_CONF_STATE, data: new Uint8Array(0) };
  let next = 0;
  let closed = 0;
  const ok = await new Promise((resolve) => {
    a.network.sendSnapshot(
      { kind: 'snapshot', from: 1n, to: 2n, term: 1, snapshot },
      { next: async () => chunks[next++], close: () => closed++ },
      resolve,
    );
  });
  assert.deepEqual([ok, closed, b.finished], [true, 1, 1]);
  assert.ok(Buffer.concat(b.chunks).equals(Buffer.concat(chunks)));
});

test('lease requests reach the leader over sockets', async () => {
  const [a] = await pair();
  const ttls = new Promise((resolve) => a.network.leases.renew(2n, [5n, 6n], resolve));
  const response = new Promise((resolve) => a.network.leases.timeToLive(2n, 9n, true, resolve));
  assert.deepEqual(await ttls, [5, 6]);
  assert.deepEqual(await response, {
    ttl: 9,
    grantedTtl: 60,
    keys: [{ bytes: encodeLeaseKeys([Uint8Array.of(7)]), block: undefined }],
  });
});

test('a member that comes back on its port is heard again', async () => {
  const [a, b] = await pair();
  await b.close();
  await a.until(() => a.unreachables.includes(2n));
  assert.equal(a.network.connectedSince(2n), undefined);
  const again = await newMember(2n, b.port).open([a]);
  closing.push(() => again.close());
  await connected(a, again);
  a.network.send(append(1n, 2n, 1, Uint8Array.of(1)));
  await again.until(() => again.received.length === 1);
});

test('a peer URL to which Node.js cannot even try to connect is a peer that is not there', async () => {
  const [a, b] = await pair();
  const hosts = [
    '127.0.0.1:65536',
    `127.0.0.1:${'9'.repeat(400)}`,
    '127.0.0.1:0',
    ':1',
    'no host:1',
    '[::x]:1',
  ];
  const strange = [...hosts.map((host) => `http://${host}`), `unix://${'x'.repeat(300)}`, 'unix://', 'tcp:1'];
  const peers = strange.map((url, i) => ({ id: BigInt(100 + i), peerUrls: [url] }));
  a.network.setPeers([{ id: b.id, peerUrls: [b.url] }, ...peers]);
  for (const { id } of peers) a.network.send(heartbeat(1n, id, 1));
  await a.until(() => peers.every(({ id }) => a.unreachables.includes(id)));
  a.network.send(heartbeat(1n, 2n, 9));
  await b.until(() => b.received.length > 0);
  assert.deepEqual(b.received, [heartbeat(1n, 2n, 9)]);
});

test('a connection that drops everything is closed, and heartbeats resume afterwards', async () => {
  const b = newMember(2n, await freePort());
  const sockets = new Set<Socket>();
  let isOpen = true;
  // Between the two: bytes go through, or they vanish silently.
  const middle: Server = createServer((near) => {
    const far = connect(b.port, '127.0.0.1');
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on('error', () => {});
      from.on('data', (bytes) => isOpen && to.write(bytes));
      from.on('close', () => isOpen && to.destroy());
    }
  });
  await new Promise<void>((resolve) => middle.listen(0, '127.0.0.1', resolve));
  const address = middle.address();
  assert.ok(typeof address === 'object' && address !== null);
  const a = newMember(1n, await freePort());
  await b.open([a]);
  await a.open([]);
  a.network.setPeers([{ id: 2n, peerUrls: [`http://127.0.0.1:${address.port}`] }]);
  closing.push(
    () => a.close(),
    () => b.close(),
    async () => {
      for (const socket of sockets) socket.destroy();
      middle.close();
    },
  );
  await connected(a, b);
  isOpen = false;
  await a.until(() => a.unreachables.includes(2n));
  isOpen = true;
  await connected(a, b);
  a.network.send(heartbeat(1n, 2n, 8));
  await b.until(() => b.received.length > 0);
  assert.deepEqual(b.received, [heartbeat(1n, 2n, 8)]);
});

test("the peer port serves etcd's requests about the cluster", async () => {
  const [a] = await pair();
  const get = async (path: string, method = 'GET'): Promise<Response> => fetch(`${a.url}${path}`, { method });
  const members = await get('/members');
  assert.equal(members.headers.get('x-etcd-cluster-id'), 'abcdef0123456789');
  assert.equal(members.headers.get('content-type'), 'application/json');
  const [one, two] = (await members.text()).trim().split('},');
  assert.equal(one, `[{"id":1,"peerURLs":["${a.url}"],"name":"m1","clientURLs":["http://client:1"]`);
  assert.match(two!, /^\{"id":2,"peerURLs":\["http:\/\/127\.0\.0\.1:\d+"\],"name":"m2"\}\]$/);
  const version = await get('/version');
  assert.deepEqual(await version.json(), {
    etcdserver: '3.6.0',
    etcdcluster: '3.5.0',
    storage: '3.5.0',
  });
  const post = await get('/members', 'POST');
  assert.deepEqual(
    [post.status, post.headers.get('allow'), await post.text()],
    [405, 'GET', 'Method Not Allowed\n'],
  );
  const none = await get('/health');
  assert.deepEqual([none.status, await none.text()], [404, '404 page not found\n']);
});

async function serve(t: TestContext, listener: RequestListener): Promise<string> {
  const server = createHttpServer(listener);
  t.after(() => server.close().closeAllConnections());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a query returns the response, unless that is too large', async (t) => {
  const url = await serve(t, ({ url }, response) =>
    response.end(url === '/quoin/format' ? '2\n' : Buffer.alloc(5_000_000)),
  );
  const client = peerQueries(undefined);
  assert.equal((await client.get(`${url}/quoin/format`, 60_000)).body, '2\n');
  await assert.rejects(client.get(`${url}/members`, 60_000), /the response is too large/);
});

test('a peer that accepts the connection gets no more time than the timeout', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const url = await serve(t, (_, response) => {
    t.mock.timers.tick(1000);
    response.end('[]');
  });
  await assert.rejects(peerQueries(undefined).get(`${url}/members`, 1000), /no response in time/);
});

test('a poll reuses its connection, and discards it after a timeout', async (t) => {
  const sockets = new Set<{ readonly destroyed: boolean }>();
  const url = await serve(t, ({ url, socket }, response) => {
    sockets.add(socket);
    if (url === '/members') response.end('[]');
  });
  const client = peerPolls(undefined);
  t.after(() => client.close());
  for (let i = 0; i < 3; i++) await client.get(`${url}/members`, 60_000);
  assert.equal(sockets.size, 1);
  await assert.rejects(client.get(`${url}/version`, 50), /no response in time/);
  await client.get(`${url}/members`, 60_000);
  assert.equal(sockets.size, 2);
});
