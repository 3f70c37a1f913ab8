import assert from 'node:assert/strict';
import { LabRun, SIZE_MAX, SIZE_MIN } from '../../../src/simulation/lab/index.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { whatIfScript } from './what-if-script.ts';

for (const role of ['leader', 'follower'] as const) {
  test(`a cluster that loses its ${role} still accepts a write`, async () => {
    for (const size of [SIZE_MIN, SIZE_MAX]) {
      const { script, startMs } = await whatIfScript(size, role);
      const run = await LabRun.create(script);
      await run.runUntil({ ms: startMs });
      const before = run.view().members;
      await run.runUntil({ ms: startMs + 4_000 });
      const lost = run.view().members.filter(({ state }) => state !== 'up');
      assert.deepEqual(
        lost.map((member) => before.find(({ id }) => id === member.id)?.role),
        [role],
      );
      assert.deepEqual(
        run.view().operations.map(({ status }) => status),
        ['answered'],
      );
    }
  });
}
