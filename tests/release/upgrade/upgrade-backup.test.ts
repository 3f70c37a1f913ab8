/** Members, a standby and the tools of the last release beside new members, on one archive. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { currentOf, summarizeAll } from '../../../src/member/backup/index.ts';
import { releasedProgram } from '../../faults/robustness/released-program.ts';
import {
  archiveAt,
  archived,
  bytes,
  clientOf,
  FAST_ELECTIONS,
  metricOf,
  succeeds,
} from '../../features/backup/support.ts';
import {
  ClusterProcess,
  eventually,
  findServer,
  MemberProcess,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';

test('a backup continues through a rolling upgrade from the last release and back', async (t) => {
  const released = releasedProgram();
  const folder = tempDir('archive');
  const archive = await archiveAt(folder);
  const flags = [
    ...FAST_ELECTIONS,
    `--backup-url=${folder}`,
    '--backup-interval=200ms',
    '--backup-base-interval=3s',
  ];
  const cluster = await ClusterProcess.prepare('quoin', { flags });
  const standby = await MemberProcess.prepare('quoin', {
    path: released,
    flags: ['--standby', `--restore-from=${folder}`],
  });
  const client = clientOf(cluster.members);
  t.after(async () => {
    client.close();
    await Promise.all([cluster.stop(), standby.kill9()]);
  });
  let revision = 0;
  const write = async (segments: number): Promise<void> => {
    for (let i = 0; i < segments; i++) {
      revision = (await eventually(() => client.rpc.kv.put({ key: bytes('key') }))).header!.revision;
      await archived(archive, revision);
    }
  };
  for (const member of cluster.members) member.replaceProgram(released);
  await cluster.start();
  await write(5);
  await standby.start();
  const ids = await archive.timelineIds();
  for (const program of [findServer('quoin')!, released]) {
    for (const member of cluster.members) {
      await member.stop();
      member.replaceProgram(program);
      await member.start();
      await write(5);
    }
    await eventually(async () => {
      await write(1);
      assert.ok(
        !(await archive.segments(currentOf(await summarizeAll(archive))[0]!.id, 0, 1).next()).done,
        'nothing is merged',
      );
    });
    await eventually(async () => assert.equal(await metricOf(standby, 'quoin_standby_revision'), revision));
  }
  await cluster.stop('SIGTERM');
  assert.deepEqual(await archive.timelineIds(), ids);
  assert.equal(currentOf(await summarizeAll(archive)).length, 1);
  const verify = ['backup', 'verify', `--from=${folder}`];
  const intact = new RegExp(`intact[\\s\\S]*to revision ${revision} `);
  assert.match(await succeeds('quoinutl', verify), intact);
  assert.match(
    (await runCommand(join(dirname(released), 'quoinutl'), verify, { timeoutMs: 90_000 })).stdout,
    intact,
  );
});
