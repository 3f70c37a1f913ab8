/** `lock`, `elect` and `lease keep-alive` keep their lease while the cluster allows, and fail when it is lost. */
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { type Client, connect, type Lease } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  skipWithoutServer,
  TcpRelay,
  TestAuthority,
  withLatency,
} from '../../support/harness/index.ts';
import { enableAuth, metricOf } from '../backup/support.ts';
import { runAsEtcdctl, runQuoinctl } from './runners.ts';
import { Running } from './running.ts';

const TTL = 12;

function start(t: TestContext, member: MemberProcess, ...args: string[]): Running {
  const running = new Running(member, ...args);
  t.after(() => running.stop('SIGKILL'));
  return running;
}

/** The test renews the lease until `lease keep-alive` does, which may take long to start. */
async function handOver(t: TestContext, member: MemberProcess, lease: Lease, ...flags: string[]) {
  const keeper = start(t, member, ...flags, 'lease', 'keep-alive', lease.id.toString(16));
  await eventually(() => renewalsOf(keeper) > 0, { details: () => keeper.output });
  lease.release();
  return keeper;
}

async function launch(t: TestContext) {
  const member = await MemberProcess.launch('quoin');
  t.after(() => member.kill9());
  return member;
}

const keysBelow = (client: Client, prefix: string) => client.prefix(prefix).list().toArray();
const renewalsOf = ({ output }: Running): number => output.match(/keepalived/g)?.length ?? 0;

/** Resolves when a lease that was granted just now, and that nobody renews, has expired. */
async function outliveTtl(client: Client): Promise<void> {
  const { id } = await client.rpc.lease.grant({ ttl: TTL + 1 });
  await eventually(async () => (await client.rpc.lease.timeToLive({ id })).ttl < 0);
}

