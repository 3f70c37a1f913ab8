/** A stopped member's log as text, and its state as a snapshot file for Quoin and for real etcd. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  findEtcdProgram,
  freePort,
  MemberProcess,
  type Program,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  tempDir,
} from '../../support/harness/index.ts';

const quoinutl = join(REPOSITORY_ROOT, 'bin', 'quoinutl');

async function ok(path: string, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await runCommand(path, args, { timeoutMs: 60_000 });
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
  return stdout;
}

describe('a stopped member', { skip: skipWithoutServer('quoin') }, () => {
  let member: MemberProcess;
  let hash: number;

  before(async () => {
    member = await MemberProcess.launch('quoin');
    {
      await using client = connect({ endpoints: [member.endpoint] });
      await client.put('a', '1');
      await client.put('b', 'x'.repeat(100));
      await client.delete('a');
      await client.rpc.kv.txn({
        compare: [{ key: Buffer.from('b'), target: 0, result: 0, version: 1 }],
        success: [{ requestPut: { key: Buffer.from('c'), value: Buffer.from('\n') } }],
      });
      await client.rpc.auth.userAdd({ name: 'root', password: 'secret' });
      await client.rpc.auth.roleAdd({ name: 'a\u009b2J' });
      hash = (await client.rpc.maintenance.hashKv({})).hash;
    }
    await member.kill9();
  });
  after(() => member.stop());

  test('its log reads as requests, by index and kind', async () => {
    const text = await ok(quoinutl, 'wal', 'dump', '--data-dir', member.dataDir, '--from', '4');
    const lines = text.trimEnd().split('\n');
    const words = lines.map((line) => line.split('\t'));
    assert.deepEqual(
      words.map(([index]) => index),
      lines.map((_, i) => String(4 + i)),
    );
    // The leader has the cluster's version agreed upon as soon as it can.
    const clients = words.filter(([, , kind]) => kind !== 'cluster-version');
    const requests = clients.map(([, , kind, what]) => `${kind} ${what}`);
    assert.deepEqual(requests.slice(0, 4), [
      'put "a" = "1"',
      `put "b" = "${'x'.repeat(48)}"... (100 bytes)`,
      'delete-range "a"',
      'txn if version("b") = 1: put "c" = "\\n"',
    ]);
    assert.match(requests[4]!, /^auth-user-add /);
    assert.match(requests[5]!, /^auth-role-add .*a\\xc2\\x9b2J/);
    const first = clients[0]![0]!;
    const json = await ok(
      quoinutl,
      ...['wal', 'dump', '-w', 'json', '--data-dir', member.dataDir, '--kind', 'put', '--to', first],
    );
    assert.deepEqual(JSON.parse(json), [
      { index: Number(first), term: 2, kind: 'put', request: { key: 'YQ==', value: 'MQ==' } },
    ]);
    assert.doesNotMatch(
      await ok(quoinutl, 'wal', 'dump', '-w', 'json', '--data-dir', member.dataDir),
      /assword/,
    );
  });

  for (const program of ['quoin', 'etcd'] satisfies Program[]) {
    test(`${program} restores an exported snapshot`, { skip: skipWithoutServer(program) }, async () => {
      const folder = tempDir('export');
      const [file, dataDir] = [join(folder, 'exported.db'), join(folder, 'data')];
      await ok(quoinutl, 'export', file, '--data-dir', member.dataDir);
      const tool = program === 'quoin' ? quoinutl : findEtcdProgram('etcdutl')!;
      const peerPort = await freePort();
      const url = `http://127.0.0.1:${peerPort}`;
      const cluster = [
        '--name',
        'm1',
        '--initial-cluster',
        `m1=${url}`,
        '--initial-advertise-peer-urls',
        url,
      ];
      await ok(tool, 'snapshot', 'restore', file, '--data-dir', dataDir, ...cluster, '--bump-revision=0');
      const restored = await MemberProcess.launch(program, { dataDir, peerPort, name: 'm1' });
      await using client = connect({ endpoints: [restored.endpoint] });
      assert.equal((await client.rpc.maintenance.hashKv({})).hash, hash);
      await restored.stop();
    });
  }
});
