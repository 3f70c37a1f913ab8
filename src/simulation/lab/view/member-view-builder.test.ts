import assert from 'node:assert/strict';
import { test } from '../../../../tests/support/fixtures/unhooked-test.ts';
import { LabRun } from '../run/lab-run.ts';
import { labScript } from '../script/script.ts';

for (const losesUnsynced of [false, true]) {
  const crash = losesUnsynced ? 'a power failure' : 'a kill';
  test(`after ${crash} in the middle of a write, a member shows the log with which it starts`, async () => {
    let unsyncedAndKept = 0;
    for (let seed = 1; seed <= 8; seed++) {
      const run = await LabRun.create(labScript(seed, 3, { diskMs: 15 }));
      await run.runUntil({ pauseWhen: ({ members }) => members.every(({ state }) => state === 'up') });
      await run.runUntil({ ms: run.timeMs + 300 });
      const member = () => run.view().members[0]!;
      await run.act({ kind: 'put', via: 2, key: 'k', value: 'v' });
      await run.runUntil({ pauseWhen: () => member().lastIndex > member().durableIndex });
      await run.runUntil({ ms: run.timeMs + seed });
      const { durableIndex } = member();
      await run.act({ kind: 'crash', member: 1, losesUnsynced });
      const { log, term, vote, lastIndex } = member();
      await run.act({ kind: 'partition', groups: [[1], [2, 3]] });
      await run.act({ kind: 'restart', member: 1 });
      await run.runUntil({ pauseWhen: () => member().state === 'joining' });
      assert.deepEqual([log, term, vote], [member().log, member().term, member().vote], `seed ${seed}`);
      if (lastIndex > durableIndex) unsyncedAndKept++;
    }
    assert.ok(losesUnsynced || unsyncedAndKept > 0);
  });
}
