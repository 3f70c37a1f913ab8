/** Real etcd and Quoin go through the same calls about alarms and upkeep; their responses must be equal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MaintenanceScenario } from '../../features/e2e/maintenance-scenario.ts';
import { MemberProcess, type Program, skipWithoutServer } from '../../support/harness/index.ts';

async function responsesOf(program: Program): Promise<readonly string[]> {
  const member = await MemberProcess.launch(program);
  try {
    return await MaintenanceScenario.run(member.endpoint);
  } finally {
    await member.stop('SIGKILL');
  }
}

test('alarms and maintenance calls respond as in etcd', {
  skip: skipWithoutServer('etcd') || skipWithoutServer('quoin'),
}, async () => {
  const [etcd, quoin] = [await responsesOf('etcd'), await responsesOf('quoin')];
  assert.deepEqual(quoin, etcd);
});
