import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { type PoolUse, ThreadPool } from './thread-pool.ts';

function open(threads: number) {
  const pool = new ThreadPool(threads);
  const begun: PoolUse[] = [];
  const fails: (() => void)[] = [];
  const add = (use: PoolUse, count: number): void => {
    const work = () =>
      new Promise((_, reject) => {
        begun.push(use);
        fails.push(reject);
      });
    for (let i = 0; i < count; i++) pool.run(use, work).catch(() => {});
  };
  return { begun, fails, add };
}

test('a use that hangs leaves threads for the others, and all together leave two', () => {
  const { begun, add } = open(8);
  add('backup', 10);
  assert.equal(begun.length, 2);
  add('hash', 10);
  add('lookup', 10);
  assert.deepEqual(begun, ['backup', 'backup', 'hash', 'hash', 'hash', 'hash']);
});

test('the uses take turns at a free slot, also after a failure', async () => {
  const { begun, fails, add } = open(1);
  add('hash', 3);
  add('lookup', 2);
  for (let i = 0; i < 5; i++) {
    assert.equal(begun.length, i + 1);
    fails[i]!();
    await turn();
  }
  assert.deepEqual(begun, ['hash', 'hash', 'lookup', 'hash', 'lookup']);
});
