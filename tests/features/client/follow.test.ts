import assert from 'node:assert/strict';
import { json, type Keyspace } from '../../../src/programs/exports/client.ts';
import { failureOf, runScenarios, type Scenarios, take } from './scenarios.ts';

async function fill(keys: Keyspace<string>): Promise<void> {
  await keys.put('a', '1');
  await keys.put('b', '2');
}

const scenarios: Scenarios = {
  'it has what there is': async ({ keys }) => {
    await fill(keys);
    await using map = await keys.follow();
    assert.deepEqual(
      [...map],
      [
        ['a', '1'],
        ['b', '2'],
      ],
    );
    assert.equal(map.size, 2);
    assert.equal(map.get('a'), '1');
    assert.equal(map.has('c'), false);
    assert.deepEqual([...map.values()], ['1', '2']);
    assert.equal(map.entry('a')?.version, 1);
  },
  'an empty prefix is an empty map': async ({ keys }) => {
    await using map = await keys.follow();
    assert.equal(map.size, 0);
    assert.ok(map.revision > 0);
  },
  'it follows, and tells each change as before and after': async ({ keys }) => {
    await fill(keys);
    await using map = await keys.follow();
    const changes = map.changes();
    await keys.put('a', '1b');
    await keys.delete('b');
    const { revision } = await keys.put('c', '3');
    const steps = await take(changes, 3);
    assert.deepEqual(
      steps
        .flatMap((step) => step.changes)
        .map(({ key, before, after }) => [key, before?.value, after?.value]),
      [
        ['a', '1', '1b'],
        ['b', '2', undefined],
        ['c', undefined, '3'],
      ],
    );
    assert.equal(map.revision, revision);
    assert.deepEqual(
      [...map],
      [
        ['a', '1b'],
        ['c', '3'],
      ],
    );
  },
  'a transaction is one step': async ({ client, keys }) => {
    await using map = await keys.follow();
    const changes = map.changes();
    await client.txn({ do: [keys.ops.put('a', '1'), keys.ops.put('b', '1')] });
    const [step] = await take(changes, 1);
    assert.equal(step!.changes.length, 2);
  },
  'until a condition holds': async ({ keys }) => {
    await using map = await keys.follow();
    const there = map.until((now) => now.get('ready') === 'yes');
    await keys.put('ready', 'no');
    await keys.put('ready', 'yes');
    assert.equal((await there).get('ready'), 'yes');
  },
  'values of a codec; one that is malformed harms nobody else': async ({ keys }) => {
    await keys.put('n/bad', '{');
    const numbers = keys.prefix('n/', json<number>());
    await numbers.put('good', 1);
    await using map = await numbers.follow();
    assert.equal(map.get('good'), 1);
    assert.throws(() => map.get('bad'), { reason: 'INVALID_VALUE' });
    await numbers.put('bad', 2);
    await map.until((now) => now.entry('bad')?.version === 2);
    assert.equal(map.get('bad'), 2);
  },
  'a reader that rests gets the sum of what happened': async ({ keys }) => {
    await using map = await keys.follow();
    const changes = map.changes();
    for (let i = 0; i < 3000; i += 50) {
      await Promise.all(Array.from({ length: 50 }, (_, k) => keys.put(`k${(i + k) % 10}`, String(i + k))));
    }
    await keys.put('end', 'x');
    await map.until((now) => now.has('end'));
    const rebuilt = new Map<string, string>();
    let steps = 0;
    while (!rebuilt.has('end')) {
      const { value: step } = await changes.next();
      steps++;
      for (const { key, before, after } of step!.changes) {
        assert.equal(rebuilt.get(key), before?.value);
        if (after === undefined) rebuilt.delete(key);
        else rebuilt.set(key, after.value);
      }
    }
    assert.ok(steps < 3001, `${steps} steps`);
    assert.deepEqual(rebuilt, new Map(map));
  },
  'it ends with its signal': async ({ keys }) => {
    const controller = new AbortController();
    const map = await keys.follow({ signal: controller.signal });
    const next = map.changes().next();
    controller.abort();
    assert.equal((await failureOf(next)).name, 'AbortError');
    assert.equal((map.error as Error).name, 'AbortError');
  },
  'a closed map stays as it was': async ({ keys }) => {
    await fill(keys);
    const map = await keys.follow();
    const changes = map.changes();
    map.close();
    await keys.put('c', '3');
    assert.equal((await changes.next()).done, true);
    assert.equal(map.size, 2);
  },
};

runScenarios('followed maps', scenarios);
