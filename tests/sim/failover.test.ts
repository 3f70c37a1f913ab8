/** Each incident of `npm run sim -- --failover`, with one seed. */
import assert from 'node:assert/strict';
import { test } from '../support/unhooked-test.js';
import { INCIDENT_NAMES, simulateFailover } from './failover/failover-run.js';

for (const [i, name] of INCIDENT_NAMES.entries()) {
  test(`failover: ${name}`, async () => {
    const seed = INCIDENT_NAMES.length + i;
    const { violation, answered } = await simulateFailover(seed);
    assert.equal(violation, undefined, `replay: npm run sim -- --seed ${seed} --failover`);
    assert.ok(answered > 0);
  });
}
