/** Histories that the generator leaves out, because they end with a refusal or with a member that stops. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Prng } from '../../../src/base/stdx/index.ts';
import { eventually, REPOSITORY_ROOT, runCommand, skipUnless } from '../../support/harness/index.ts';
import { AgedCluster } from './aged-cluster.ts';
import type { AgedMember } from './aged-member.ts';
import { enableAuth, upgrade } from './aging.ts';
import { checkAgreement } from './agreement.ts';
import { addLearner, promote } from './membership-steps.ts';
import { installedReleases, type Release } from './releases.ts';

const releases = installedReleases();
const of35 = releases.findLast(({ minor }) => minor === 5);
const of34 = releases.find(({ minor }) => minor === 4);
const skip = skipUnless(of35 !== undefined, 'QUOIN_ETCD has no etcd 3.5');
const skipWithout34 = skip || skipUnless(of34 !== undefined, 'QUOIN_ETCD has no etcd 3.4');

async function launch(
  t: TestContext,
  release: Release,
  size: number,
  ...flags: string[]
): Promise<AgedCluster> {
  const cluster = new AgedCluster(new Prng(1), release, ['--snapshot-count=100000', ...flags]);
  t.after(() => cluster.close());
  for (let i = 0; i < size; i++) await cluster.newMember();
  await cluster.startFounders();
  return cluster;
}

async function preflight(...flags: string[]): Promise<{ code: number | null; stdout: string }> {
  return runCommand(join(REPOSITORY_ROOT, 'bin/quoinctl'), ['preflight', ...flags], { timeoutMs: 60_000 });
}

/** Starts the member as Quoin, and returns its log once it has exited with an error. */
async function failedStart(member: AgedMember, ...flags: string[]): Promise<string> {
  member.program = 'quoin';
  await member.spawn(flags);
  assert.equal((await member.process!.waitExit()).code, 1);
  return member.process!.log;
}

async function alterValue(cluster: AgedCluster, member: AgedMember): Promise<void> {
  await cluster.asRoot(({ kv }, options) => kv.put({ key: 'account', value: 'AMOUNT=1000' }, options));
  await cluster.settle();
  await member.stop('SIGTERM');
  const path = join(member.site.layout.snapDir, 'db');
  writeFileSync(path, readFileSync(path, 'latin1').replaceAll('AMOUNT=1000', 'AMOUNT=9000'), 'latin1');
}

test('a Quoin member that differs from two etcd members stops for good, and they keep writing', {
  skip,
}, async (t) => {
  // The leader checks so often that it also asks while the member starts and stops.
  const cluster = await launch(t, of35!, 3, '--experimental-corrupt-check-time=20ms');
  const [odd] = cluster.members as [AgedMember];
  await alterValue(cluster, odd);
  const reason = /the keys of this member differ from those of m[23], m[23] at revision 2 /;
  assert.match(await failedStart(odd), reason);
  await cluster.asRoot(({ kv }, options) => kv.put({ key: 'later' }, options));
  assert.deepEqual(
    (await cluster.asRoot(({ maintenance }, options) => maintenance.alarm({}, options))).alarms,
    [],
  );
  const again = await failedStart(odd);
  assert.match(again, reason);
  assert.doesNotMatch(again, /ready to serve/);
  const back = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinutl'), [
    'export-data-dir',
    '--in-place',
    ...odd.directoryFlags,
  ]);
  assert.match(back.stderr, reason);
});

test('the preflight finds members that differ, and the initial check keeps the odd one from serving', {
  skip,
}, async (t) => {
  const cluster = await launch(t, of35!, 3);
  const [odd, sound] = cluster.members as [AgedMember, AgedMember];
  const endpoints = `--endpoints=${sound.endpoint}`;
  const safe = await preflight(endpoints);
  assert.match(
    safe.stdout,
    /m1: \w+, etcd 3\.5.*Free disk space.*down for about.*--election-timeout=700.*It is safe/s,
  );
  assert.equal(safe.code, 0);
  assert.match((await preflight(...odd.directoryFlags)).stdout, /etcd is running on/);
  await alterValue(cluster, odd);
  assert.match((await preflight(endpoints)).stdout, /m1 does not respond/);
  await cluster.start([odd]);
  const blocked = await preflight(endpoints);
  assert.match(blocked.stdout, /m1: the keys differ from those of m2, m3/);
  assert.equal(blocked.code, 2);
  await odd.stop('SIGTERM');
  const log = await failedStart(odd, '--experimental-initial-corrupt-check');
  assert.match(log, /the keys of this member differ/);
  assert.doesNotMatch(log, /ready to serve/);
});

