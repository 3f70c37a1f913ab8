import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LabRun, labScript } from '../../../src/simulation/lab/index.ts';
import { columnsOf } from './columns.ts';

async function withWrites(): Promise<LabRun> {
  const run = await LabRun.create(labScript(7, 5));
  await run.runUntil({ ms: 3000 });
  const leader = run.view().members.find(({ role }) => role === 'leader')!.id;
  for (const value of ['a', 'bb', 'ccc']) {
    await run.act({ kind: 'put', via: leader, key: 'x', value });
    await run.runUntil({ ms: run.timeMs + 200 });
  }
  return run;
}

test("the cluster's setup is one column, and each write has a column as wide as its text", async () => {
  const run = await withWrites();
  const { members } = run.view();
  const [setup, ...writes] = columnsOf(members);
  assert.deepEqual([setup!.from, setup!.to], [1, members[0]!.lastIndex - 3]);
  assert.deepEqual(
    writes.map(({ from, to, letters }) => [to - from, letters]),
    [
      [0, 3],
      [0, 4],
      [0, 5],
    ],
  );
  assert.deepEqual(columnsOf((await LabRun.create(labScript(7, 5))).view().members), []);
});
