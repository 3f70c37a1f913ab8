/** Requests that are applied in slices of a few keys, with reads, watches, faults and restarts between them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from '../../../src/simulation/sim/index.ts';
import { environment } from './environment.ts';

const SEEDS = [1, 2];
const MINUTES = 0.25;

test('no client sees a partly applied request, whatever happens between its slices', async () => {
  for (const seed of SEEDS) {
    const result = await simulate({ seed, minutes: MINUTES, sliceKeys: 2, ...environment });
    assert.equal(
      result.violation,
      undefined,
      `npm run sim -- --seed ${seed} --minutes ${MINUTES} --slice-keys 2`,
    );
    assert.ok(result.answered > 0);
  }
});