test('a contested request that a killed etcd has not stored yet blocks the takeover until etcd has applied it', {
  skip,
}, async (t) => {
  const cluster = await launch(t, of35!, 1, '--backend-batch-interval=1h');
  const [member] = cluster.members as [AgedMember];
  await enableAuth(cluster);
  const success = [{ requestTxn: { success: [{ requestPut: { key: 'forbidden' } }] } }];
  await cluster.attempt(member, 'app', ({ kv }, options) => kv.txn({ success }, options)).catch(() => {});
  await member.stop('SIGKILL');
  const before = member.site.names();
  const reason = /entry \d+ is not in the database yet.*start etcd once more/;
  assert.match((await preflight(...member.directoryFlags)).stdout, reason);
  assert.deepEqual(member.site.names(), before);
  assert.match(await failedStart(member), reason);
  member.program = 'etcd';
  await cluster.start([member]);
  await member.stop('SIGTERM');
  const { code, stdout } = await preflight(...member.directoryFlags);
  assert.equal(code, 0, `${stdout}\n${cluster.describe()}`);
});

test('a swap beside etcd 3.4 is refused, and names the release to upgrade to', {
  skip: skipWithout34,
}, async (t) => {
  const cluster = await launch(t, of34!, 3);
  const [first, other] = cluster.members as [AgedMember, AgedMember];
  await first.stop('SIGTERM');
  first.release = of35!;
  await cluster.start([first]);
  assert.match(
    (await preflight(`--endpoints=${other.endpoint}`)).stdout,
    /m2 runs etcd 3\.4\.\d+: upgrade it to 3\.5\.10 or later/,
  );
  await first.stop('SIGTERM');
  assert.match(
    await failedStart(first),
    /the cluster version is 3\.4\.0: upgrade all members to etcd 3\.5 first/,
  );
});

test('a member that replays the log of etcd 3.4 knows the passwords in it', {
  skip: skipWithout34,
}, async (t) => {
  const cluster = await launch(t, of34!, 1);
  await enableAuth(cluster);
  await upgrade(cluster, releases);
  const guest = await addLearner(cluster, 'quoin');
  await promote(cluster, guest);
  await eventually(() => guest.client.auth.authenticate({ name: 'app', password: 'app' }));
  assert.doesNotMatch(guest.process!.log, /receiving database snapshot/);
  await checkAgreement(cluster);
});

test('a new member that was killed before its first commit is taken over from its log', {
  skip,
}, async (t) => {
  const cluster = await launch(t, of35!, 1, '--backend-batch-interval=1h');
  const [member] = cluster.members as [AgedMember];
  await cluster.asRoot(({ kv }, options) => kv.put({ key: 'ledger/0', value: 'first' }, options));
  cluster.ledger.set('ledger/0', 'first');
  await member.stop('SIGKILL');
  member.program = 'quoin';
  await cluster.start([member]);
  assert.match(member.process!.log, /"applied-index":0,/);
  await checkAgreement(cluster);
});

test('the preflight and a member that joins warn of v2 keys, whether they come in the log or in a snapshot', {
  skip,
}, async (t) => {
  for (const snapshotCount of [100_000, 2]) {
    const cluster = await launch(t, of35!, 1, '--enable-v2', `--snapshot-count=${snapshotCount}`);
    const { endpoint } = cluster.members[0]!;
    for (const key of ['a', 'dir/b'])
      await fetch(`http://${endpoint}/v2/keys/${key}?value=1`, { method: 'PUT' });
    assert.match((await preflight(`--endpoints=${endpoint}`)).stdout, /It holds 2 v2 keys/);
    const { log } = (await addLearner(cluster, 'quoin')).process!;
    assert.equal(log.includes('receiving database snapshot'), snapshotCount === 2);
    assert.equal(log.match(/the cluster has v2 keys/g)?.length, 1);
  }
});