describe('leases of quoinctl', { skip: skipWithoutServer('quoin') }, () => {
  for (const fault of ['kill9', 'pause'] as const) {
    test(`the other members renew and release, with TLS and a password: ${fault}`, async (t) => {
      const authority = await TestAuthority.make('authority');
      const { cert, key } = await authority.issue();
      const cluster = await ClusterProcess.launch('quoin', {
        flags: [`--cert-file=${cert}`, `--key-file=${key}`, '--bcrypt-cost=4'],
        tls: { clients: { ca: authority.ca } },
      });
      t.after(() => cluster.stop());
      const local = await cluster.leader();
      const others = cluster.members.filter((member) => member !== local);
      await using client = connect({
        endpoints: others.map(({ clientUrl }) => clientUrl),
        tls: { caFile: authority.ca },
        user: { name: 'root', password: 'pw' },
      });
      await enableAuth(client.rpc, 'pw');
      const flags = [`--cacert=${authority.ca}`, '--user=root:pw', '--command-timeout=20s'];
      const holder = start(t, local, ...flags, 'lock', 'l', `--ttl=${TTL}`);
      const leader = start(t, local, ...flags, 'elect', 'e', 'me');
      await Promise.all([holder.says('l/'), leader.says('e/')]);
      const waiter = start(t, local, ...flags, 'lock', 'l', `--ttl=${TTL}`, 'echo', 'ran');
      const lease = await client.lease(TTL);
      const { id } = lease;
      const keeper = await handOver(t, local, lease, ...flags);
      // The holders watch their keys. The waiter watches once it knows its place, and only then do other members renew for it.
      await eventually(async () => (await metricOf(local, 'etcd_debugging_mvcc_watcher_total')) === 3);

      await local[fault]();
      await eventually(() => client.put('serves', 'again', { timeoutMs: 1000 }).then(() => true));
      await outliveTtl(client);
      assert.equal((await keysBelow(client, 'l/')).length, 2, holder.output + waiter.output);
      assert.ok((await client.rpc.lease.timeToLive({ id })).ttl >= 0, keeper.output);

      assert.deepEqual(await Promise.all([holder.stop(), leader.stop()]), [0, 0]);
      assert.equal((await keysBelow(client, 'l/')).length, 1);
      assert.deepEqual(await keysBelow(client, 'e/'), []);
      await client.rpc.lease.revoke({ id });
      assert.equal(await keeper.code, 2);
      assert.match(keeper.output, /requested lease not found/);
      // The waiter cannot take its turn without its own endpoint, so it must leave the queue.
      assert.equal(await waiter.code, 1);
      assert.doesNotMatch(waiter.output, /^ran/m);
      await eventually(async () => (await keysBelow(client, 'l/')).length === 0);
    });
  }

  for (const kind of ['belongs to another cluster', 'has no TLS'] as const) {
    test(`a learned URL is not used if it ${kind}`, async (t) => {
      const stranger = await launch(t);
      const authority = await TestAuthority.make('authority');
      const { cert, key } = await authority.issue();
      const isSecure = kind === 'has no TLS';
      const cluster = await ClusterProcess.launch('quoin', {
        size: 2,
        flags: [
          `--advertise-client-urls=${stranger.clientUrl}`,
          ...(isSecure ? [`--cert-file=${cert}`, `--key-file=${key}`] : []),
        ],
        ...(isSecure && { tls: { clients: { ca: authority.ca } } }),
      });
      t.after(() => cluster.stop());
      const member = cluster.members[0]!;
      await using client = connect({
        endpoints: member.clientUrl,
        ...(isSecure && { tls: { caFile: authority.ca } }),
      });
      await using foreign = connect(stranger.endpoint);
      const lease = await client.lease(TTL);
      await foreign.rpc.lease.grant({ id: lease.id, ttl: 600 });
      const keeper = await handOver(t, member, lease, ...(isSecure ? [`--cacert=${authority.ca}`] : []));
      await member.kill9();
      await eventually(() => /TTL\(600\)|Error/.test(keeper.output));
      assert.match(keeper.output, /Error: no member has renewed the lease/);
      assert.equal(await keeper.code, 2);
      // Only the check of the cluster's ID sends a transaction.
      const metrics = await (await fetch(`${stranger.clientUrl}/metrics`)).text();
      assert.equal(/^grpc_server_started_total\{.*"Txn".* [1-9]/m.test(metrics), !isSecure);
    });
  }

  test('lease keep-alive outlasts an outage that is longer than --command-timeout', async (t) => {
    const member = await launch(t);
    await using client = connect(member.endpoint);
    const keeper = await handOver(t, member, await client.lease(30), '--command-timeout=2s');
    await member.kill9();
    await keeper.says('Trying again');
    const before = renewalsOf(keeper);
    await member.start();
    await eventually(() => renewalsOf(keeper) > before, { details: () => keeper.output });
  });

  test('lease keep-alive goes on over a link that takes more than a sixth of the TTL', async (t) => {
    const member = await launch(t);
    const relay = await TcpRelay.open(member.clientPort, withLatency(1200));
    t.after(() => relay.close());
    await using client = connect(member.endpoint);
    const far = { endpoint: relay.endpoint } as MemberProcess;
    const keeper = await handOver(
      t,
      far,
      await client.lease(6),
      '--dial-timeout=20s',
      '--command-timeout=20s',
    );
    await eventually(() => renewalsOf(keeper) > 3 || /Error/.test(keeper.output));
    assert.doesNotMatch(keeper.output, /Error/);
  });

  test('a lease that is gone fails lease keep-alive, except under the name etcdctl', async (t) => {
    const words = [`--endpoints=${(await launch(t)).endpoint}`, 'lease', 'keep-alive', '7'];
    for (const [run, expected] of [
      [runQuoinctl, 2],
      [runAsEtcdctl, 0],
    ] as const) {
      const { code, stdout } = await run(words, { input: '', env: {} });
      assert.deepEqual([code, stdout], [expected, 'lease 0000000000000007 expired or revoked.\n']);
    }
  });

  test('lock --wait gives up with 75 and leaves no key, or takes the lock in time', async (t) => {
    const member = await launch(t);
    await using client = connect(member.endpoint);
    const lock = (wait: string) =>
      start(t, member, 'lock', 'l', '--ttl=600', `--wait=${wait}`, 'echo', 'ran');
    for (const wait of ['0', '1ms']) assert.equal(await lock(wait).code, 0);
    const held = await client.lock('l');
    for (const [wait, waitMs] of [
      ['0', 0],
      ['3s', 3000],
    ] as const) {
      const startedAt = performance.now();
      const late = lock(wait);
      assert.equal(await late.code, 75, late.output);
      assert.ok(performance.now() - startedAt >= waitMs);
      assert.match(late.output, /^Error: the lock is held/);
      assert.equal((await keysBelow(client, 'l/')).length, 1);
      assert.equal((await client.rpc.lease.leases()).leases.length, 1);
    }
    const patient = lock('1000h');
    await eventually(async () => (await keysBelow(client, 'l/')).length === 2);
    await held.release();
    assert.deepEqual([await patient.code, patient.output], [0, 'ran\n']);
    assert.equal(await lock('-1s').code, 128);
  });

  test('lock --wait ends without a leader, and does not call the lock held', async (t) => {
    const cluster = await ClusterProcess.launch('quoin', { size: 2 });
    t.after(() => cluster.stop());
    await cluster.members[1]!.kill9();
    const runs = ['0', '1s'].map((wait) =>
      start(t, cluster.members[0]!, 'lock', 'l', `--wait=${wait}`, 'true'),
    );
    assert.deepEqual(await Promise.all(runs.map(({ code }) => code)), [1, 1]);
  });
});
