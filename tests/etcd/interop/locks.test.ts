/** Real etcd and Quoin go through the same locks and elections; their responses must be equal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LocksScenario } from '../../features/e2e/locks-scenario.ts';
import { MemberProcess, type Program, skipWithoutServer } from '../../support/harness/index.ts';

async function responsesOf(program: Program): Promise<readonly string[]> {
  const member = await MemberProcess.launch(program, { flags: ['--bcrypt-cost=4'] });
  try {
    return await LocksScenario.run([member.endpoint]);
  } finally {
    await member.stop('SIGKILL');
  }
}

test('locks and elections respond as in etcd', {
  skip: skipWithoutServer('etcd') || skipWithoutServer('quoin'),
}, async () => {
  const [etcd, quoin] = await Promise.all([responsesOf('etcd'), responsesOf('quoin')]);
  assert.deepEqual(quoin, etcd);
});
