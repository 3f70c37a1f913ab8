/** A few seeds on slow disks and links. */
import assert from 'node:assert/strict';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { simulateLatency } from './latency/latency-run.ts';
import { SITUATIONS } from './latency/plan.ts';

for (const situation of ['the backend has a backlog', 'compactions fall behind'] as const) {
  test(`when ${situation}, the leader holds proposals, and the run is deterministic`, async () => {
    const seed = 2 * SITUATIONS.length + SITUATIONS.indexOf(situation);
    const { violation, hash, holds, leases } = await simulateLatency(seed);
    assert.equal(violation, undefined, `replay: npm run sim -- --seed ${seed} --latency`);
    assert.ok(holds > 0 && leases.renewed > 0 && leases.ended > 0);
    assert.equal((await simulateLatency(seed)).hash, hash);
  });
}
