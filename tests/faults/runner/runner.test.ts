import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { test } from 'node:test';
import {
  MemberProcess,
  programUnderTest,
  removeDir,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';
import { Load } from './load.ts';
import { runFaults } from './runner.ts';

const program = programUnderTest();
const skip = skipWithoutServer(program);
const seed = Number(process.env['QUOIN_SEED'] ?? 1);

test('the runner reports an acknowledged write that a member has lost', { skip }, async (t) => {
  const member = await MemberProcess.launch(program);
  t.after(() => member.kill9());
  const load = new Load({ seed, program, members: () => [member], clients: 0, thinkMsMax: 0 });
  const copy = tempDir('earlier');
  const loseWrite = async (): Promise<void> => {
    await member.kill9();
    cpSync(member.dataDir, copy, { recursive: true });
    await member.start();
    await load.write();
    await member.kill9();
    removeDir(member.dataDir);
    cpSync(copy, member.dataDir, { recursive: true });
    await member.start();
  };
  const { problems } = await runFaults({ load, rounds: 1, faults: [['lose a write', loseWrite]] });
  assert.match(problems[0] ?? '', /acknowledged writes are lost: m1 is back at revision 1 of/);
  assert.match(
    problems.slice(1).join(),
    /request \d+ .* was answered at revision/,
    'the checker finds it too',
  );
});
