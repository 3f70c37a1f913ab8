/** Fences, namespaces, expiry and the recipes without faults at random; `faults/` has those. */
import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { test } from 'node:test';
import { json } from '../../../src/programs/exports/client.ts';
import { simulate, simulatedEtcd3 } from '../../../src/programs/exports/testing.ts';

const LOST = { reason: 'LEASE_LOST' };

test('every write honours a fence, also before the holder knows that it has lost', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const lock = await client.lock('l');
  const { key, lease, condition } = lock;
  const fence = { key, lease, condition, isHeld: true };
  const writes = [
    () => client.delete('k', { fence }),
    () => client.deleteAll({ startsWith: 'k', fence }),
    () => client.put('k', '1', { fence }),
    () => client.update('k', (value) => `${value}2`, { fence }),
    () => client.transaction((keys) => keys.put('k2', '3'), { fence }),
  ];
  for (const write of writes) await write();
  await assert.rejects(client.put('k', '1', { fence, ifRevision: 0 }), { reason: 'CONFLICT' });
  await lock.release();
  for (const write of writes) await assert.rejects(write, LOST);
  assert.deepEqual(Object.fromEntries(await client.list().toMap()), { k: '12', k2: '3' });
});

test('keys with a time to live expire, and a refused write leaves no lease', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  await client.put('a', '1', { ttl: 5 });
  await assert.rejects(client.put('a', '2', { ttl: 500, ifRevision: 0 }), { reason: 'CONFLICT' });
  await client.transaction((keys) => keys.put('a', '3', { keepLease: true }));
  await client.update('b', () => '1', { ttl: 10 });
  await cluster.advance(7000);
  assert.deepEqual(await client.keys(), ['b']);
  await cluster.advance(5000);
  assert.deepEqual([await client.keys(), (await client.rpc.lease.leases()).leases], [[], []]);
});

test('a lease can be taken over by its id', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const [first, second] = [cluster.client(), cluster.client()];
  const lease = await first.lease({ ttl: 5 });
  await first.put('a', '1', { lease });
  await first.shutdown();
  const adopted = await second.adoptLease(lease.id);
  await cluster.advance(20_000);
  assert.ok(adopted.isAlive && (await second.get('a')));
  await assert.rejects(second.adoptLease(1n), { reason: 'LEASE_NOT_FOUND' });
});

test('a namespace keeps everything below its prefix', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const mine = client.namespace('team/').namespace('a:');
  const lock = await mine.lock('l');
  const leadership = await mine.election('e').campaign('me');
  await mine.txn({ if: [lock.condition], do: [mine.ops.put('k', '1')] });
  await mine.queue('q').enqueue('1');
  await mine.service('s').register({ address: 'h:1' });
  await Promise.all([
    mine.semaphore('m', 2).acquire(),
    mine.readWriteLock('rw').read(),
    mine.barrier('b').hold(),
  ]);
  assert.equal(await client.count(), await client.count({ startsWith: 'team/a:' }));
  assert.ok(await mine.get(lock.key));
  assert.equal((await mine.election('e').leader())?.key, leadership.key);
  assert.ok(await client.tryLock('l'));
  assert.equal(await client.tryLock('team/a:l'), undefined);
});

test('closing a client releases what it holds, and leaves its plain leases to expire', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const [client, other] = [cluster.client(), cluster.client()];
  const lease = await client.lease({ ttl: 60 });
  await client.put('kept', '1', { lease });
  const held = [await client.lock('a', { ttl: 60 }), await client.lock('b', { lease })];
  await client.register('r', '1', { ttl: 60 });
  const waiting = assert.rejects(client.lock('a', { ttl: 60 }));
  await cluster.advance(100);
  const closing = client.close();
  assert.ok(held.every(({ signal }) => signal.aborted));
  await Promise.all([closing, waiting]);
  assert.deepEqual(await other.keys(), ['kept']);
  assert.equal(cluster.timerCountOf(client), 0);
});

test('a request that a paused member applies after the release does not take the lock again', async () => {
  await using cluster = await simulate(3, { seed: 1 });
  const [slow, fine] = cluster.followers;
  const client = cluster.client({ members: [slow!] });
  const lease = await client.lease({ ttl: 600 });
  slow!.pause();
  const giveUp = new AbortController();
  const locking = assert.rejects(client.lock('l', { lease, signal: giveUp.signal }), { name: 'AbortError' });
  await cluster.advance(100);
  client.setEndpoints([fine!.endpoint]);
  giveUp.abort();
  await locking;
  await cluster.advance(3000);
  const other = cluster.client({ members: [fine!] });
  const events = other.watch({ startsWith: 'l/' });
  await events.started;
  slow!.resume();
  assert.equal((await cluster.until(events.next())).value?.type, 'put', 'the late request was applied');
  await cluster.advance(1000);
  assert.deepEqual(await other.keys(), []);
});

