/** Real etcd and Quoin go through the same calls; their responses must be equal. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AuthScenario } from '../../features/e2e/auth-scenario.ts';
import { MemberProcess, type Program, skipWithoutServer } from '../../support/harness/index.ts';

/** 3.5.30 takes the open end for a single key, and so lets a user watch everything; later versions do not. */
const LEAK_OF_ETCD = 'u watches from a: OK [true,false,""]';

async function responsesOf(program: Program): Promise<readonly string[]> {
  const member = await MemberProcess.launch(program, { flags: ['--bcrypt-cost=4'] });
  try {
    return await AuthScenario.run(member.endpoint);
  } finally {
    await member.stop('SIGKILL');
  }
}

test('auth responds as in etcd', {
  skip: skipWithoutServer('etcd') || skipWithoutServer('quoin'),
}, async () => {
  const [etcd, quoin] = [await responsesOf('etcd'), await responsesOf('quoin')];
  assert.deepEqual(
    quoin.filter((_line, i) => etcd[i] !== LEAK_OF_ETCD),
    etcd.filter((line) => line !== LEAK_OF_ETCD),
  );
});
