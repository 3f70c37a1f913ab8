import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MEASURES, type Measure } from './reading.ts';
import { runRounds, TOLERANCES } from './rounds.ts';

/** The second of two processes has these values of one measure. */
async function judge(valueAt: (round: number) => number, measure: Measure = 'malloc') {
  let round = 0;
  const { rounds, slopes } = await runRounds(
    async () => [TOLERANCES, { ...TOLERANCES, [measure]: valueAt(round++) }],
    6,
    TOLERANCES,
  );
  return { rounds, ...slopes.find((slope) => slope.subject === 1 && slope.measure === measure)! };
}

const noise = (round: number): number => ((round * 7919) % 5) * 10_000;

test('a slope that persists fails, in each measure', async () => {
  for (const measure of MEASURES) {
    const leak = 2 * TOLERANCES[measure];
    const { isRising, growth } = await judge((round) => round * leak, measure);
    assert.deepEqual([isRising, growth], [true, leak]);
  }
});

test('a leak in steps or under peaks fails, and so does one beside a release', async () => {
  assert.ok((await judge((round) => round * 1e5 + (round < 4 ? 1e7 : 0))).isRising);
  assert.ok((await judge((round) => Math.floor(round / 3) * 1e6)).isRising);
  assert.ok((await judge((round) => round * 1e5 + (round % 3 === 0 ? 1e8 : 0))).isRising);
});

test('a table that grows in ever larger and rarer steps fails', async () => {
  for (const factor of [1.5, 2]) {
    for (const leak of [1e5, 1e6, 1e7]) {
      const capacity = (round: number) =>
        factor ** Math.ceil(Math.log((round + 1) * leak) / Math.log(factor));
      assert.ok((await judge(capacity, 'heap')).isRising, `${leak} bytes in steps of ${factor}`);
    }
  }
});

test('noise, a single step, a cache that fills and one that is emptied pass', async () => {
  const shapes: ((round: number) => number)[] = [
    noise,
    (round) => (round < 4 ? 0 : 1e7),
    (round) => Math.min(round, 15) * 1e6,
    (round) => (round % 12) * 1e6,
  ];
  for (const shape of shapes) assert.equal((await judge(shape)).isRising, false, `${shape}`);
  assert.equal((await judge(() => 0)).rounds, 6);
});

test('a leak of the reported resolution fails, also beside noise or shrinking memory', async () => {
  for (const shape of [() => 0, noise, (round: number) => -round * 1e5]) {
    const { resolution } = await judge(shape);
    assert.ok((await judge((round) => shape(round) + round * resolution)).isRising, `${shape}`);
  }
});
