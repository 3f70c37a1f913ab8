/** Requests about which members of etcd's disagree among themselves, and the side that a member of Quoin's takes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AlarmAction, AlarmType } from '../../../src/rpc/wire/index.ts';
import { eventually, findServer, type MemberProcess, versionOf } from '../../support/harness/index.ts';
import { untilEqual } from '../mixed/equality.ts';
import { MixedCluster, skipWithoutBoth as skip } from '../mixed/mixed-cluster.ts';

type Three = [MemberProcess, MemberProcess, MemberProcess];

const QUOTA_BYTES = 2 ** 20;
const NO_SPACE = /database space exceeded/;
const DENIED = /permission denied/;
const WARNING = /"level":"warn".*applied a request that etcd releases handle differently/;

/** For each member, whether it has the key. */
function holders(cluster: MixedCluster, key: string): Promise<boolean[]> {
  return Promise.all(
    cluster.members.map(async (member) => (await cluster.at(member).kv.range({ key })).count > 0),
  );
}

test('a transaction that puts, and reads at a revision that there is not', { skip }, async (t) => {
  const cluster = await MixedCluster.launch(t, ['etcd', 'quoin']);
  const [asked, other, quoin] = cluster.members as Three;
  for (let i = 0; i < 3; i++) await cluster.at(quoin).kv.put({ key: 'old' });
  await cluster.at(quoin).kv.compact({ revision: 3, physical: true });
  const refuses = async (member: MemberProcess, expected: readonly boolean[]): Promise<void> => {
    for (const [key, revision] of [
      ['future', 1000],
      ['compacted', 2],
    ] as const) {
      const success = [{ requestPut: { key } }, { requestRange: { key, revision } }];
      await assert.rejects(cluster.at(member).kv.txn({ success }), new RegExp(key));
      assert.deepEqual(await holders(cluster, key), expected, key);
    }
  };
  const allCheck = cluster.minor >= 7;

  await t.test('through Quoin it is refused, and before 3.7 never proposed', async () => {
    const index = async () => (await cluster.at(quoin).maintenance.status()).raftIndex;
    for (const leader of [asked, quoin]) {
      await cluster.processes.lead(leader);
      await untilEqual(cluster.members);
      const before = await index();
      await refuses(quoin, [false, false, false]);
      if (!allCheck) assert.equal(await index(), before);
    }
  });

  await t.test(
    'through etcd, Quoin behaves like the etcd member that did not get the request, also after kill -9',
    async () => {
      await cluster.processes.lead(other);
      await cluster.untilServing(asked);
      await refuses(asked, [false, !allCheck, !allCheck]);
      await quoin.kill9();
      await quoin.start();
      await untilEqual(allCheck ? cluster.members : [other, quoin]);
    },
  );
});

async function login(cluster: MixedCluster, name: string): Promise<string> {
  const { auth } = cluster.at(cluster.first('quoin'));
  return (await eventually(() => auth.authenticate({ name, password: name }, { metadata: { token: '' } })))
    .token;
}

/** All clients are root from now on. A member that starts again may have forgotten earlier tokens. */
async function becomeRoot(cluster: MixedCluster): Promise<string> {
  const token = await login(cluster, 'root');
  for (const member of cluster.members) {
    cluster.at(member).token = token;
    await cluster.untilServing(member);
  }
  return token;
}

async function fillUp(cluster: MixedCluster, via: MemberProcess): Promise<void> {
  const { kv, maintenance } = cluster.at(via);
  await assert.rejects(async () => {
    for (let i = 0; i < 200; i++) await kv.put({ key: `fill/${i}`, value: new Uint8Array(QUOTA_BYTES / 8) });
  }, NO_SPACE);
  await eventually(async () => {
    const { alarms } = await maintenance.alarm({ action: AlarmAction.GET });
    assert.ok(alarms.some(({ alarm }) => alarm === AlarmType.NOSPACE));
  });
}