test('a holder notices a deletion that was compacted while it was away, and gives up its lease', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const [client, other] = [cluster.client(), cluster.client()];
  const lock = await client.lock('l', { ttl: 600 });
  cluster.cutOff(client);
  await other.delete(lock.key);
  await other.maintenance.compact((await other.put('x', '1')).revision);
  cluster.heal();
  await cluster.until(() => !lock.isHeld, 10_000);
  await cluster.advance(100);
  assert.deepEqual((await other.rpc.lease.leases()).leases, []);
});

test('many locks and maps share one listener, and leave none', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const lease = await client.lease();
  const { signal } = new AbortController();
  const counts = () => [lease.signal, signal].map((each) => getEventListeners(each, 'abort').length);
  const open = (i: number) => [client.lock(`l${i}`, { lease, signal }), client.follow({ signal })];
  const all = await Promise.all(Array.from({ length: 20 }, (_, i) => open(i)).flat());
  assert.deepEqual(counts(), [1, 1]);
  for (const each of all) await each[Symbol.asyncDispose]();
  assert.deepEqual(counts(), [0, 0]);
});

test('iterators and started end at once when they are closed', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const watch = client.watch();
  watch.close();
  await assert.rejects(watch.started, { name: 'AbortError' });
  const leaders = client.election('e').observe();
  await leaders.next();
  for (const iterator of [leaders, client.watch().revisions()]) {
    const next = iterator.next();
    await iterator.return();
    assert.equal((await next).done, true);
  }
});

test('a semaphore admits its limit, and refuses another limit', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const semaphore = client.semaphore('s', 2);
  const [, second] = [await semaphore.acquire(), await semaphore.acquire()];
  assert.equal(await semaphore.tryAcquire(), undefined);
  await assert.rejects(client.semaphore('s', 3).acquire(), { reason: 'CONFLICT' });
  const third = semaphore.acquire();
  await cluster.advance(100);
  await second.release();
  assert.ok((await third).isHeld);
});

test('readers share a lock, and do not overtake a writer that waits', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const lock = cluster.client().readWriteLock('rw');
  const readers = [await lock.read(), await lock.read()];
  const writer = lock.write();
  await cluster.advance(100);
  assert.equal(await lock.tryRead(), undefined);
  for (const reader of readers) await reader.release();
  assert.ok((await writer).isHeld);
});

test('consumers of a queue get each item once, and a bad item does not block it', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const queue = () => cluster.client().queue('jobs/q', json<number>());
  const producer = queue();
  assert.equal(await producer.tryDequeue(), undefined);
  const taken = Promise.all([queue(), queue(), queue()].map((consumer) => consumer.dequeue()));
  for (const item of [1, 2, 3]) await producer.enqueue(item);
  assert.deepEqual((await taken).sort(), [1, 2, 3]);
  await cluster.client().queue('jobs/q').enqueue('{');
  await producer.enqueue(4);
  assert.equal(await producer.dequeue(), 4);
  await assert.rejects(producer.dequeue(), { reason: 'INVALID_VALUE' });
  assert.equal(await cluster.client().queue('jobs/q').dequeue(), '{');
  await cluster.advance(125_000);
  assert.deepEqual(await cluster.client().keys(), [], 'receipts expire');
});

test('a barrier can be opened by another client', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const held = await cluster.client().barrier('b').hold();
  const barrier = cluster.client().barrier('b');
  await assert.rejects(barrier.hold(), { reason: 'CONFLICT' });
  await Promise.all([barrier.wait(), barrier.release()]);
  await cluster.until(() => !held.isHeld, 1000);
});

test('excludeEtcd3 excludes both kinds of locks, and an election can be shared by its name', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const [client, old] = [cluster.client(), simulatedEtcd3(cluster)];
  const theirs = await old.lock('l').acquire();
  assert.equal(await client.tryLock('l', { excludeEtcd3: true }), undefined);
  const [ours] = await Promise.all([client.lock('l', { excludeEtcd3: true }), theirs.release()]);
  await assert.rejects(old.lock('l').acquire(), /Failed to acquire/);
  assert.equal(await client.tryLock('l'), undefined);
  await ours.release();
  await old.lock('l').acquire();

  const campaign = await old.election('e').campaign('old').wait();
  await assert.rejects(client.election('election/e').campaign('new', { timeoutMs: 500 }), /timed out/);
  await Promise.all([client.election('election/e').campaign('new'), campaign.resign()]);
  assert.equal(await old.election('e').leader(), 'new');
});

test('a grant that is aborted or slow leaves no lease behind', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  await client.ready();
  const giveUp = new AbortController();
  const aborted = client.lease({ ttl: 600, signal: giveUp.signal });
  await cluster.advance(0.75);
  giveUp.abort();
  await assert.rejects(aborted, { name: 'AbortError' });
  await cluster.advance(100);
  assert.deepEqual((await client.rpc.lease.leases()).leases, []);

  cluster.cutOff(client);
  const slow = client.lease({ ttl: 3 });
  await cluster.advance(4000);
  cluster.reconnect(client);
  const lease = await slow;
  assert.ok(lease.isAlive);
  assert.deepEqual((await client.rpc.lease.leases()).leases, [{ id: lease.id }]);
});
