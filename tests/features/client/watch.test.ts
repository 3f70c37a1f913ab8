import assert from 'node:assert/strict';
import { json } from '../../../src/programs/exports/client.ts';
import { failureOf, runScenarios, type Scenarios, take } from './scenarios.ts';

const scenarios: Scenarios = {
  'puts and deletions, in order': async ({ keys }) => {
    await using watch = keys.watch();
    await watch.started;
    await keys.put('a', '1');
    await keys.put('a', '2');
    await keys.delete('a');
    const changes = await take(watch, 3);
    assert.deepEqual(
      changes.map((change) => [change.type, change.key, change.entry?.value]),
      [
        ['put', 'a', '1'],
        ['put', 'a', '2'],
        ['delete', 'a', undefined],
      ],
    );
  },
  'from a revision on, with what was there before': async ({ keys }) => {
    await keys.put('a', '0');
    const { revision } = await keys.put('a', '1');
    await keys.delete('a');
    await using watch = keys.watch({ from: revision, previous: true });
    const changes = await take(watch, 2);
    assert.deepEqual(
      changes.map((change) => change.previous?.value),
      ['0', '1'],
    );
    assert.deepEqual(
      changes.map((change) => change.revision),
      [revision, revision + 1],
    );
  },
  'one key, and not its neighbours': async ({ keys }) => {
    await using watch = keys.watch({ key: 'b' });
    await watch.started;
    for (const key of ['a', 'b', 'b2', 'c']) await keys.put(key, 'x');
    await keys.put('b', 'y');
    assert.deepEqual(
      (await take(watch, 2)).map((change) => change.key),
      ['b', 'b'],
    );
  },
  'only deletions, only puts': async ({ keys }) => {
    await using deletions = keys.watch({ only: 'delete' });
    await using puts = keys.watch({ only: 'put' });
    await Promise.all([deletions.started, puts.started]);
    await keys.put('a', '1');
    await keys.delete('a');
    await keys.put('b', '1');
    await keys.delete('b');
    assert.deepEqual(
      (await take(deletions, 2)).map((change) => change.type + change.key),
      ['deletea', 'deleteb'],
    );
    assert.deepEqual(
      (await take(puts, 2)).map((change) => change.type + change.key),
      ['puta', 'putb'],
    );
  },
  'a transaction comes as one revision': async ({ client, keys }) => {
    await using watch = keys.watch();
    await watch.started;
    await client.txn({ do: [keys.ops.put('a', '1'), keys.ops.put('b', '2')] });
    await keys.put('c', '3');
    const [first, second] = await take(watch.revisions(), 2);
    assert.deepEqual(
      first!.changes.map((change) => change.key),
      ['a', 'b'],
    );
    assert.deepEqual(
      second!.changes.map((change) => change.key),
      ['c'],
    );
  },
  'many watches on one connection, each with its own keys': async ({ keys }) => {
    const watches = Array.from({ length: 50 }, (_, i) => keys.watch({ startsWith: `${i}/` }));
    await Promise.all(watches.map((watch) => watch.started));
    await Promise.all(watches.map((_, i) => keys.put(`${i}/x`, String(i))));
    const firsts = await Promise.all(watches.map(async (watch) => (await watch.next()).value?.entry?.value));
    assert.deepEqual(
      firsts,
      Array.from({ length: 50 }, (_, i) => String(i)),
    );
    for (const watch of watches) watch.close();
  },
  'values of the codec': async ({ keys }) => {
    const counts = keys.prefix('n/', json<number>());
    await using watch = counts.watch();
    await watch.started;
    await counts.put('a', 1);
    assert.equal((await watch.next()).value?.entry?.value, 1);
  },
  'a compacted revision is an error that says where to go on': async ({ client, keys }) => {
    const { revision } = await keys.put('a', '1');
    const last = await keys.put('a', '2');
    await client.rpc.kv.compact({ revision: last.revision });
    const error = await failureOf(keys.watch({ from: revision }).next());
    assert.equal(error.name, 'CompactedError');
    assert.equal(error['compactRevision'], last.revision);
  },
  'an aborted signal ends the iteration': async ({ keys }) => {
    const controller = new AbortController();
    const watch = keys.watch({ signal: controller.signal });
    await watch.started;
    const next = watch.next();
    controller.abort(new Error('enough'));
    const error = await failureOf(next);
    assert.equal(error.name, 'AbortError');
    assert.equal((error.cause as Error).message, 'enough');
  },
  'a closed watch is done': async ({ keys }) => {
    const watch = keys.watch();
    await watch.started;
    const next = watch.next();
    watch.close();
    assert.deepEqual(await next, { done: true, value: undefined });
    assert.deepEqual(await watch.next(), { done: true, value: undefined });
  },
  'a reader that rests misses nothing': async ({ keys }) => {
    await using watch = keys.watch();
    await watch.started;
    const count = 25_000;
    for (let i = 0; i < count; i += 100) {
      await Promise.all(Array.from({ length: 100 }, (_, k) => keys.put(String(i + k), '')));
    }
    const seen = await take(watch, count);
    assert.equal(new Set(seen.map((change) => change.key)).size, count);
    assert.ok(seen.every((change, i) => i === 0 || change.revision === seen[i - 1]!.revision + 1));
  },
  'an answer too large for one message comes whole': async ({ client, keys }) => {
    const { revision } = await keys.put('start', '');
    for (let i = 0; i < 8; i++) await keys.put(`large${i}`, 'x'.repeat(1_000_000));
    await using watch = keys.watch({ from: revision + 1 });
    const sizes = (await take(watch, 8)).map((change) => change.entry?.value.length);
    assert.deepEqual(sizes, Array(8).fill(1_000_000));
    await client.rpc.kv.compact({ revision });
  },
};

runScenarios('watches', scenarios);
