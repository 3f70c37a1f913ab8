import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from './prng.ts';
import { RecentMap } from './recent-map.ts';

test('agrees with a map, whatever stays and whatever goes', () => {
  const seed = Number(process.env['SEED'] ?? 20261223);
  console.log(`SEED=${seed}`);
  const prng = new Prng(seed);
  for (const base of [1, 2 ** 31 - 500, 2 ** 51]) {
    const recent = new RecentMap<string>();
    const model = new Map<number, string>();
    let next = base;
    for (let i = 0; i < 30_000; i++) {
      if (prng.chance(0.52)) {
        next += prng.between(1, 3);
        recent.add(next, `${i}`);
        model.set(next, `${i}`);
      } else if (model.size > 0) {
        const isOld = prng.chance(0.001);
        const key = isOld ? [...model.keys()][0]! : next - prng.below(40);
        assert.equal(recent.get(key), model.get(key));
        assert.equal(recent.delete(key), model.delete(key));
      }
      assert.equal(recent.size, model.size);
    }
    assert.deepEqual(recent.entries(), [...model]);
    assert.ok(model.size > 5000, 'more than there are places');
    recent.clear();
    assert.deepEqual([recent.size, recent.entries(), recent.get(next)], [0, [], undefined]);
  }
});
