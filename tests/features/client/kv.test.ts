import assert from 'node:assert/strict';
import { bytes, ConflictError, json } from '../../../src/programs/exports/client.ts';
import { failureOf, runScenarios, type Scenarios } from './scenarios.ts';

const scenarios: Scenarios = {
  'a key that does not exist is undefined': async ({ keys }) => {
    assert.equal(await keys.get('none'), undefined);
  },
  'what is put is there, with its revisions': async ({ keys }) => {
    const first = await keys.put('a', 'one');
    const second = await keys.put('a', 'two');
    assert.equal(second.revision, first.revision + 1);
    assert.deepEqual(await keys.get('a'), {
      key: 'a',
      value: 'two',
      createRevision: first.revision,
      modRevision: second.revision,
      version: 2,
      lease: 0n,
    });
  },
  'a put tells what was there before, if asked': async ({ keys }) => {
    assert.equal((await keys.put('a', '1', { previous: true })).previous, undefined);
    assert.equal((await keys.put('a', '2', { previous: true })).previous?.value, '1');
    assert.equal((await keys.put('a', '3')).previous, undefined);
  },
  'an old revision can be read': async ({ keys }) => {
    const { revision } = await keys.put('a', 'old');
    await keys.put('a', 'new');
    assert.equal((await keys.get('a', { revision }))?.value, 'old');
    assert.equal(await keys.get('a', { revision: revision - 1 }), undefined);
  },
  'a future revision is refused': async ({ keys }) => {
    const { revision } = await keys.put('a', '1');
    const error = await failureOf(keys.get('a', { revision: revision + 1000 }));
    assert.equal(error['reason'], 'FUTURE_REVISION');
    assert.equal(error['code'], 11);
    assert.equal(error['mayHaveBeenDone'], false);
  },
  'a serializable read needs nobody else': async ({ keys }) => {
    await keys.put('a', '1');
    assert.equal((await keys.get('a', { serializable: true }))?.value, '1');
  },
  'an empty key is refused in the words of etcd': async ({ client }) => {
    const error = await failureOf(client.put('', 'x'));
    assert.equal(error.message, 'etcdserver: key is not provided');
    assert.equal(error['reason'], 'EMPTY_KEY');
    assert.equal(error.name, 'EtcdError');
  },
  'an empty value is a value': async ({ keys }) => {
    await keys.put('a', '');
    assert.equal((await keys.get('a'))?.value, '');
  },
  'text of any script, in keys and values': async ({ keys }) => {
    for (const text of ['ключ', '键', '🗝️', 'a b', 'tab\there', '\u0000', 'é/è']) {
      await keys.put(text, text);
      assert.deepEqual(await keys.get(text).then((entry) => [entry?.key, entry?.value]), [text, text]);
    }
    assert.equal(await keys.count(), 7);
  },
  'keys that are no text keep their bytes': async ({ keys }) => {
    const raw = [Uint8Array.of(0xff, 0x00, 0x61), Uint8Array.of(0xc3), Uint8Array.of(0xed, 0xa0, 0x80)];
    for (const key of raw) await keys.put(key, 'x');
    const names = await keys.keys();
    assert.equal(new Set(names).size, 3);
    for (const name of names) assert.equal((await keys.get(name))?.key, name);
    for (const name of names) assert.equal((await keys.delete(name)).deleted, true);
    assert.equal(await keys.count(), 0);
  },
  'values as bytes': async ({ keys }) => {
    const raw = keys.prefix('raw/', bytes);
    const value = Uint8Array.from({ length: 256 }, (_, i) => i);
    await raw.put('a', value);
    assert.deepEqual((await raw.get('a'))?.value, value);
  },
  'a large value comes back whole': async ({ keys }) => {
    const value = 'x'.repeat(1_400_000);
    await keys.put('a', value);
    assert.ok((await keys.get('a'))?.value === value);
  },
  'a value beyond the limit is refused, and surely not written': async ({ keys }) => {
    const error = await failureOf(keys.put('a', 'x'.repeat(3_000_000)));
    assert.equal(await keys.get('a'), undefined);
    assert.notEqual(error['code'], 0);
  },
  'values as JSON': async ({ keys }) => {
    const users = keys.prefix('users/', json<{ name: string; tags?: string[] }>());
    await users.put('1', { name: 'Ann', tags: ['a'] });
    assert.deepEqual((await users.get('1'))?.value, { name: 'Ann', tags: ['a'] });
    assert.equal((await keys.get('users/1'))?.value, '{"name":"Ann","tags":["a"]}');
  },
  'a value that is no JSON throws when it is looked at, and not before': async ({ keys }) => {
    await keys.put('j/bad', '{');
    await keys.put('j/good', '1');
    const entries = await keys.prefix('j/', json<number>()).list().toArray();
    assert.equal(entries.length, 2);
    assert.throws(() => entries[0]!.value, {
      name: 'InvalidValueError',
      reason: 'INVALID_VALUE',
      key: 'bad',
    });
    assert.equal(entries[1]!.value, 1);
  },
  'what has no JSON is not written': async ({ keys }) => {
    const values = keys.prefix('j/', json<unknown>());
    const error = await failureOf(values.put('a', undefined));
    assert.equal(error['reason'], 'INVALID_ARGUMENT');
    assert.equal(await values.count(), 0);
  },
  'prefixes in prefixes': async ({ client, keys, prefix }) => {
    await keys.prefix('a/').prefix('b/').put('c', 'x');
    assert.equal((await client.get(`${prefix}a/b/c`))?.value, 'x');
  },
  'put if absent': async ({ keys }) => {
    await keys.put('a', '1', { ifRevision: 0 });
    const error = await failureOf(keys.put('a', '2', { ifRevision: 0 }));
    assert.ok(error instanceof ConflictError);
    assert.match(error.message, /"a" exists/);
    assert.equal((await keys.get('a'))?.value, '1');
  },
  'put if unchanged': async ({ keys }) => {
    const { revision } = await keys.put('a', '1');
    const done = await keys.put('a', '2', { ifRevision: revision, previous: true });
    assert.equal(done.previous?.value, '1');
    assert.equal((await failureOf(keys.put('a', '3', { ifRevision: revision })))['reason'], 'CONFLICT');
  },
  'delete says whether there was anything': async ({ keys }) => {
    await keys.put('a', '1');
    const done = await keys.delete('a', { previous: true });
    assert.deepEqual([done.deleted, done.previous?.value], [true, '1']);
    assert.equal((await keys.delete('a')).deleted, false);
  },
  'delete if unchanged': async ({ keys }) => {
    const { revision } = await keys.put('a', '1');
    await keys.put('a', '2');
    assert.equal((await failureOf(keys.delete('a', { ifRevision: revision })))['reason'], 'CONFLICT');
    const now = (await keys.get('a'))!.modRevision;
    assert.equal((await keys.delete('a', { ifRevision: now, previous: true })).previous?.value, '2');
  },
  'deleteAll stays below its prefix': async ({ keys }) => {
    for (const key of ['a/1', 'a/2', 'a0', 'b/1']) await keys.put(key, 'x');
    assert.equal(await keys.prefix('a/').deleteAll(), 2);
    assert.deepEqual(await keys.keys(), ['a0', 'b/1']);
  },
  'update makes the next value of the present one': async ({ keys }) => {
    const counts = keys.prefix('n/', json<number>());
    for (let i = 0; i < 3; i++) await counts.update('a', (n) => (n ?? 0) + 1);
    assert.equal((await counts.get('a'))?.value, 3);
  },
  'update by many at once loses none': async ({ keys }) => {
    const counts = keys.prefix('n/', json<number>());
    await Promise.all(Array.from({ length: 20 }, () => counts.update('a', (n = 0) => n + 1)));
    assert.equal((await counts.get('a'))?.value, 20);
  },
  'update leaves a key alone if there is nothing to change': async ({ keys }) => {
    const { revision } = await keys.put('a', '1');
    const entry = await keys.update('a', () => undefined);
    assert.equal(entry?.modRevision, revision);
    assert.equal((await keys.get('a'))?.modRevision, revision);
  },
  'an update that throws writes nothing': async ({ keys }) => {
    await keys.put('a', '1');
    const error = await failureOf(
      keys.update('a', () => {
        throw new Error('no');
      }),
    );
    assert.equal(error.message, 'no');
    assert.equal((await keys.get('a'))?.value, '1');
  },
};

runScenarios('keys and values', scenarios);
