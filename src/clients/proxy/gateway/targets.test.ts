import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { type Target, Targets } from './targets.ts';

const target = (host: string, priority = 0, weight = 0): Target => ({ host, port: 1, priority, weight });
const NONE: ReadonlySet<Target> = new Set();

function randomOf(seed: number): { float(): number; bytes(): never } {
  const prng = new Prng(seed);
  return {
    float: () => prng.below(1_000_000) / 1_000_000,
    bytes: () => {
      throw new Error('no bytes are drawn');
    },
  };
}

test('targets without weights are used in rotation', () => {
  const targets = new Targets([target('a'), target('b'), target('c')], randomOf(1));
  const picked = Array.from({ length: 6 }, () => targets.pick(NONE)!.host);
  assert.deepEqual(picked, ['a', 'b', 'c', 'a', 'b', 'c']);
});

test('one that failed is taken only when no other is left', () => {
  const [a, b] = [target('a'), target('b')];
  const targets = new Targets([a, b], randomOf(1));
  assert.equal(targets.noteFailed(a), true);
  assert.equal(targets.noteFailed(a), false);
  assert.equal(targets.pick(NONE), b);
  assert.equal(targets.pick(NONE), b);
  assert.equal(targets.pick(new Set([b])), a);
  assert.equal(targets.pick(new Set([a, b])), undefined);
  assert.equal(targets.noteReached(a), true);
  assert.deepEqual(new Set([targets.pick(NONE), targets.pick(NONE)]), new Set([a, b]));
});

test('the lowest priority takes all, by weight, until it fails', () => {
  const [heavy, light, spare] = [target('heavy', 1, 90), target('light', 1, 10), target('spare', 2, 50)];
  const targets = new Targets([spare, heavy, light], randomOf(7));
  const counts = new Map<Target, number>();
  for (let i = 0; i < 1000; i++) {
    const picked = targets.pick(NONE)!;
    counts.set(picked, (counts.get(picked) ?? 0) + 1);
  }
  assert.equal(counts.has(spare), false);
  assert.ok(counts.get(heavy)! > 850 && counts.get(heavy)! < 950, `${counts.get(heavy)} of 1000`);
  targets.noteFailed(heavy);
  targets.noteFailed(light);
  assert.equal(targets.pick(NONE), spare);
});
