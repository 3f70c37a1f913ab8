/** The client drops and damages nothing, on a simulated cluster. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes, json } from '../../../src/programs/exports/client.ts';
import { simulate } from '../../../src/programs/exports/testing.ts';

test('a queue takes and counts only its own items', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const mail = client.queue('mail');
  const permit = await client.semaphore('mail', 1).acquire();
  const foreign = ['mail/rate', 'mail/2fa', 'mail/7/8', 'mail/9\n'];
  await client.transaction(async (keys) => {
    for (const key of foreign) keys.put(key, 'foreign');
  });
  await client.queue('mail/1').enqueue('nested');
  assert.equal(await mail.tryDequeue(), undefined);
  const waiting = mail.dequeue();
  await cluster.advance(1000);
  await client.put('mail/3x', 'foreign');
  for (const item of ['first', 'second']) await mail.enqueue(item);
  assert.equal(await waiting, 'first');
  assert.deepEqual([await mail.size(), await mail.tryDequeue(), await mail.size()], [1, 'second', 0]);
  for (const key of [...foreign, permit.key]) assert.ok(await client.get(key), key);
  assert.equal(await client.queue('mail/1').size(), 1);
});

test('items that cannot be decoded stay in their order, however many there are', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const bad = Array.from({ length: 30 }, (_, i) => `{${i}`);
  for (const item of [...bad, '7']) await client.queue('q').enqueue(item);
  const numbers = client.queue('q', json<number>());
  assert.equal(await numbers.dequeue(), 7);
  await assert.rejects(numbers.dequeue(), { reason: 'INVALID_VALUE' });
  await assert.rejects(numbers.tryDequeue(), { reason: 'INVALID_VALUE' });
  for (const item of bad) assert.equal(await client.queue('q').tryDequeue(), item);
});

test('enqueue heeds a fence, also before the client knows of its loss', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const queue = client.queue('q');
  const lock = await client.lock('l');
  await queue.enqueue('held', { fence: lock });
  await lock.release();
  const unaware = { key: lock.key, lease: lock.lease, condition: lock.condition, isHeld: true };
  for (const fence of [lock, unaware])
    await assert.rejects(queue.enqueue('lost', { fence }), { reason: 'LEASE_LOST' });
  await assert.rejects(queue.enqueue('none', { fence: undefined } as never), { reason: 'INVALID_ARGUMENT' });
  assert.equal(await queue.size(), 1);
});

test('an election has no leader while its candidate waits for a nested one', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const election = client.election('svc');
  const nested = await client.election('svc/eu').campaign('nested');
  const campaign = election.campaign('own');
  await cluster.advance(1000);
  const leaders = election.observe();
  assert.deepEqual([await election.leader(), (await leaders.next()).value], [undefined, undefined]);
  await nested.resign();
  await campaign;
  assert.deepEqual([(await election.leader())?.value, (await leaders.next()).value?.value], ['own', 'own']);
  await leaders.return();
});

test('a service has its valid instances, with any address, and none of a nested service', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const api = client.service('api');
  await client.service('api/v2').register({ address: 'nested:1' });
  await client.put('api/broken', '{');
  await client.put('api/named-by-go', '{"Addr":"a:1"}');
  const found = await api.discover();
  await client.service('api/v3').register({ address: 'http://nested:2/' });
  await api.register({ address: 'http://b:1/path' });
  await found.until(() => found.has('http://b:1/path'));
  for (const instances of [await api.list(), [...found.values()]])
    assert.deepEqual(instances.map(({ address }) => address).sort(), ['a:1', 'http://b:1/path']);
  const events: string[] = [];
  found.on('stale', () => events.push('stale')).on('fresh', () => events.push('fresh'));
  cluster.members[0]!.crash();
  await cluster.advance(1000);
  cluster.members[0]!.restart();
  await cluster.until(() => events.join() === 'stale,fresh');
});

test('an undefined ifRevision is refused', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  await client.put('k', 'theirs');
  const options = { ifRevision: undefined } as never;
  await assert.rejects(client.put('k', 'ours', options), /ifRevision is undefined.*pass 0/);
  await assert.rejects(client.delete('k', options), { reason: 'INVALID_ARGUMENT' });
  assert.equal((await client.get('k'))?.value, 'theirs');
});

test('text keeps any bytes, and JSON refuses those that it would change', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const raw = client.prefix('', bytes);
  for (const hex of ['ff', 'efbbbfefbfbd80', 'edb280', 'f09f92a9f09f92', `${'c3a9'.repeat(100)}f09f92a9c3`]) {
    await raw.put('old', Buffer.from(hex, 'hex'));
    await client.put('new', (await client.get('old'))!.value);
    await client.update('new', (value) => value);
    assert.equal(Buffer.from((await raw.get('new'))!.value).toString('hex'), hex);
  }
  await raw.put('json', Buffer.from('"\xff"', 'latin1'));
  await assert.rejects(
    client.prefix('', json()).update('json', (value) => value),
    { reason: 'INVALID_VALUE' },
  );
});

test('toMap leaves a key out only if it is asked to', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  await client.put('bad', '{');
  await client.put('good', '1');
  const listing = client.prefix('', json()).list();
  await assert.rejects(listing.toMap(), { reason: 'INVALID_VALUE', message: /bad/ });
  assert.deepEqual(await listing.toMap({ skipInvalid: true }), new Map([['good', 1]]));
});
