import assert from 'node:assert/strict';
import { json } from '../../../src/programs/exports/client.ts';
import { failureOf, runScenarios, type Scenarios } from './scenarios.ts';

const scenarios: Scenarios = {
  'without conditions it is done': async ({ client, keys }) => {
    const done = await client.txn({ do: [keys.ops.put('a', '1'), keys.ops.put('b', '2')] });
    assert.equal(done.succeeded, true);
    assert.equal((await keys.get('a'))?.modRevision, done.revision);
    assert.equal((await keys.get('b'))?.modRevision, done.revision);
  },
  'then or else, with the answers of each part': async ({ client, keys }) => {
    await keys.put('a', '1');
    const plan = {
      if: [keys.key('a').value('=', '1')],
      do: [keys.ops.put('a', '2', { previous: true }), keys.ops.get('a')],
      else: [keys.ops.get('a'), keys.ops.delete('a')],
    } as const;
    const first = await client.txn(plan);
    assert.ok(first.succeeded);
    assert.deepEqual([first.results[0]?.value, first.results[1]?.value], ['1', '2']);
    const second = await client.txn(plan);
    assert.ok(!second.succeeded);
    assert.deepEqual([second.results[0]?.value, second.results[1]], ['2', 1]);
  },
  'every condition on a key': async ({ client, keys }) => {
    const lease = await client.lease({ ttl: 60 });
    const { revision } = await keys.put('a', 'm', { lease });
    const a = keys.key('a');
    const none = keys.key('none');
    const holds = async (condition: ReturnType<typeof a.exists>) =>
      (await client.txn({ if: [condition] })).succeeded;
    const yes = [
      a.exists(),
      none.isAbsent(),
      a.value('=', 'm'),
      a.value('<', 'n'),
      a.value('>', 'l'),
      a.value('!=', 'x'),
      a.version('=', 1),
      a.createRevision('=', revision),
      a.modRevision('<', revision + 1),
      a.lease('=', lease),
      none.version('=', 0),
    ];
    const no = [
      a.isAbsent(),
      none.exists(),
      a.value('=', 'x'),
      a.version('>', 1),
      a.modRevision('!=', revision),
      a.lease('=', 1n),
    ];
    for (const [i, condition] of yes.entries()) assert.equal(await holds(condition), true, `condition ${i}`);
    for (const [i, condition] of no.entries()) assert.equal(await holds(condition), false, `condition ${i}`);
    await lease.revoke();
  },
  'an operator that does not exist is refused': ({ keys }) => {
    assert.throws(() => keys.key('a').version('==' as never, 1), { reason: 'INVALID_ARGUMENT' });
  },
  'keys of several types in one': async ({ client, keys }) => {
    const counts = keys.prefix('n/', json<number>());
    const done = await client.txn({
      do: [counts.ops.put('a', 1), keys.ops.put('t', 'x'), counts.ops.list()],
    });
    assert.ok(done.succeeded);
    assert.equal(done.results[2][0]?.value, 1);
  },
  'a key that is put twice is refused as a whole': async ({ client, keys }) => {
    const error = await failureOf(client.txn({ do: [keys.ops.put('a', '1'), keys.ops.put('a', '2')] }));
    assert.equal(error['reason'], 'DUPLICATE_KEY');
    assert.equal(error['mayHaveBeenDone'], false);
    assert.equal(await keys.get('a'), undefined);
  },
  'too many operations are refused': async ({ client, keys }) => {
    const many = Array.from({ length: 129 }, (_, i) => keys.ops.put(`k${i}`, 'x'));
    assert.equal((await failureOf(client.txn({ do: many })))['reason'], 'TOO_MANY_OPS');
  },
  'deleteAll within a transaction': async ({ client, keys }) => {
    await keys.put('a', '1');
    await keys.put('b', '1');
    const done = await client.txn({ do: [keys.ops.deleteAll(), keys.ops.list()] });
    assert.ok(done.succeeded);
    assert.equal(done.results[0], 2);
    assert.deepEqual(done.results[1], []);
  },
};

runScenarios('transactions', scenarios);
