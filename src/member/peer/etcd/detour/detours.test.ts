import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LinkedMembers, urlOf } from '../../../../../tests/support/fixtures/peer/linked-members.ts';
import { ChunkReader, snapshotOf } from '../../../../../tests/support/fixtures/peer/recorders.ts';
import { EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import { isFailure, Requests } from '../requests.ts';
import { RELAYED_REQUESTS_MAX } from './limits.ts';
import { KEY_HEADER } from './relayed-requests.ts';

const DIRECT = [undefined, undefined];
const VIA_3 = [3n, 3n];

async function started(knowsDetours?: readonly boolean[]): Promise<LinkedMembers> {
  const cluster = new LinkedMembers(knowsDetours);
  await cluster.run(2000);
  return cluster;
}

async function onDetour(): Promise<LinkedMembers> {
  const cluster = await started();
  cluster.breakLink();
  await cluster.run(700);
  assert.deepEqual(cluster.relays, VIA_3);
  return cluster;
}

/** Returns how many heartbeats member 2 gets in the next second. */
async function heartbeatsIn(cluster: LinkedMembers): Promise<number> {
  const { received } = cluster.members[1]!;
  received.length = 0;
  await cluster.run(1000);
  return received.length;
}

async function msUntilDirect(cluster: LinkedMembers): Promise<number> {
  cluster.fault = undefined;
  let ms = 0;
  for (; cluster.relays.some((relay) => relay !== undefined) && ms < 200_000; ms += 1000)
    await cluster.run(1000);
  return ms;
}

test('messages, queries and snapshots go through a third member while a link is broken', async () => {
  const cluster = await onDetour();
  const [a] = cluster.members;
  assert.equal(await heartbeatsIn(cluster), 10);
  const results: unknown[] = [];
  a!.network.queries.versions(2n, (versions) => results.push(versions?.server));
  await cluster.run(1000);
  a!.network.sendSnapshot(snapshotOf(1n, 2n), new ChunkReader([Uint8Array.of(1, 2)]), (ok) =>
    results.push(ok),
  );
  await cluster.run(1000);
  assert.deepEqual(results, ['3.5.30', true]);
});

test('a snapshot that hangs on the broken link is given up for the detour', async () => {
  const cluster = await started();
  cluster.breakLink();
  const results: boolean[] = [];
  cluster.members[0]!.network.sendSnapshot(snapshotOf(1n, 2n), new ChunkReader([Uint8Array.of(1)]), (ok) =>
    results.push(ok),
  );
  await cluster.run(2000);
  assert.deepEqual(results, [false]);
});

test('the failed probe of the old route ends no snapshot on the detour', async () => {
  const cluster = await onDetour();
  const { promise: lastChunk, resolve: finish } = Promise.withResolvers<undefined>();
  const results: boolean[] = [];
  const slow = { next: () => lastChunk, close() {} };
  cluster.members[0]!.network.sendSnapshot(snapshotOf(1n, 2n), slow, (ok) => results.push(ok));
  await cluster.run(2000);
  finish(undefined);
  await cluster.run(200);
  assert.deepEqual(results, [true]);
});

test('a detour ends by itself, and lasts longer each time that the link fails again soon', async () => {
  const cluster = await onDetour();
  const times: number[] = [];
  for (let round = 0; round < 5; round++) {
    times.push(Math.round((await msUntilDirect(cluster)) / 10_000) * 10);
    cluster.breakLink();
    await cluster.run(1000);
  }
  assert.deepEqual(times, [10, 20, 40, 80, 80]);
});

test('connections that hang are replaced, and only a relapse leads to a detour', async () => {
  const cluster = await started();
  for (const expected of [DIRECT, VIA_3]) {
    cluster.breakLink();
    cluster.fault = undefined;
    await cluster.run(800);
    assert.equal(await heartbeatsIn(cluster), 10);
    assert.deepEqual(cluster.relays, expected);
  }
});

test('a link that loses only large packets is found although nothing waits for it', async () => {
  const cluster = await started();
  cluster.breakLink((call) => {
    call.isFrozen ||= (call.request.body?.length ?? 0) > 1400;
  });
  await cluster.run(10_000);
  assert.deepEqual(cluster.relays, VIA_3);
});

test('a peer that does not respond to heartbeats keeps its streams, and is probed ever less often', async () => {
  const cluster = await started();
  const streams = cluster.web.open('/raft/stream/');
  cluster.members[1]!.isMute = true;
  await cluster.run(30_000);
  assert.deepEqual(cluster.web.open('/raft/stream/'), streams);
  const searches = cluster.web.calls.filter(({ path }) => path.startsWith('/quoin/via/')).length;
  assert.ok(searches > 5 && searches < 20, `${searches} searches`);
});

test('a member whose ticks are late suspects nobody', async () => {
  const cluster = await started();
  cluster.breakLink();
  await cluster.run(1500, 100);
  assert.deepEqual(cluster.relays, DIRECT);
});

test('no detour involves a member that has not announced the feature', async () => {
  for (const knowsDetours of [
    [true, false, true],
    [true, true, false],
  ]) {
    const cluster = await started(knowsDetours);
    cluster.breakLink();
    await cluster.run(12_000);
    assert.deepEqual(cluster.relays, DIRECT);
    assert.ok(!cluster.web.calls.some(({ path }) => path.startsWith('/quoin/via/')));
  }
});

test('no detour gets around a refused certificate, even if only one end refuses', async () => {
  const cluster = await started();
  cluster.breakLink((call) =>
    call.break(call.request.server === urlOf(1n) ? { kind: 'untrusted', text: 'revoked' } : undefined),
  );
  await cluster.run(3000);
  assert.equal(await heartbeatsIn(cluster), 0);
  assert.deepEqual(cluster.relays, DIRECT);
});

test('a relay that refuses connections is no evidence that the peer has crashed', async () => {
  const cluster = await onDetour();
  cluster.web.drop(urlOf(3n));
  await cluster.run(5000);
  assert.ok(!cluster.members[1]!.refusedBy.includes(1n));
  assert.deepEqual(cluster.relays, DIRECT, 'a detour that has failed ends');
});

test('a link that has healed replaces a relay that stops, at the next tick', async () => {
  const cluster = await onDetour();
  cluster.fault = undefined;
  await cluster.run(3000);
  cluster.web.drop(urlOf(3n));
  await cluster.run(200);
  assert.equal(await heartbeatsIn(cluster), 10);
});

/** Asks member 3 to pass a request on, with the key that it has given to member 1. Yields the status, or undefined. */
function askRelay(
  cluster: LinkedMembers,
  path: string,
  others: Record<string, string> = {},
): () => number | undefined {
  const stream = cluster.web
    .open('/raft/stream/message/3')
    .find(({ request }) => request.server === urlOf(1n));
  const headers = { [KEY_HEADER]: stream!.header(KEY_HEADER)!, ...others };
  let status: number | undefined;
  new Requests({ http: cluster.web, clock: cluster.web.clock }).send(
    {
      method: 'GET',
      server: urlOf(3n),
      path: `/quoin/via/${path}`,
      headers,
      body: EMPTY_BYTES,
      sharesConnection: false,
    },
    60_000,
    (response) => void (status = isFailure(response) ? undefined : response.status),
  );
  return () => status;
}

test('a relay passes on only listed requests, between members of its own incarnation', async () => {
  const cluster = await started();
  const asked = [
    askRelay(cluster, '2/version'),
    askRelay(cluster, '2/quoin/repair'),
    askRelay(cluster, '2/quoin/via/1/version'),
    askRelay(cluster, '9/version'),
    askRelay(cluster, '2/version', { [KEY_HEADER]: '00' }),
    askRelay(cluster, '2/members', { 'x-quoin-history': 'bb' }),
  ];
  await cluster.run(100);
  assert.deepEqual(
    asked.map((status) => status()),
    [200, 404, 404, 502, 401, 412],
  );
});

test('an address that somebody has only announced gets no key and no relayed request', async () => {
  const cluster = await started();
  const stranger = 'http://stranger:2380';
  const headers = {
    'x-server-from': '2',
    'x-peerurls': stranger,
    'x-etcd-cluster-id': '7',
    'x-server-version': '3.5.0',
  };
  cluster.web.drop(urlOf(2n));
  cluster.members[1]!.network.stop();
  await cluster.run(100);
  new Requests({ http: cluster.web, clock: cluster.web.clock }).send(
    { method: 'POST', server: urlOf(3n), path: '/raft', headers, body: EMPTY_BYTES, sharesConnection: false },
    1000,
    () => {},
  );
  await cluster.run(3000);
  const calls = cluster.web.calls.filter(({ request }) => request.server === stranger);
  assert.ok(calls.length > 0);
  assert.ok(
    calls.every((call) => call.header(KEY_HEADER) === undefined && call.header('x-quoin-via') === undefined),
  );
});

test('a relay limits its requests, reads only as fast as it can write, and frees those of a member that has gone', async () => {
  const cluster = await onDetour();
  const relay = cluster.members[2]!.network;
  const [outer] = cluster.web.open('/quoin/via/1/raft/stream/message');
  const inner = cluster.web.open('/raft/stream/message/2').find((call) => call.header('x-quoin-via') === '3');
  outer!.isFrozen = true;
  await cluster.run(100);
  assert.equal(inner!.isResponsePaused, true);
  outer!.isFrozen = false;
  outer!.onDrain!();
  assert.equal(inner!.isResponsePaused, false);

  cluster.web.onCall = (call) => void (call.isFrozen ||= call.path === '/leases/internal');
  const asked = Array.from({ length: RELAYED_REQUESTS_MAX + 1 }, () =>
    askRelay(cluster, '2/leases/internal'),
  );
  asked.push(askRelay(cluster, '2/version'), askRelay(cluster, '2/leases'));
  await cluster.run(100);
  assert.deepEqual(
    asked.slice(-4).map((status) => status()),
    // The last has reached member 2, which takes no renewal by GET.
    [undefined, 503, 200, 405],
  );
  assert.ok(relay.relayedBytes > 0);
  relay.setRemoved(new Set([2n]));
  await cluster.run(100);
  assert.equal(relay.relayedBytes, 0);
});
