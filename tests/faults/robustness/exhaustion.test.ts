import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { runCommand, skipUnless, skipWithoutServer } from '../../support/harness/index.ts';
import { whyNot } from './scarcity.ts';

/** A few rounds on every run; `npm run test:long -- exhaustion --resource NAME --rounds 100` for the full proof. */
const ROUNDS = 1;
const script = fileURLToPath(new URL('./exhaustion.ts', import.meta.url));

for (const resource of ['descriptors', 'threads', 'disk', 'memory'] as const) {
  const problem = whyNot(resource);
  const skip = skipWithoutServer('quoin') || skipUnless(problem === undefined, problem ?? '');
  test(`${ROUNDS} rounds without enough ${resource} lose nothing`, { skip }, async () => {
    const args = [script, '--resource', resource, '--rounds', `${ROUNDS}`];
    const result = await runCommand(process.execPath, args, { timeoutMs: 600_000 });
    assert.equal(result.code, 0, result.stdout + result.stderr);
    assert.match(result.stdout, /; [1-9]\d* writes acknowledged/);
  });
}
