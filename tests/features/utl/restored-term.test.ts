/** The Raft term after a restore. Patroni refuses a cluster whose term is below one that it has seen for the same cluster ID. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ClusterProcess, eventually, tempDir } from '../../support/harness/index.ts';
import { archiveAt, archived, bytes, clientOf, restoreFlagsOf, succeeds } from '../backup/support.ts';

const BILLION = 1_000_000_000;

async function clusterOf(t: TestContext, size: number, ...flags: string[]) {
  const cluster = await ClusterProcess.launch('quoin', { size, flags, token: 'etcd-cluster' });
  t.after(() => cluster.stop());
  const { members } = cluster;
  const write = async () => {
    const client = clientOf(members);
    return (await eventually(() => client.rpc.kv.put({ key: bytes('key') })).finally(() => client.close()))
      .header!;
  };
  const save = async (): Promise<string> => {
    const file = join(tempDir('saved'), 'snapshot.db');
    await succeeds('quoinctl', [`--endpoints=${members[0]!.endpoint}`, 'snapshot', 'save', file]);
    return file;
  };
  /** Returns the header of the first write to the restored cluster. */
  const restore = async (...command: string[]) => {
    await Promise.all(members.map((member) => member.kill9()));
    for (const member of members) {
      rmSync(member.dataDir, { recursive: true });
      await succeeds('quoinutl', [...command, ...restoreFlagsOf(member)]);
    }
    await cluster.start();
    return write();
  };
  return { cluster, write, save, restore };
}

const bump = (amount: number): string[] => [`--bump-revision=${amount}`, '--mark-compacted'];

test('three restored members keep their cluster ID, and have a far higher term', async (t) => {
  const { cluster, write, save, restore } = await clusterOf(t, 3);
  const before = await write();
  const after = await restore('snapshot', 'restore', await save());
  assert.equal(after.clusterId, before.clusterId);
  assert.ok(after.raftTerm > before.raftTerm + BILLION - 100, `${after.raftTerm}`);
  await (await cluster.leader()).kill9();
  assert.ok((await write()).raftTerm > after.raftTerm);
});

test('the term rises again with each restore that raises the revision', async (t) => {
  const { write, save, restore } = await clusterOf(t, 1);
  await write();
  const first = await save();
  const terms = [(await restore('snapshot', 'restore', first, ...bump(1))).raftTerm];
  const second = await save();
  assert.ok((await restore('snapshot', 'restore', first, ...bump(1000))).raftTerm > terms[0]! + 900);
  // The second file shows the first restore by its term. The first file shows neither, so only the bump can.
  terms.push((await restore('snapshot', 'restore', second, ...bump(1))).raftTerm);
  terms.push((await restore('snapshot', 'restore', first, ...bump(5 * BILLION))).raftTerm);
  assert.deepEqual(
    terms.map((term) => Math.floor(term / BILLION)),
    [1, 2, 6],
  );
  assert.equal((await restore('snapshot', 'restore', first, '--bump-revision=0')).raftTerm, 2);
});

test('a restore from an archive raises the term, also by way of a file', async (t) => {
  const archive = tempDir('archive');
  const { cluster, write, restore } = await clusterOf(t, 1, `--backup-url=${archive}`);
  await archived(await archiveAt(archive), (await write()).revision);
  const file = join(tempDir('restored'), 'snapshot.db');
  await succeeds('quoinutl', ['restore', `--from=${archive}`, `--output=${file}`]);
  cluster.members[0]!.addFlags('--backup-url=');
  assert.ok((await restore('restore', `--from=${archive}`)).raftTerm > BILLION);
  assert.ok((await restore('snapshot', 'restore', file, '--bump-revision=0')).raftTerm > BILLION);
});
