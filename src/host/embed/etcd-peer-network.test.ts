import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import {
  append,
  connected,
  heartbeat,
  type MemberOptions,
  peerTls,
  SocketMember,
} from '../../../tests/support/fixtures/peer/socket-member.ts';
import { freePort } from '../../../tests/support/harness/index.ts';
import { Prng } from '../../base/stdx/index.ts';
import type { PromotionOutcome } from '../../member/server/index.ts';
import { EMPTY_CONF_STATE, type Message } from '../../raft/index.ts';
import { encodeLeaseKeys, Reason } from '../../rpc/wire/index.ts';
import { openEtcdPeerNetwork } from './peer-network.ts';

const closing: (() => Promise<void>)[] = [];
after(async () => {
  for (const close of closing) await close();
});

type EtcdMember = SocketMember<ReturnType<typeof openEtcdPeerNetwork>>;

function newMember(id: bigint, port: number, options?: MemberOptions): EtcdMember {
  const open = (parts: Parameters<ConstructorParameters<typeof SocketMember>[2]>[0]) =>
    openEtcdPeerNetwork({ ...parts, version: () => '3.5.30' });
  const member = new SocketMember(id, port, open, options);
  closing.push(() => member.close());
  return member;
}

async function pair(options?: MemberOptions): Promise<[EtcdMember, EtcdMember]> {
  const a = newMember(1n, await freePort(), options);
  const b = newMember(2n, await freePort(), options);
  await a.open([b]);
  await b.open([a]);
  await connected(a, b);
  // The first to start could not reach the other yet.
  await new Promise((resolve) => setTimeout(resolve, 50));
  for (const member of [a, b]) member.unreachables.length = 0;
  return [a, b];
}

async function exchange([a, b]: readonly [EtcdMember, EtcdMember]): Promise<void> {
  const prng = new Prng(3);
  const sizes = Array.from({ length: 300 }, () => prng.pick([0, 1, 100, 5000, 70_000, 400_000]));
  const sent: Message[] = sizes.map((size, i) => append(1n, 2n, i + 1, prng.bytes(size)));
  for (const message of sent) {
    a.network.send(message);
    b.network.send(heartbeat(2n, 1n, 1));
    if (prng.chance(0.2)) await new Promise((resolve) => setImmediate(resolve));
  }
  await b.until(() => b.received.length === sent.length);
  await a.until(() => a.received.length === sent.length);
  assert.deepEqual(b.received, sent);
  assert.deepEqual([a.unreachables, b.unreachables], [[], []]);
}

test('messages of all sizes arrive in order, in both directions', async () => {
  await exchange(await pair());
});

test('messages arrive by TLS', async () => {
  await exchange(await pair({ tls: (await peerTls()).files }));
});

test('a snapshot arrives', async () => {
  const [a, b] = await pair();
  const prng = new Prng(4);
  const chunks = Array.from({ length: 40 }, () => prng.bytes(prng.pick([1, 65_536, 300_000])));
  const snapshot = { index: 9, term: 1, confState: EMPTY_CONF_STATE, data: prng.bytes(9000) };
  const message = { kind: 'snapshot', from: 1n, to: 2n, term: 1, snapshot } as const;
  let next = 0;
  let closed = 0;
  const ok = await new Promise((resolve) => {
    const body = { next: async () => chunks[next++], close: () => closed++ };
    a.network.sendSnapshot(message, body, resolve);
  });
  assert.deepEqual([ok, closed, b.finished], [true, 1, 1]);
  assert.deepEqual(b.snapshots, [message]);
  assert.ok(Buffer.concat(b.chunks).equals(Buffer.concat(chunks)));
});

test('a member that comes back on its port is heard again', async () => {
  const [a, b] = await pair();
  await b.close();
  await a.until(() => a.unreachables.includes(2n));
  assert.equal(a.network.connectedSince(2n), undefined);
  const again = await newMember(2n, b.port).open([a]);
  await connected(a, again as EtcdMember);
  a.network.send(append(1n, 2n, 1, Uint8Array.of(1)));
  await again.until(() => again.received.length === 1);
});

test('a member without a stream gets messages by single requests, and can respond', async () => {
  const a = newMember(1n, await freePort());
  const guest = newMember(2n, await freePort());
  await guest.open([a]);
  // It does not know the guest.
  await a.open([]);
  await guest.until(() => guest.network.connectedSince(1n) === undefined);
  guest.network.send(heartbeat(2n, 1n, 5));
  await a.until(() => a.received.length === 1);
  a.network.send(heartbeat(1n, 2n, 6));
  await guest.until(() => guest.received.length === 1);
  assert.deepEqual([a.received, guest.received], [[heartbeat(2n, 1n, 5)], [heartbeat(1n, 2n, 6)]]);
});

test('a removed member learns of its removal, and one of another cluster is only rejected', async () => {
  const [a, b] = await pair();
  a.network.setPeers([]);
  a.network.setRemoved(new Set([2n]));
  await b.until(() => b.removedCount > 0);
  const stranger = newMember(3n, await freePort(), { clusterId: 5n });
  await stranger.open([a]);
  stranger.network.send(heartbeat(3n, 1n, 1));
  await stranger.until(() => stranger.unreachables.includes(1n));
  assert.deepEqual([stranger.removedCount, a.received, a.removedCount], [0, [], 0]);
});

