import assert from 'node:assert/strict';
import { json } from '../../../src/programs/exports/client.ts';
import { failureOf, runScenarios, type Scenarios } from './scenarios.ts';

const scenarios: Scenarios = {
  'what it puts is written together': async ({ keys }) => {
    const given = await keys.transaction(async (tx) => {
      await tx.put('a', '1');
      await tx.put('b', '2');
      return 'done';
    });
    assert.equal(given, 'done');
    assert.equal((await keys.get('a'))?.modRevision, (await keys.get('b'))?.modRevision);
  },
  'money is neither made nor lost': async ({ keys }) => {
    const accounts = keys.prefix('accounts/', json<number>());
    for (const name of ['a', 'b', 'c']) await accounts.put(name, 100);
    const transfer = (from: string, to: string, amount: number) =>
      accounts.transaction(async (tx) => {
        const [source, target] = [await tx.get(from), await tx.get(to)];
        await tx.put(from, source!.value - amount);
        await tx.put(to, target!.value + amount);
      });
    const names = ['a', 'b', 'c'];
    await Promise.all(Array.from({ length: 20 }, (_, i) => transfer(names[i % 3]!, names[(i + 1) % 3]!, i)));
    const values = (await accounts.list().toArray()).map((entry) => entry.value);
    assert.equal(
      values.reduce((sum, value) => sum + value),
      300,
    );
  },
  'it sees what it has written': async ({ keys }) => {
    await keys.put('a', '1');
    await keys.put('b', '1');
    await keys.transaction(async (tx) => {
      await tx.put('a', '2');
      await tx.delete('b');
      await tx.put('c', '3');
      assert.equal((await tx.get('a'))?.value, '2');
      assert.equal(await tx.get('b'), undefined);
      assert.deepEqual(
        (await tx.list()).map((entry) => entry.key + entry.value),
        ['a2', 'c3'],
      );
    });
    assert.deepEqual(await keys.keys(), ['a', 'c']);
  },
  'all reads are of one revision': async ({ keys }) => {
    await keys.put('a', '1');
    await keys.put('b', '1');
    const seen = await keys.transaction(async (tx) => {
      const a = await tx.get('a');
      await keys.put('b', '2');
      return [a?.value, (await tx.get('b'))?.value];
    });
    assert.deepEqual(seen, ['1', '1']);
  },
  'a change of what was read runs it again': async ({ keys }) => {
    await keys.put('a', '1');
    let runs = 0;
    await keys.transaction(async (tx) => {
      const a = await tx.get('a');
      if (++runs === 1) await keys.put('a', '5');
      await tx.put('b', `${a?.value}!`);
    });
    assert.equal(runs, 2);
    assert.equal((await keys.get('b'))?.value, '5!');
  },
  'so does a key that appears, or vanishes, in a list': async ({ keys }) => {
    await keys.put('l/a', '1');
    for (const disturb of [() => keys.put('l/b', '1'), () => keys.delete('l/a')]) {
      let runs = 0;
      await keys.transaction(async (tx) => {
        const count = (await tx.in(keys.prefix('l/')).list()).length;
        if (++runs === 1) await disturb();
        await tx.put('count', String(count));
      });
      assert.equal(runs, 2);
      assert.equal((await keys.get('count'))?.value, String(await keys.count({ startsWith: 'l/' })));
    }
  },
  'keys of several types': async ({ keys }) => {
    const numbers = keys.prefix('n/', json<number>());
    await keys.transaction(async (tx) => {
      await tx.in(numbers).put('a', 1);
      await tx.put('t', 'x');
    });
    assert.equal((await numbers.get('a'))?.value, 1);
  },
  'an error within it writes nothing': async ({ keys }) => {
    const failed = keys.transaction(async (tx) => {
      await tx.put('a', '1');
      throw new Error('no');
    });
    assert.equal((await failureOf(failed)).message, 'no');
    assert.equal(await keys.get('a'), undefined);
  },
  'it gives up when its time is over': async ({ keys }) => {
    const hopeless = keys.transaction(
      async (tx) => {
        await tx.get('a');
        await keys.put('a', 'x');
        await tx.put('a', 'y');
      },
      { timeoutMs: 300 },
    );
    const error = await failureOf(hopeless);
    assert.ok(
      error['reason'] === 'CONFLICT' || error['reason'] === 'DEADLINE_EXCEEDED',
      String(error['reason']),
    );
  },
  'its signal ends it': async ({ keys }) => {
    const signal = AbortSignal.abort();
    assert.equal((await failureOf(keys.transaction(async () => 1, { signal }))).name, 'AbortError');
  },
};

runScenarios('transactions as functions', scenarios);
