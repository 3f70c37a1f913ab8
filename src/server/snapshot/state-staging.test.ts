import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SNAPSHOT_COMMIT_BYTES } from '../limits.js';
import { commitGrowth } from './state-staging.js';

test('a snapshot of any size takes at most a few thousand transactions', () => {
  const GIGABYTE = 2 ** 30;
  assert.equal(commitGrowth(0), 1);
  assert.equal(commitGrowth(GIGABYTE / 4), 1, 'that of a small one is short');
  for (const [size, most] of [
    [GIGABYTE, 2600],
    [30 * GIGABYTE, 11_000],
  ] as const) {
    let commits = 0;
    for (let staged = 0; staged < size; commits++) staged += SNAPSHOT_COMMIT_BYTES * commitGrowth(staged);
    assert.ok(commits < most, `${commits} for ${size} bytes`);
  }
});
