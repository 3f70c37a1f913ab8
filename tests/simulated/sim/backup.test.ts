/** A few seeds with a continuous backup. */
import assert from 'node:assert/strict';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { simulateBackup } from './backup/backup-run.ts';
import { overusedExemptions } from './backup/exemptions.ts';

test('restores equal the model under faults, and the runs are deterministic', async () => {
  let restores = 0;
  for (let seed = 1; seed <= 4; seed++) {
    const { violation, hash, backup } = await simulateBackup(seed);
    assert.equal(violation, undefined, `replay: npm run sim -- --seed ${seed} --backup`);
    assert.equal((await simulateBackup(seed)).hash, hash);
    restores += backup['restores'] ?? 0;
  }
  assert.ok(restores > 20);
});

test('an exemption fails a run only if implausibly many seeds use it', () => {
  assert.deepEqual(overusedExemptions({ 'unseen shared timeline': 1 }, 41, 1), []);
  assert.deepEqual(overusedExemptions({ 'unseen shared timeline': 10 }, 1, 80), []);
  assert.deepEqual(overusedExemptions({ 'unseen shared timeline': 11 }, 1, 80), [
    '11 of 80 seeds use the exemption "unseen shared timeline", and at most 10 may',
  ]);
});

test("the gate's seeds get no allowance for chance", () => {
  assert.deepEqual(overusedExemptions({ 'expired branch': 1, 'standby in a fork': 1 }, 1, 40), [
    '1 of 40 seeds use the exemption "expired branch", and at most 0 may',
  ]);
});
