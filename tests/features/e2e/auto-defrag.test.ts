/** Members without the autopilot keep their files in shape. */
import assert from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { eventually, type MemberProcess, put, RawClient, revisionNow } from '../../support/harness/index.ts';
import { ctl, logs, prepare } from './autopilot-support.ts';

const MIB = 1024 * 1024;
const fileBytes = ({ dataDir }: MemberProcess, name = 'db'): number =>
  statSync(join(dataDir, 'member', name)).size;

test('after a clean-up the members shrink their files, unless that is turned off', async (t) => {
  const cluster = await prepare(t, {});
  const [first, second, excepted] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
  excepted.addFlags('--auto-defrag=false');
  await cluster.start();
  const client = new RawClient(first.endpoint);
  t.after(() => client.close());
  const value = 'v'.repeat(MIB / 2);
  for (let i = 0; i < 100; i++)
    await eventually(() => put(client, `${i % 5 === 0 ? 'kept' : 'old'}/${i}`, value));
  // A member that lags could write the values and their deletion in one commit, or get a snapshot.
  await eventually(() => assert.ok(fileBytes(excepted) >= 50 * MIB));
  await cluster.agree();
  await ctl(first, 'del', '--prefix', 'old/');
  await ctl(first, 'compact', String(await revisionNow(client)));
  for (const member of [first, second]) {
    await logs(member, /"action":"defragment"/);
    for (const name of ['db', 'snap/db']) assert.ok(fileBytes(member, name) < 15 * MIB, name);
  }
  await cluster.agree();
  assert.ok(fileBytes(excepted) >= 50 * MIB);
});
