/** The ways to rescue a leader whose log ends with entries that it does not know to be committed. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Rpcs } from '../../../src/clients/client/index.ts';
import { AlarmRequest } from '../../../src/rpc/wire/index.ts';
import { ClusterProcess, eventually, type MemberProcess, tempDir } from '../../support/harness/index.ts';
import { bytes, clientOf, fails, succeeds, tool } from '../backup/support.ts';
import { ProxyProcess } from '../proxy/proxy-process.ts';

/** A leader logs no more writes after three heartbeat intervals without a majority, so a busy machine needs long ones. */
const PATIENT = ['--heartbeat-interval=2000', '--election-timeout=10000'];
const KEY = bytes('the last write');

function isInLog({ dataDir }: MemberProcess, mark: Uint8Array): boolean {
  return readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.wal'))
    .some((name) => readFileSync(join(dataDir, name)).includes(Buffer.from(mark)));
}

/** Returns a running leader whose last entry no follower has received. That entry contains the bytes of `mark`. */
async function survivorOf(t: TestContext, mark: Uint8Array, request: (rpc: Rpcs) => Promise<unknown>) {
  const cluster = await ClusterProcess.launch('quoin', { size: 3, flags: PATIENT });
  t.after(() => cluster.stop());
  const leader = await cluster.leader();
  const client = clientOf([leader]);
  t.after(() => client.close());
  const followers = cluster.members.filter((member) => member !== leader);
  // This connects the client, and its round of heartbeats renews the leader's contact with its majority.
  await client.rpc.kv.range({ key: KEY });
  for (const follower of followers) follower.pause();
  request(client.rpc).catch(() => {});
  // The number of syncs would not do, because an idle log also writes its commit index.
  await eventually(() => isInLog(leader, mark), { pollMs: 100 });
  await Promise.all(followers.map((follower) => follower.kill9()));
  return leader;
}

/** Resolves with what a serializable save prints on standard error. */
async function noteOfSave({ endpoint }: { readonly endpoint: string }): Promise<string> {
  const file = join(tempDir('snapshot'), 'saved.db');
  const words = [`--endpoints=${endpoint}`, '--dial-timeout=60s', 'snapshot', 'save', file];
  const { code, stdout, stderr } = await tool('quoinctl', [...words, '--consistency=s']);
  assert.deepEqual([code, stdout], [0, `Snapshot saved at ${file}\n`], stderr);
  assert.ok(!readFileSync(file).includes(Buffer.from(KEY)));
  return stderr;
}

/** Kills the member, and returns the words that export it. The revision of a file without keys is 0. */
async function exportOf(member: MemberProcess) {
  await member.kill9();
  const file = join(tempDir('export'), 'exported.db');
  const revision = async (): Promise<number> =>
    JSON.parse(await succeeds('quoinutl', ['snapshot', 'status', file, '-w', 'json'])).revision;
  return { words: ['export', file, `--data-dir=${member.dataDir}`], file, revision };
}

test('a write at the end of the log', async (t) => {
  const leader = await survivorOf(t, KEY, ({ kv }) => kv.put({ key: KEY }));

  await t.test('is reported by a serializable save, also through a proxy', async (t) => {
    const proxy = await ProxyProcess.launch('grpc-proxy', [`--endpoints=${leader.endpoint}`]);
    t.after(() => proxy.stop());
    for (const each of [leader, proxy])
      assert.match(await noteOfSave(each), /lacks 1 write .*acknowledged.*quoinutl export --newest-log/s);
  });

  await t.test('fails an export until the user keeps or drops it', async () => {
    const { words, file, revision } = await exportOf(leader);
    await fails(/ends with 1 write that may have been acknowledged.*--newest-log=false/s, 'quoinutl', words);
    assert.ok(!existsSync(file));
    await succeeds('quoinutl', [...words, '--newest-log=false']);
    assert.equal(await revision(), 0);
    await succeeds('quoinutl', [...words, '--newest-log']);
    assert.equal(await revision(), 2);
  });

  await t.test('is served after --force-new-cluster', async (t) => {
    await leader.kill9();
    leader.addFlags('--force-new-cluster');
    await leader.start();
    const client = clientOf([leader]);
    t.after(() => client.close());
    assert.equal((await client.rpc.kv.range({ key: KEY })).count, 1);
  });
});

test('an entry that changes no data needs no note and no choice', async (t) => {
  const alarm = { action: 2, memberId: 0x1234_5678_9abc_def0n, alarm: 1 } as const;
  const leader = await survivorOf(t, AlarmRequest.toBytes(alarm), (rpc) => rpc.maintenance.alarm(alarm));
  assert.equal(await noteOfSave(leader), '');
  const { words, revision } = await exportOf(leader);
  await succeeds('quoinutl', words);
  assert.equal(await revision(), 0);
});