test('peer requests about leases, learners, hashes and versions are served', async () => {
  const [{ network }, b] = await pair();
  const respond = <T>(ask: (done: (respond: T) => void) => void): Promise<T> => new Promise(ask);
  assert.deepEqual(await respond((done) => network.leases.renew(2n, [5n, 0n, 7n], done)), [5, 0, 7]);
  const lease = await respond((done) => network.leases.timeToLive(2n, 9n, true, done));
  assert.deepEqual(lease, {
    ttl: 9,
    grantedTtl: 60,
    keys: [{ bytes: encodeLeaseKeys([Uint8Array.of(7)]), block: undefined }],
  });
  const outcomes = await Promise.all(
    [0n, 1n, 2n, 3n, 4n].map((id) =>
      respond<PromotionOutcome | undefined>((done) => network.queries.promote(2n, id, 'token', done)),
    ),
  );
  assert.deepEqual(
    outcomes.map((outcome) => outcome && (outcome.refusal ?? 'promoted')),
    [undefined, 'promoted', Reason.MEMBER_NOT_FOUND, Reason.MEMBER_NOT_LEARNER, Reason.LEARNER_NOT_READY],
  );
  const hash = await respond((done) => network.queries.hashKv(2n, 50, done));
  assert.deepEqual(hash, { revision: 50, compactRevision: -1, hash: 4_000_000_000 });
  assert.equal(await respond((done) => network.queries.hashKv(2n, 101, done)), undefined);
  const versions = await respond((done) => network.queries.versions(2n, done));
  assert.deepEqual(versions, { server: '3.5.30', cluster: '3.5.0' });
  await b.close();
  assert.equal(await respond((done) => network.queries.versions(2n, done)), undefined);
});

test("HTTP requests to the peer port get etcd's responses", async () => {
  const [a] = await pair();
  const ask = async (path: string, init?: RequestInit): Promise<string> => {
    const response = await fetch(`${a.url}${path}`, init);
    return `${response.status} ${await response.text()}`.trim();
  };
  const own = {
    'X-Server-Version': '3.5.30',
    'X-Min-Cluster-Version': '3.0.0',
    'X-Etcd-Cluster-ID': 'abcdef0123456789',
  };
  const as = (headers: Record<string, string>, method = 'GET'): RequestInit => ({
    method,
    headers: { ...own, ...headers },
  });
  assert.match(await ask('/raft/probing'), /^200 \{"OK":true,"Now":"20[^"]+Z"\}$/);
  assert.equal(await ask('/raft/stream/message/2', as({}, 'POST')), '405 Method Not Allowed');
  assert.equal(await ask('/raft/stream/message/2'), '412 incompatible version');
  assert.equal(
    await ask('/raft/stream/message/2', as({ 'X-Min-Cluster-Version': '3.6.0' })),
    '412 incompatible version',
  );
  assert.equal(
    await ask('/raft/stream/message/2', as({ 'X-Etcd-Cluster-ID': '1' })),
    '412 cluster ID mismatch',
  );
  assert.equal(await ask('/raft/stream/other/2', as({})), '404 invalid path');
  assert.equal(await ask('/raft/stream/message/x', as({})), '404 invalid from');
  assert.equal(await ask('/raft/stream/message/9', as({})), '404 error sender not found');
  assert.equal(await ask('/raft/stream/message/2', as({ 'X-Raft-To': '5' })), '412 to field mismatch');
  assert.equal(await ask('/raft', as({})), '405 Method Not Allowed');
  assert.equal(
    await ask('/raft', { ...as({ 'X-Server-From': '2' }, 'POST'), body: 'noise' }),
    '400 error unmarshalling raft message',
  );
  a.network.setRemoved(new Set([2n]));
  assert.equal(await ask('/raft/stream/message/2', as({})), '410 removed member');
  assert.match(await ask('/raft', as({ 'X-Server-From': '2' }, 'POST')), /^403 /);
  assert.equal(await ask('/downgrade/enabled'), '200 false');
  assert.equal(await ask('/version'), '200 {"etcdserver":"3.5.30","etcdcluster":"3.5.0"}');
  assert.equal(
    await ask('/leases', { method: 'POST', body: Uint8Array.of(255) }),
    '400 error unmarshalling request',
  );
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

test("the peer port serves etcd's requests about the cluster", async () => {
  const [a] = await pair();
  const get = async (path: string, method = 'GET'): Promise<Response> => fetch(`${a.url}${path}`, { method });
  const members = await get('/members');
  assert.equal(members.headers.get('x-etcd-cluster-id'), 'abcdef0123456789');
  assert.equal(members.headers.get('content-type'), 'application/json');
  const [one, two] = (await members.text()).trim().split('},');
  assert.equal(one, `[{"id":1,"peerURLs":["${a.url}"],"name":"m1","clientURLs":["http://client:1"]`);
  assert.match(two!, /^\{"id":2,"peerURLs":\["http:\/\/127\.0\.0\.1:\d+"\],"name":"m2"\}\]$/);
  const post = await get('/members', 'POST');
  assert.deepEqual(
    [post.status, post.headers.get('allow'), await post.text()],
    [405, 'GET', 'Method Not Allowed\n'],
  );
  const none = await get('/health');
  assert.deepEqual([none.status, await none.text()], [404, '404 page not found\n']);
});
