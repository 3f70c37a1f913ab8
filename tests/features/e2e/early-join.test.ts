/** A cluster agrees on its first version only when all members answer. */
import { test } from 'node:test';
import { ClusterProcess, skipWithoutServer } from '../../support/harness/index.ts';

const skip = skipWithoutServer('quoin');

test('a member joins a cluster of which one founder has never run', { skip }, async (t) => {
  const cluster = await ClusterProcess.prepare('quoin', { flags: ['--strict-reconfig-check=false'] });
  t.after(() => cluster.stop());
  await Promise.all(cluster.members.slice(0, 2).map((member) => member.start()));
  const joiner = await cluster.add(cluster.members[0]!);
  await joiner.start();
  await cluster.agree();
});
