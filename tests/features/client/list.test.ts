import assert from 'node:assert/strict';
import type { Keyspace } from '../../../src/programs/exports/client.ts';
import { failureOf, runScenarios, type Scenarios } from './scenarios.ts';

async function fill(keys: Keyspace<string>, count: number): Promise<void> {
  const puts = Array.from({ length: count }, (_, i) => keys.put(String(i).padStart(5, '0'), `v${i}`));
  await Promise.all(puts);
}

const scenarios: Scenarios = {
  'nothing is an empty list': async ({ keys }) => {
    assert.deepEqual(await keys.list().toArray(), []);
    assert.equal(await keys.count(), 0);
  },
  'in the order of the keys': async ({ keys }) => {
    for (const key of ['b', 'a', 'c']) await keys.put(key, key);
    const found: string[] = [];
    for await (const entry of keys.list()) found.push(`${entry.key}=${entry.value}`);
    assert.deepEqual(found, ['a=a', 'b=b', 'c=c']);
  },
  'more than a page, all of one revision': async ({ keys }) => {
    await fill(keys, 2500);
    const seen: string[] = [];
    for await (const entry of keys.list()) {
      if (seen.length === 0) await Promise.all([keys.put('02400', 'changed'), keys.delete('02499')]);
      seen.push(entry.value);
    }
    assert.deepEqual(
      seen,
      Array.from({ length: 2500 }, (_, i) => `v${i}`),
    );
    assert.equal(await keys.count(), 2499);
  },
  'more than a page, from the end': async ({ keys }) => {
    await fill(keys, 2100);
    const found = await keys.keys({ order: 'descending' });
    assert.equal(found.length, 2100);
    assert.deepEqual([found[0], found.at(-1)], ['02099', '00000']);
    assert.deepEqual(found, [...found].sort().reverse());
  },
  'a limit, within a page and beyond it': async ({ keys }) => {
    await fill(keys, 1500);
    for (const limit of [1, 999, 1000, 1001, 1400, 2000]) {
      assert.equal((await keys.list({ limit }).toArray()).length, Math.min(limit, 1500));
    }
  },
  'a part of the keys': async ({ keys }) => {
    for (const key of ['a', 'ab', 'b', 'ba', 'c']) await keys.put(key, key);
    assert.deepEqual(await keys.keys({ startsWith: 'b' }), ['b', 'ba']);
    assert.deepEqual(await keys.keys({ from: 'ab' }), ['ab', 'b', 'ba', 'c']);
    assert.deepEqual(await keys.keys({ to: 'b' }), ['a', 'ab']);
    assert.deepEqual(await keys.keys({ from: 'ab', to: 'ba' }), ['ab', 'b']);
    assert.equal(await keys.count({ startsWith: 'a' }), 2);
  },
  'sorted by other things than keys': async ({ keys }) => {
    await keys.put('a', '3');
    await keys.put('b', '1');
    await keys.put('c', '2');
    await keys.put('a', '3');
    const order = async (sortBy: 'value' | 'version' | 'createRevision' | 'modRevision') =>
      (await keys.keys({ sortBy })).join('');
    assert.equal(await order('value'), 'bca');
    assert.equal(await order('createRevision'), 'abc');
    assert.equal(await order('modRevision'), 'bca');
    assert.equal((await keys.keys({ sortBy: 'version', order: 'descending', limit: 1 }))[0], 'a');
  },
  'an order that does not exist is refused': async ({ keys }) => {
    assert.throws(() => keys.list({ sortBy: 'size' as never }), { reason: 'INVALID_ARGUMENT' });
  },
  'only what changed since': async ({ keys }) => {
    await keys.put('a', '1');
    const { revision } = await keys.put('b', '1');
    await keys.put('c', '1');
    assert.deepEqual(await keys.keys({ minModRevision: revision }), ['b', 'c']);
    assert.deepEqual(await keys.keys({ maxModRevision: revision }), ['a', 'b']);
  },
  'as it was': async ({ keys }) => {
    await keys.put('a', '1');
    const { revision } = await keys.put('b', '1');
    await keys.deleteAll();
    assert.deepEqual(await keys.keys(), []);
    assert.deepEqual(await keys.keys({ revision }), ['a', 'b']);
  },
  'as a map, and with its revision': async ({ keys }) => {
    await keys.put('a', '1');
    const { revision } = await keys.put('b', '2');
    assert.deepEqual(
      await keys.list().toMap(),
      new Map([
        ['a', '1'],
        ['b', '2'],
      ]),
    );
    const listed = await keys.list().withRevision();
    assert.ok(listed.revision >= revision);
    assert.equal(listed.entries.length, 2);
  },
  'a compacted revision is refused': async ({ client, keys }) => {
    const { revision } = await keys.put('a', '1');
    const last = await keys.put('a', '2');
    await client.rpc.kv.compact({ revision: last.revision });
    assert.equal((await failureOf(keys.list({ revision }).toArray()))['reason'], 'COMPACTED');
  },
};

runScenarios('lists', scenarios);