for (const full of ['quoin', 'etcd'] as const) {
  test(`${full} runs out of its quota: all refuse until the alarm is disarmed`, { skip }, async (t) => {
    const cluster = await MixedCluster.launch(t, ['quoin']);
    const small = await cluster.join(full, cluster.first('etcd'), [`--quota-backend-bytes=${QUOTA_BYTES}`]);
    await fillUp(cluster, small);
    for (const member of cluster.members) {
      const { kv, lease } = cluster.at(member);
      await assert.rejects(kv.put({ key: 'more' }), NO_SPACE);
      await assert.rejects(kv.txn({ success: [{ requestPut: { key: 'more' } }] }), NO_SPACE);
      await assert.rejects(lease.grant({ ttl: 3600 }), NO_SPACE);
    }
    // Older members of etcd's would carry this one out, if it came into the log.
    const nested = { requestTxn: { success: [{ requestPut: { key: 'more' } }] } };
    await assert.rejects(cluster.at(cluster.first('quoin')).kv.txn({ success: [nested] }), NO_SPACE);
    await untilEqual(cluster.members);
    const { kv, maintenance } = cluster.at(cluster.first(full === 'etcd' ? 'quoin' : 'etcd'));
    const { header } = await kv.deleteRange({ key: 'fill/', rangeEnd: 'fill0' });
    await cluster.at(small).kv.compact({ revision: header!.revision, physical: true });
    await cluster.at(small).maintenance.defragment();
    const { alarms } = await maintenance.alarm({ action: AlarmAction.GET });
    for (const alarm of alarms) await maintenance.alarm({ action: AlarmAction.DEACTIVATE, ...alarm });
    for (const member of cluster.members) {
      await cluster.untilServing(member);
      await cluster.at(member).kv.put({ key: 'more' });
    }
    await untilEqual(cluster.members);
  });
}

test('a nested put through etcd under NOSPACE: Quoin does what etcd does', { skip }, async (t) => {
  const cluster = await MixedCluster.launch(t, ['quoin']);
  const { kv, maintenance } = cluster.at(cluster.first('etcd'));
  const { memberId } = (await maintenance.status()).header!;
  await maintenance.alarm({ action: AlarmAction.ACTIVATE, memberId, alarm: AlarmType.NOSPACE });
  const success = [{ requestTxn: { success: [{ requestPut: { key: 'nested' } }] } }];
  // The response depends on etcd's patch release.
  await kv.txn({ success }).catch((error: Error) => assert.match(error.message, NO_SPACE));
  const [atEtcd, atQuoin] = await holders(cluster, 'nested');
  t.diagnostic(atEtcd ? 'etcd has carried it out' : 'etcd has refused it');
  assert.equal(atQuoin, atEtcd);
  await untilEqual(cluster.members);
});

test('a user without rights under an alarm', { skip }, async (t) => {
  const cluster = await MixedCluster.launch(t, ['etcd', 'quoin']);
  const [live, restarted, quoin] = cluster.members as Three;
  const { auth, kv, maintenance } = cluster.at(quoin);
  const { header } = await kv.put({ key: 'guarded' });
  for (const name of ['root', 'nobody']) await auth.userAdd({ name, password: name });
  await auth.roleAdd({ name: 'root' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.enable();
  const trespass = async (member: MemberProcess): Promise<void> => {
    const metadata = { token: await login(cluster, 'nobody') };
    // etcd waits only for the entry before a login, so it refuses a token that another member has just issued.
    await cluster.untilServing(member);
    await assert.rejects(cluster.at(member).kv.deleteRange({ key: 'guarded' }, { metadata }), DENIED);
  };
  let token = await becomeRoot(cluster);
  for (const member of cluster.members) await trespass(member);
  await maintenance.alarm({
    action: AlarmAction.ACTIVATE,
    memberId: header!.memberId,
    alarm: AlarmType.NOSPACE,
  });
  await untilEqual(cluster.members, token);
  assert.doesNotMatch(quoin.log, WARNING);
  for (const member of [restarted, quoin]) {
    await member.stop('SIGTERM', 60_000);
    // Under an alarm no member calls itself healthy.
    member.spawn();
    token = await becomeRoot(cluster);
  }
  await assert.rejects(kv.put({ key: 'more' }), NO_SPACE);

  await t.test('through Quoin it is rejected, and no member applies it', async () => {
    await trespass(quoin);
    const metadata = { token: await login(cluster, 'nobody') };
    await assert.rejects(auth.userGrantRole({ user: 'nobody', role: 'root' }, { metadata }), DENIED);
    await assert.rejects(cluster.at(quoin).lock.unlock({ key: 'guarded' }, { metadata }), DENIED);
    assert.deepEqual(await holders(cluster, 'guarded'), [true, true, true]);
    await untilEqual(cluster.members, token);
  });

  await t.test('through etcd, Quoin refuses like a restarted member, and warns of 3.5', async () => {
    await trespass(restarted);
    // Before 3.5.36, a member checks no permissions from the moment that it applies an alarm.
    const patch = Number(/3\.\d+\.(\d+)/.exec(versionOf(findServer('etcd')!, ['--version']))![1]);
    const allCheck = cluster.minor > 5 || patch >= 36;
    assert.deepEqual(await holders(cluster, 'guarded'), [allCheck, true, true]);
    await untilEqual(allCheck ? [live, restarted, quoin] : [restarted, quoin], token);
    await eventually(() => assert.equal(WARNING.test(quoin.log), cluster.minor === 5, 'the warning'));
  });
});
