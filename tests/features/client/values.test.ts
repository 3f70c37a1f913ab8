/** Values, results and errors as programs handle them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ConflictError,
  EtcdError,
  hasReason,
  json,
  type StandardSchema,
} from '../../../src/programs/exports/client.ts';
import { simulate } from '../../../src/programs/exports/testing.ts';

function schemaOf<T>(accepts: (value: unknown) => boolean, isAsync: boolean): StandardSchema<T, T> {
  const result = (value: unknown) =>
    accepts(value) ? { value: value as T } : { issues: [{ message: 'no' }] };
  return {
    '~standard': { version: 1, vendor: 'test', validate: isAsync ? async (value) => result(value) : result },
  };
}

test('a schema does not store what it could not read', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  for (const isAsync of [false, true]) {
    const numbers = client.prefix(
      'n/',
      schemaOf<number>((value) => typeof value === 'number', isAsync),
    );
    const dates = client.prefix(
      'd/',
      schemaOf<Date>((value) => value instanceof Date, isAsync),
    );
    await assert.rejects(numbers.put('a', Number.POSITIVE_INFINITY), /could not be read back/);
    await assert.rejects(
      dates.update('a', () => new Date(0)),
      /could not be read back/,
    );
  }
  assert.equal(await client.count(), 0);
});

test('a bad value is left out of maps until it is corrected', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const numbers = client.prefix('n/', json<number>());
  await client.put('n/bad', '{');
  await numbers.put('good', 1);
  await using map = await numbers.follow();
  assert.deepEqual(
    [[...map], [...map.keys()], map.size, map.has('bad')],
    [[['good', 1]], ['good'], 1, false],
  );
  assert.equal(map.invalid.get('bad')?.reason, 'INVALID_VALUE');
  assert.deepEqual(await numbers.list().toMap({ skipInvalid: true }), new Map(map));
  await numbers.put('bad', 2);
  await map.until(({ size }) => size === 2);
  assert.equal(map.invalid.size, 0);
});

test('results and errors can be written as JSON', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const parsed = (value: unknown) => JSON.parse(JSON.stringify(value));
  const leadership = await client.election('e').campaign('{');
  const lease = String(leadership.lease.id);
  const entry = await client.get(leadership.key);
  assert.deepEqual(parsed(entry), { ...entry, lease });
  assert.equal(parsed(await client.prefix('', json()).get(leadership.key)).error.reason, 'INVALID_VALUE');
  assert.equal(parsed(await client.election('e').leader()).lease, lease);
  assert.equal(parsed(leadership).lease, lease);
  assert.equal(parsed(await client.members.list())[0].id, String(cluster.leader!.id));
  assert.equal(parsed(await client.maintenance.status()).header.memberId, String(cluster.leader!.id));
  await leadership.resign();
  assert.equal(parsed(leadership.signal.reason).lease, lease);
});

test('the stack of an error shows the caller', async () => {
  await using cluster = await simulate(1, { seed: 1 });
  const client = cluster.client();
  const { revision } = await client.put('a', '1');
  await client.lock('l');
  await client.maintenance.compact(revision + 1);
  const calls: (() => Promise<unknown>)[] = [
    () => client.get('a', { revision: 99 }),
    () => client.put('a', '1', { lease: 1n }),
    () => client.put('a', '1', { ifRevision: 0 }),
    () => client.list({ revision: 99 }).toArray(),
    () => client.txn({ do: [client.ops.put('a', '1', { lease: 1n })] }),
    () => client.lock('l', { timeoutMs: 50 }),
    () => client.watch({ from: 1 }).next(),
    () => client.users.remove('nobody'),
  ];
  for (const call of calls) {
    const theProgram = async () => void (await call());
    await assert.rejects(theProgram, ({ stack }: Error) => stack!.includes('theProgram'), String(call));
  }
});

test('errors of another copy of the package are recognized', async () => {
  const copy: typeof import('../../../src/clients/client/errors.ts') = await import(
    `${'../../../src/clients/client/errors.ts'}?copy`
  );
  const error = new copy.ConflictError('x');
  assert.notEqual(copy.ConflictError, ConflictError);
  assert.ok(hasReason(error, 'CONFLICT') && error instanceof ConflictError);
  class Own extends EtcdError {}
  assert.deepEqual([error instanceof Own, new Own(2, 'x') instanceof ConflictError], [false, false]);
});
