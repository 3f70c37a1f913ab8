/** The last release reads the snapshots and backups of this one. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import type { Rpcs } from '../../../src/clients/client/index.ts';
import type { LogOutline } from '../../../src/member/server/incarnation/log-outline.ts';
import { untilEqual } from '../../etcd/mixed/equality.ts';
import { releasedProgram } from '../../faults/robustness/released-program.ts';
import {
  archiveAt,
  archived,
  bytes,
  clientOf,
  restoreFlagsOf,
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

/** A leaf of its own would be half empty. */
const VALUE_BYTES = 4200;
const KEYS = 100;

async function fill({ kv }: Rpcs): Promise<void> {
  const success = Array.from({ length: KEYS }, (_, i) => ({
    requestPut: { key: bytes(`key${i}`), value: new Uint8Array(VALUE_BYTES).fill(i) },
  }));
  await eventually(() => kv.txn({ success }));
}

/** The sizes of the snapshots that the members have delivered. */
function sentBy(members: readonly MemberProcess[]): number[][] {
  const linesOf = ({ log }: MemberProcess) =>
    log.split('\n').filter((line) => line.includes('"sent database snapshot"'));
  return members.map((member) => linesOf(member).map((line) => Number(JSON.parse(line).bytes)));
}

async function outlineOf({ peerUrl }: MemberProcess, clusterId: bigint): Promise<LogOutline> {
  const response = await fetch(`${peerUrl}/quoin/status`, {
    headers: { 'X-Etcd-Cluster-ID': clusterId.toString(16) },
  });
  return ((await response.json()) as { outline: LogOutline }).outline;
}

test('a peer of either release gets a compact snapshot, also in a repair', async (t) => {
  const released = releasedProgram();
  const current = findServer('quoin')!;
  const flags = ['--snapshot-count=5', '--snapshot-catchup-entries=1', '--backend-batch-interval=10ms'];
  const cluster = await ClusterProcess.launch('quoin', { size: 3, flags });
  const [follower] = (await cluster.followers()) as [MemberProcess];
  const others = cluster.members.filter((member) => member !== follower);
  const client = clientOf(others);
  t.after(async () => {
    client.close();
    await cluster.stop();
  });
  await fill(client.rpc);
  await untilEqual(cluster.members);
  const fallBehind = async (): Promise<void> => {
    const { header } = await client.rpc.maintenance.status({});
    const logsOf = () => Promise.all(others.map((member) => outlineOf(member, header!.clusterId)));
    const lacking = Math.max(...(await logsOf()).map(({ applied }) => applied)) + 5;
    await eventually(async () => {
      await client.rpc.kv.put({ key: bytes('missed') });
      for (const { terms } of await logsOf()) assert.ok(terms.at(-1)!.index > lacking, 'the log is too long');
    });
  };
  const damage = (): void => writeFileSync(join(follower.dataDir, 'member', 'db'), 'not a database');
  for (const [program, cause] of [
    [current, fallBehind],
    [released, fallBehind],
    [current, damage],
    [released, damage],
  ] as const) {
    await follower.stop();
    await cause();
    const before = sentBy(others);
    follower.replaceProgram(program);
    await follower.start();
    await untilEqual(cluster.members);
    await eventually(() => {
      const sizes = sentBy(others).flatMap((sent, i) => sent.slice(before[i]!.length));
      assert.ok(sizes[0]! < 1.5 * KEYS * VALUE_BYTES, `${program}, ${cause.name}: ${sizes}`);
    });
  }
});

test('the tools and a standby of the last release read snapshot files and backups', async (t) => {
  const released = releasedProgram();
  const oldTool = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCommand(join(dirname(released), 'quoinutl'), args, {
      timeoutMs: 90_000,
    });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const source = await MemberProcess.launch('quoin');
  const client = clientOf([source]);
  const folder = tempDir('archive');
  const restored = await MemberProcess.prepare('quoin', { path: released });
  const standby = await MemberProcess.prepare('quoin', {
    path: released,
    flags: ['--standby', `--restore-from=${folder}`],
  });
  const readers = [clientOf([restored]), clientOf([standby])];
  t.after(async () => {
    for (const each of [client, ...readers]) each.close();
    await Promise.all([source, restored, standby].map((member) => member.kill9()));
  });
  await fill(client.rpc);
  const all = { key: bytes('key'), rangeEnd: bytes('kez'), serializable: true };
  const { kvs } = await client.rpc.kv.range(all);
  const file = join(tempDir('saved'), 'snapshot.db');
  await succeeds('quoinctl', [`--endpoints=${source.endpoint}`, 'snapshot', 'save', file]);
  await oldTool('snapshot', 'restore', file, ...restoreFlagsOf(restored));

  // The backup begins only now, so that the keys are in its base.
  await source.stop();
  source.addFlags(`--backup-url=${folder}`);
  await source.start();
  await archived(await archiveAt(folder), kvs[0]!.modRevision);
  assert.match(await oldTool('backup', 'verify', `--from=${folder}`), /intact/);
  await Promise.all([restored.start(), standby.start()]);
  for (const { rpc } of readers)
    await eventually(async () => assert.deepEqual((await rpc.kv.range(all)).kvs, kvs));
});
