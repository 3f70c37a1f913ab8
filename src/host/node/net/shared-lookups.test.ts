import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { ThreadPool } from '../thread-pool.ts';
import { SharedLookups } from './shared-lookups.ts';

/** One lookup runs at a time, beside one of a name that has timed out. Each counts as slow. */
function open() {
  const lookups = new SharedLookups(new ThreadPool(4), 0);
  const asked: { name: string; give(found: string[]): void; fail(code: string): void }[] = [];
  const get = (name: string) =>
    lookups
      .get(
        name,
        () => new Promise((give, reject) => asked.push({ name, give, fail: (code) => reject({ code }) })),
      )
      .catch(({ code }) => code);
  return { asked, get };
}

test('callers share a pending lookup, and a later caller asks again', async () => {
  const { asked, get } = open();
  const first = [get('a'), get('a'), get('a')];
  assert.equal(asked.length, 1);
  asked[0]!.give(['1']);
  assert.deepEqual(await Promise.all(first), [['1'], ['1'], ['1']]);
  const later = get('a');
  asked[1]!.give(['2']);
  assert.deepEqual(await later, ['2']);
});

test('the last good addresses count while a lookup is slow or times out, until the name is gone', async () => {
  const { asked, get } = open();
  void get('a');
  asked[0]!.give(['1']);
  await turn();
  assert.deepEqual([await get('a'), await get('a'), asked.length], [['1'], ['1'], 2]);
  asked[1]!.fail('EAI_AGAIN');
  await turn();
  assert.deepEqual(await get('a'), ['1']);
  asked[2]!.fail('ENOTFOUND');
  await turn();
  const gone = get('a');
  asked[3]!.fail('ENOTFOUND');
  assert.equal(await gone, 'ENOTFOUND');
});

test('names that have timed out share one thread, so a new name finds another', async () => {
  const { asked, get } = open();
  const dead = ['a', 'b', 'c'];
  for (const name of dead) {
    const result = get(name);
    asked.pop()!.fail('EAI_AGAIN');
    await result;
  }
  for (const name of dead) void get(name);
  await turn();
  void get('new');
  asked[0]!.fail('EAI_AGAIN');
  await turn();
  assert.deepEqual(
    asked.map(({ name }) => name),
    ['a', 'new', 'b'],
  );
});
