/** What a client holds when its cluster is restored or replaced, with and without the gRPC proxy in between. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Status } from '../../../src/base/stdx/index.ts';
import { EtcdError } from '../../../src/clients/client/index.ts';
import { errorOf } from '../../../src/clients/etcd3/errors.ts';
import { connectRpc } from '../../../src/host/node/client/rpc-client.ts';
import { WatchSession } from '../../../src/programs/ctl/watch-session.ts';
import { type Client, connect } from '../../../src/programs/exports/client.ts';
import { Etcd3 } from '../../../src/programs/exports/etcd3.ts';
import { type EmbeddedServer, startServer } from '../../../src/programs/exports/server.ts';
import { eventually, freePort } from '../../support/harness/index.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';

const LIMIT = { timeout: 60_000 };
/** So long that no renewal is due during a test. */
const ttl = 3600;

/** One member, whose data directory is swapped while clients are away. */
class Store {
  readonly url: string;
  readonly operator: Client;
  readonly #folder = mkdtempSync(join(tmpdir(), 'quoin-restore-'));
  #server: EmbeddedServer | undefined;

  private constructor(port: number) {
    this.url = `http://127.0.0.1:${port}`;
    this.operator = connect(this.url);
  }

  static async start(t: TestContext): Promise<Store> {
    const store = new Store(await freePort());
    t.after(async () => {
      await store.operator.shutdown();
      await store.#server?.close();
      rmSync(store.#folder, { recursive: true });
    });
    await store.use('live');
    return store;
  }

  async save(): Promise<void> {
    await this.#server?.close();
    cpSync(join(this.#folder, 'live'), join(this.#folder, 'saved'), { recursive: true });
    await this.use('live');
  }

  /** Serves a directory, after `prepare` has changed it unseen. A new directory makes a cluster with another ID. */
  async use(name: string, prepare?: (client: Client) => Promise<unknown>): Promise<void> {
    await this.#server?.close();
    const options = { dataDir: join(this.#folder, name), flags: { 'initial-cluster-token': name } };
    if (prepare !== undefined) {
      await using hidden = await startServer({ ...options, listen: 'http://127.0.0.1:0' });
      await using client = connect(hidden.endpoints);
      await prepare(client);
    }
    this.#server = await startServer({ ...options, listen: this.url });
    await this.operator.count();
  }
}

async function advance(client: Client, revisions: number): Promise<number> {
  for (let i = 1; i < revisions; i++) await client.put('other', 'x');
  return (await client.put('other', 'x')).revision;
}

async function nextValueOf(answers: ReturnType<WatchSession['answers']>): Promise<string> {
  for (;;) {
    const kv = (await answers.next()).value?.events[0]?.kv;
    if (kv !== undefined) return Buffer.from(kv.value).toString();
  }
}

async function endpointOf(t: TestContext, store: Store, way: string): Promise<string> {
  if (way === 'directly') return store.url;
  const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${store.url}`]);
  t.after(() => proxy.stop('SIGKILL'));
  return proxy.endpoint;
}

for (const way of ['directly', 'through the proxy']) {
  test(`every watch ends and every map reloads after a restore, ${way}`, LIMIT, async (t) => {
    const store = await Store.start(t);
    const { operator } = store;
    await operator.put('quiet/a', 'saved');
    await store.save();
    await operator.put('quiet/a', 'lost');
    const endpoint = await endpointOf(t, store, way);
    await using one = connect(endpoint);
    await using two = connect(endpoint);
    const maps = await Promise.all([one, two].map((client) => client.prefix('quiet/').follow()));
    const [quiet, busy] = [one.watch({ key: 'never' }), two.watch({ key: 'other' })];
    const keepsUp = await one.prefix('other').follow();
    await Promise.all([quiet.started, busy.started]);
    const last = await advance(operator, 20);
    await keepsUp.until((map) => map.revision === last);
    for (let i = 0; i < 20; i++) await busy.next();
    const states: string[] = [];
    for (const map of maps) map.on('change', () => states.push(JSON.stringify(map)));

    // A member that stops in order brings all its watches up to date, which a crash does not.
    const endpoints = way === 'directly' ? [`127.0.0.1:${await freePort()}`] : [endpoint];
    for (const client of [one, two]) client.setEndpoints(endpoints);
    // The new history uses the revision of the lost put again, and has events that the maps' watches would get.
    await store.use('saved', async (client) => {
      await client.put('quiet/a', 'new');
      await client.put('quiet/b', 'new');
    });
    for (const client of [one, two]) client.setEndpoints([endpoint]);
    await assert.rejects(quiet.next(), { reason: 'HISTORY_CHANGED' });
    await assert.rejects(busy.next(), { reason: 'HISTORY_CHANGED' });
    await eventually(async () => assert.deepEqual(states, Array(2).fill('{"a":"new","b":"new"}')));
    await operator.put('quiet/c', 'later');
    for (const map of maps) await map.until(() => map.has('c') && !map.isStale);
  });

  test(`a watch from a future revision is no sign of a restore, ${way}`, LIMIT, async (t) => {
    const store = await Store.start(t);
    await using client = connect(await endpointOf(t, store, way));
    const [now, future] = [client.watch({ key: 'other' }), client.watch({ key: 'other', from: 10 })];
    await Promise.all([now.started, future.started]);
    await store.use('live');
    await store.operator.put('other', 'x');
    assert.equal((await now.next()).value?.revision, 2);
    await advance(store.operator, 10);
    assert.equal((await future.next()).value?.revision, 10);
  });

  test(`another cluster is noticed at a higher revision too, ${way}`, LIMIT, async (t) => {
    const store = await Store.start(t);
    await using client = connect(await endpointOf(t, store, way));
    const first = client.watch({ key: 'other' });
    await first.started;
    await client.put('other', 'only in the first');
    await first.next();
    await store.use('second', (other) => advance(other, 5));
    await assert.rejects(first.next(), { reason: 'HISTORY_CHANGED' });

    // This is what --bump-revision with --mark-compacted leaves.
    const second = client.watch({ key: 'other' });
    await second.started;
    await store.use('third', async (other) => other.maintenance.compact(await advance(other, 20)));
    await assert.rejects(second.next(), { reason: 'COMPACTED' });
  });

  test(`watches go on after a move that has lost nothing, ${way}`, LIMIT, async (t) => {
    const store = await Store.start(t);
    const endpoint = await endpointOf(t, store, way);
    await using client = connect(endpoint);
    const [etcd3, tool] = [new Etcd3({ hosts: endpoint }), connectRpc({ endpoints: endpoint })];
    t.after(() => Promise.all([etcd3.close(), tool.close()]));
    const watch = client.watch({ key: 'k', from: 1 });
    const watcher = await etcd3.watch().key('k').create();
    const answers = new WatchSession(tool, () => {}, { key: Buffer.from('k'), startRevision: 1 }).answers();
    const putAndReceive = async (value: string): Promise<void> => {
      const received = Promise.all([watch.next(), once(watcher, 'put'), nextValueOf(answers)]);
      const [, [change, [kv], toolsValue]] = await Promise.all([store.operator.put('k', value), received]);
      assert.deepEqual([change.value?.entry?.value, String(kv.value), toolsValue], [value, value, value]);
    };
    await putAndReceive('before');
    await store.use('moved', (other) => other.put('k', 'before'));
    await putAndReceive('after');
  });

  test(`another ID alone makes maps, recipes and leases read again, ${way}`, LIMIT, async (t) => {
    const store = await Store.start(t);
    const endpoint = await endpointOf(t, store, way);
    await using client = connect(endpoint);
    const etcd3 = new Etcd3({ hosts: endpoint });
    t.after(() => etcd3.close());
    await client.put('map/a', 'first');
    await client.put('boss/election/boss/1', 'first');
    const [lease, lock] = [await client.lease({ ttl }), await client.lock('lock', { ttl })];
    const map = await client.prefix('map/').follow();
    const observer = await etcd3.namespace('boss/').election('boss').observe();
    assert.equal(observer.leader(), 'first');
    const watch = client.watch({ key: 'k' });
    await Promise.all([watch.started, etcd3.watch().key('never').create()]);
    await store.use('second', (other) => advance(other, 10));
    await eventually(() => map.size === 0 && !lease.isAlive && !lock.isHeld && !observer.hasLeader);
    await store.operator.put('k', 'v');
    assert.equal((await watch.next()).value?.entry?.value, 'v');
  });
}

test('recipes act after a restore only if their keys are gone or changed', LIMIT, async (t) => {
  const store = await Store.start(t);
  await using client = connect(store.url);
  const lease = await client.lease({ ttl });
  const kept = await client.lock('kept', { ttl });
  const steady = await client.register('steady', 'v1', { ttl });
  const updated = await client.register('updated', 'v1', { ttl });
  const leadership = await client.election('boss').campaign('v1', { ttl });
  await store.save();
  const barrier = await client.barrier('gate').hold({ lease });
  const lostLease = await client.lease({ ttl });
  const lostLock = await client.lock('lost', { ttl });
  await updated.update('v2');
  await leadership.proclaim('v2');
  await advance(client, 10);
  const added = await client.register('added', 'v1', { ttl });
  const item = client.queue('jobs').dequeue();
  steady.on('lost', () => assert.fail('its key is intact'));
  await client.watch({ key: 'never' }).started;

  await store.use('saved', async (other) => {
    assert.equal((await other.put('gate', 'theirs')).revision, barrier.fence);
    await other.queue('jobs').enqueue('job');
  });
  assert.equal(await item, 'job');
  await eventually(async () => {
    assert.deepEqual([barrier.isHeld, lostLock.isHeld, lostLease.isAlive], [false, false, false]);
    assert.equal((await client.get('updated'))?.value, 'v2');
    assert.equal((await client.get('added'))?.value, 'v1');
    assert.equal((await client.election('boss').leader())?.value, 'v2');
    assert.ok(added.isRegistered);
  });
  await barrier.release();
  assert.equal((await client.get('gate'))?.value, 'theirs');
  assert.ok(kept.isHeld && leadership.isHeld && lease.isAlive && steady.isRegistered);
  assert.equal((await client.get('steady'))?.version, 1);
});

test('recipes leave an overwritten key alone after a compaction', LIMIT, async (t) => {
  const store = await Store.start(t);
  const { operator } = store;
  await using client = connect(store.url);
  const predecessor = await client.register('service', 'old', { ttl });
  const barrier = await client.barrier('gate').hold({ lease: await client.lease({ ttl }) });
  const witness = await client.register('witness', 'v1', { ttl });
  await operator.register('service', 'new', { ttl });
  await operator.put('gate', 'a note');
  const losses: Error[] = [];
  predecessor.on('lost', (error) => losses.push(error));
  await client.watch({ key: 'never' }).started;

  // The witness reads its key again after the others have.
  const restored = new Promise<void>((resolve) => witness.once('restored', resolve));
  await store.use('live', async (other) => {
    await other.delete('witness');
    await other.maintenance.compact(await advance(other, 5));
  });
  await restored;
  assert.deepEqual([losses, barrier.isHeld], [[], true]);
  assert.equal((await client.get('service'))?.value, 'new');
  await barrier.release();
  assert.equal(await client.get('gate'), undefined);
});

test('the watchers, observers, campaigns and leases of etcd3 learn of a restore', LIMIT, async (t) => {
  const store = await Store.start(t);
  const client = new Etcd3({ hosts: store.url });
  t.after(() => client.close());
  const campaign = await client.election('boss', ttl).campaign('v1').wait();
  await store.save();
  await campaign.proclaim('v2');
  const late = await client.election('late', ttl).campaign('lost').wait();
  const observer = await client.election('late').observe();
  const lease = client.lease(ttl);
  await once(lease, 'keepaliveSucceeded');
  const quiet = await client.watch().key('never').create();
  await advance(store.operator, 5);
  const busy = await client.watch().key('other').create();
  const ends = Promise.all([
    once(quiet, 'error'),
    once(busy, 'error'),
    once(late, 'error'),
    once(lease, 'lost'),
  ]);
  await store.use('saved');
  assert.match((await ends)[0][0].message, /restored or replaced/);
  await eventually(async () => {
    assert.equal(observer.leader(), undefined);
    assert.equal(await client.election('boss').leader(), 'v2');
  });
});

test('a campaign repeats a check that got no answer, and outlives one that is refused', LIMIT, async (t) => {
  const store = await Store.start(t);
  const client = new Etcd3({ hosts: store.url });
  t.after(() => client.close());
  const campaign = await client.election('boss', ttl).campaign('v1').wait();
  const errors: Error[] = [];
  campaign.on('error', (error) => errors.push(error));
  const watcher = await client.watch().key('other').create();
  let reads = 0;
  t.mock.method(client.kv, 'range', async () => {
    const code = ++reads === 1 ? Status.UNAVAILABLE : Status.PERMISSION_DENIED;
    throw errorOf(new EtcdError(code, 'refused'), 'KV');
  });
  const compacted = once(watcher, 'error');
  await store.use('live', async (other) => other.maintenance.compact(await advance(other, 5)));
  await compacted;
  await eventually(() => reads >= 2);
  await sleep(1000);
  assert.deepEqual([reads, errors], [2, []]);
  assert.equal((await store.operator.get(await campaign.getCampaignKey()))?.value, 'v1');
});

test('a lease learns of a restore that has raised the revision and compacted', LIMIT, async (t) => {
  const store = await Store.start(t);
  await store.save();
  await using client = connect(store.url);
  const lease = await client.lease({ ttl });
  const watch = client.watch({ key: 'other' });
  await watch.started;
  await store.use('saved', async (other) => other.maintenance.compact(await advance(other, 20)));
  await assert.rejects(watch.next(), { reason: 'COMPACTED' });
  await eventually(() => !lease.isAlive);
});

test("a tool's watch ends when another cluster answers", LIMIT, async (t) => {
  const store = await Store.start(t);
  const client = connectRpc({ endpoints: store.url });
  t.after(() => client.close());
  const answers = new WatchSession(client, () => {}, {
    key: Buffer.from('other'),
    startRevision: 1,
  }).answers();
  await store.operator.put('other', 'only in the first');
  await answers.next();
  await store.use('second', (other) => advance(other, 5));
  await assert.rejects(answers.next(), { reason: 'HISTORY_CHANGED' });
});
