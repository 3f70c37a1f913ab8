import assert from 'node:assert/strict';
import { LabRun, RANDOM_SCRIPT_MS, randomScript } from '../../../src/simulation/lab/index.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { t } from '../i18n/index.ts';
import { resultText } from './operation-text.ts';

test('every error that the clients of random runs get has an explanation', async () => {
  const errors = new Set<string>();
  for (let seed = 1; seed <= 10; seed++) {
    const run = await LabRun.create(randomScript(seed));
    await run.runUntil({ ms: RANDOM_SCRIPT_MS + 7000 });
    for (const operation of run.view().operations.filter(({ status }) => status === 'refused')) {
      errors.add(operation.result);
      assert.notEqual(resultText(operation), t('refusal.other'), operation.result);
    }
  }
  assert.ok(errors.size >= 2);
});
