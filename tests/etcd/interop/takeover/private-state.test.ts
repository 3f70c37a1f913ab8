/** A member that has run etcd for a while has lost what only Quoin stores (docs/design/private-state.md). Leases have their own tests. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { connect, type TestClient } from '../../../support/harness/clients/client.ts';
import {
  ClusterProcess,
  eventually,
  type MemberProcess,
  skipWithoutServer,
} from '../../../support/harness/index.ts';
import { convert } from './convert.ts';

const skip = skipWithoutServer('etcd') || skipWithoutServer('quoin');

function clientOf(t: TestContext, member: MemberProcess): TestClient {
  const client = connect(member.endpoint);
  t.after(() => client.close());
  return client;
}

test('a converted member gets its incarnation back, and has the same users and keys', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop());
  const { members } = cluster;
  const incarnationOf = ({ dataDir }: MemberProcess): string =>
    readFileSync(join(dataDir, 'member', 'history'), 'utf8');
  const incarnation = await eventually(async () => incarnationOf(members[0]!));
  const other = clientOf(t, members[1]!);
  const [before, meanwhile] = ['a', 'b'].map((letter) => letter.repeat(3000)) as [string, string];
  await other.auth.userAdd({ name: before, options: { noPassword: true } });
  await other.kv.put({ key: 'before', value: 'v' });

  members[0] = await convert(members[0]!, 'etcd');
  await cluster.lead(members[0]);
  await other.auth.userAdd({ name: meanwhile, options: { noPassword: true } });
  const { header } = await other.kv.put({ key: 'meanwhile', value: 'v' });
  members[0] = await convert(members[0], 'quoin');
  await cluster.lead(members[0]);

  const converted = clientOf(t, members[0]);
  assert.deepEqual((await converted.auth.userList({})).users, [before, meanwhile]);
  const hashOf = async ({ maintenance }: TestClient): Promise<number> =>
    (await eventually(() => maintenance.hashKV({ revision: header!.revision }))).hash;
  assert.equal(await hashOf(converted), await hashOf(other));
  await eventually(async () => assert.equal(incarnationOf(members[0]!), incarnation));
});

test('a converted member keeps a NOSPACE alarm that a client may have set meanwhile', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch('quoin', { size: 1, flags: ['--quota-backend-bytes=200000'] });
  t.after(() => cluster.stop());
  const { members } = cluster;
  const note = join(members[0]!.dataDir, 'member', 'nospace');
  await assert.rejects(clientOf(t, members[0]!).kv.put({ key: 'large', value: 'v'.repeat(300_000) }));
  await eventually(async () => assert.ok(existsSync(note)));
  const alarms = async (): Promise<number> =>
    (await clientOf(t, members[0]!).maintenance.alarm({})).alarms.length;
  await eventually(async () => assert.equal(await alarms(), 1));

  members[0] = await convert(members[0]!, 'etcd');
  members[0] = await convert(members[0], 'quoin');
  // Without the note, the member takes the alarm for a client's, and leaves it to the operator.
  assert.deepEqual([existsSync(note), await alarms()], [false, 1]);
});
