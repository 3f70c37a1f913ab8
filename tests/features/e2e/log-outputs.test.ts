/** What the surroundings of a member expect of its log. */
import assert from 'node:assert/strict';
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually, MemberProcess, tempDir } from '../../support/harness/index.ts';

test("the journal gets each line's priority, and a file the mode that the umask allows", async (t) => {
  const [log, other] = ['member.log', 'other'].map((name) => join(tempDir('log'), name)) as [string, string];
  // A flag without effect causes a warning.
  const flags = [`--log-outputs=systemd/journal,file://${log}`, '--max-wals=1'];
  const member = await MemberProcess.launch('quoin', { flags, env: { JOURNAL_STREAM: '1:1' } });
  t.after(() => member.kill9());
  await eventually(
    () => /^<4>\{"level":"warn"/m.test(member.log) && /^<6>\{"level":"info"/m.test(member.log),
  );
  writeFileSync(other, '');
  assert.equal(statSync(log).mode, statSync(other).mode);
});
