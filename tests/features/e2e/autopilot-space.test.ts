/** Getting space back after NOSPACE, by the autopilot and by etcd's runbook. */
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  eventually,
  type MemberProcess,
  outcome,
  RawClient,
  revisionNow,
} from '../../support/harness/index.ts';
import { ctl, logs, prepare } from './autopilot-support.ts';

const QUOTA_BYTES = 24 * 1024 * 1024;
const QUOTA = `--quota-backend-bytes=${QUOTA_BYTES}`;

const fileBytes = (member: MemberProcess): number => statSync(join(member.dataDir, 'member/snap/db')).size;

/** Overwrites one key until the quota is reached, and returns the revision. */
async function fill(member: MemberProcess): Promise<number> {
  const client = new RawClient(member.endpoint);
  const request = { key: Buffer.from('key'), value: Buffer.alloc(200_000, 'v') };
  let result = 'OK';
  while (result === 'OK') result = await outcome(client, 'Put', 'Put', request);
  assert.match(result, /database space exceeded/);
  const revision = await revisionNow(client);
  client.close();
  assert.ok(fileBytes(member) > QUOTA_BYTES * 0.9);
  return revision;
}

test('a defragmentation waits for the compaction before it', async (t) => {
  const flags = [QUOTA, '--compaction-batch-limit=10', '--compaction-sleep-interval=150ms'];
  const cluster = await prepare(t, { size: 1, flags });
  await cluster.start();
  const member = cluster.members[0]!;
  await ctl(member, 'compact', String(await fill(member)));
  await ctl(member, 'defrag', '--command-timeout=20s');
  assert.ok(fileBytes(member) < QUOTA_BYTES / 4, `the file has ${fileBytes(member)} bytes`);
});

test('after a compaction the autopilot lifts NOSPACE and shrinks every file', async (t) => {
  const cluster = await prepare(t, { flags: [QUOTA, '--autopilot'] });
  await cluster.start();
  const member = cluster.members[0]!;
  const revision = await fill(member);
  assert.match(await ctl(member, 'alarm', 'list'), /NOSPACE/);
  // The history is still there.
  assert.equal(await ctl(member, 'get', 'key', '--rev=2', '--keys-only'), 'key');
  await ctl(member, 'compact', String(revision));
  await logs(member, /"action":"disarm-nospace"/);
  await eventually(() => ctl(member, 'put', 'key', 'again'));
  for (const each of cluster.members) {
    await logs(each, /"action":"defragment"/);
    assert.ok(fileBytes(each) < QUOTA_BYTES / 4, `the file has ${fileBytes(each)} bytes`);
  }
  await cluster.agree();
});
