import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { HttpWeb } from '../../../../tests/support/fixtures/peer/http-web.ts';
import { RecordingLog, randomOf } from '../../../../tests/support/fixtures/peer/recorders.ts';
import type { OutgoingRequest } from '../../../base/platform/index.ts';
import { decodeLossless } from '../../../base/stdx/index.ts';
import { LeaseRenewals } from '../../../rpc/wire/index.ts';
import { NOT_RENEWED } from '../../server/index.ts';
import { RENEWALS_PER_BATCH_MAX } from '../limits.ts';
import { EtcdPeerNetwork } from './etcd-peer-network.ts';
import { RENEWALS_PATH } from './renew-batch.ts';
import { isFailure, Requests } from './requests.ts';

const [FOLLOWER, QUOIN, ETCD] = [1n, 2n, 3n];
/** The leaders cannot renew this lease. Any other has its ID as its TTL. */
const FAILING = 13n;
const VIEW = { members: () => '[]', clusterVersion: () => '', judgeAdmin: () => {} };
const urlOf = (id: bigint): string => `http://member-${id}:2380`;

async function cluster() {
  const clock = new ManualClock();
  const [web, pool] = [new HttpWeb(clock), new HttpWeb(clock)];
  const members = [FOLLOWER, QUOIN, ETCD].map((id) => ({ id, peerUrls: [urlOf(id)] }));
  const [follower] = members.map(({ id, peerUrls }) => {
    const network = new EtcdPeerNetwork({
      self: { clusterId: 7n, memberId: id, peerUrls },
      version: () => '3.5.30',
      remotes: [],
      http: web,
      forwardingPool: pool,
      clock,
      random: randomOf(Number(id)),
      log: new RecordingLog(),
      electionMs: 1000,
    });
    for (const each of [web, pool])
      each.listen(urlOf(id), (request, respond) =>
        network.serve(
          request,
          (response) =>
            respond(
              id === ETCD
                ? { ...response, headers: { ...response.headers, 'x-quoin-features': '' } }
                : response,
            ),
          VIEW,
        ),
      );
    network.start({
      receive() {},
      unreachable() {},
      removed() {},
      beginSnapshot: () => undefined,
      failover: {
        priority: 1,
        heartbeatMs: 100,
        dueFrom: () => 'nothing',
        notice() {},
        reopened() {},
        refused() {},
        rerouted() {},
      },
      leases: {
        renewForPeer: (ids, done) => done(ids.includes(FAILING) ? undefined : ids.map(Number)),
        timeToLiveForPeer() {},
      },
    });
    network.setPeers(members.filter((member) => member.id !== id));
    return network;
  });
  await web.run(1000);
  const results: unknown[] = [];
  const renew = (leader: bigint, ...ids: bigint[]): void =>
    follower!.leases.renew(leader, ids, (ttls) => results.push(ttls));
  return { pool, results, renew, paths: () => pool.calls.map(({ path }) => path) };
}

test('only a leader that has announced batches gets them, and each lease has its own result', async () => {
  for (const [leader, expected] of [
    [QUOIN, [RENEWALS_PATH]],
    [ETCD, Array(4).fill('/leases')],
  ] as const) {
    const { pool, results, renew, paths } = await cluster();
    renew(leader, 5n);
    renew(leader, FAILING, 0n, 6n);
    pool.settle();
    assert.deepEqual(results, [[5], [NOT_RENEWED, 0, 6]]);
    assert.deepEqual(paths(), expected);
  }
});

test('a full batch of the longest IDs is accepted, and the rest goes in another', async () => {
  const { pool, results, renew } = await cluster();
  for (let i = 0; i <= RENEWALS_PER_BATCH_MAX; i++) renew(QUOIN, -5n);
  pool.settle();
  assert.equal(pool.calls.length, 2);
  assert.deepEqual(results, Array(RENEWALS_PER_BATCH_MAX + 1).fill([-5]));
});

test('batches that hang stay few, do not block the next one, and end with the leadership', async () => {
  const { pool, results, renew } = await cluster();
  pool.onCall = (call) => {
    call.isFrozen = true;
  };
  for (let ms = 0; ms < 1000; ms++) {
    renew(QUOIN, 5n);
    await pool.run(1);
  }
  assert.ok(pool.calls.length <= 25, `${pool.calls.length} batches`);
  pool.onCall = undefined;
  renew(QUOIN, 6n);
  await pool.run(200);
  assert.deepEqual(results.at(-1), [6]);
  renew(ETCD, 7n);
  pool.settle();
  assert.deepEqual([pool.open('/').length, results.length, results.at(-1)], [0, 1002, [7]]);
});

test('status 404 for a batch ends no lease, and later renewals go singly', async () => {
  const { pool, results, renew, paths } = await cluster();
  pool.listen(urlOf(QUOIN), (_, respond) => respond({ status: 404, headers: {}, body: '' }));
  renew(QUOIN, 5n);
  pool.settle();
  renew(QUOIN, 5n);
  assert.deepEqual([results, paths()], [[undefined], [RENEWALS_PATH, '/leases']]);
});

test('a bad batch gets an error that says why', async () => {
  const { pool } = await cluster();
  const requests = new Requests({ http: pool, clock: pool.clock });
  const batch = (count: number) => ({ body: LeaseRenewals.toBytes({ ids: Array(count).fill(1n) }) });
  const ask = (change: Partial<OutgoingRequest>): string => {
    const request = { server: urlOf(QUOIN), path: RENEWALS_PATH, headers: { 'X-Etcd-Cluster-ID': '7' } };
    let text = '';
    requests.send(
      { method: 'POST', sharesConnection: true, ...request, ...batch(1), ...change },
      1000,
      (response) => {
        text = isFailure(response) ? response.text : `${response.status} ${decodeLossless(response.body)}`;
      },
    );
    pool.settle();
    return text.trim();
  };
  assert.equal(ask({ method: 'GET' }), '405 Method Not Allowed');
  assert.equal(ask({ headers: { 'X-Etcd-Cluster-ID': '8' } }), '412 cluster ID mismatch');
  assert.equal(ask({ body: Uint8Array.of(255) }), '400 error unmarshalling request');
  for (const count of [0, 4097]) assert.equal(ask(batch(count)), '400 a batch must have 1 to 4096 leases');
  assert.equal(ask(batch(70_000)), '413 the request is too large');
});
