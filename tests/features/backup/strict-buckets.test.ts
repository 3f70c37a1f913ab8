/** A member whose bucket forbids overwriting, is full, or could not serve a restore. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { summarizeAll } from '../../../src/member/backup/index.ts';
import { eventually, httpGet } from '../../support/harness/index.ts';
import { FakeBucket, refusal, TEST_CREDENTIALS } from './fake-bucket.ts';
import { archiveAt, archived, backedUp, logs, metricOf, tool } from './support.ts';

Object.assign(process.env, TEST_CREDENTIALS, { AWS_SESSION_TOKEN: '' });

async function open(t: TestContext) {
  const bucket = await FakeBucket.open();
  const archive = await archiveAt(bucket.url);
  t.after(() => [archive.store, bucket].map((each) => each.close()));
  return { bucket, archive };
}

test('the archive of an idle cluster advances in a bucket that forbids overwriting', async (t) => {
  const { bucket, archive } = await open(t);
  bucket.rule = ({ kind, key }) =>
    kind !== 'GET' && bucket.objects.has(key) ? refusal(409, 'ObjectLockedByBucketPolicy') : undefined;
  const { member, put } = await backedUp(t, bucket.url);
  await archived(archive, await put('key'));
  const time = Date.now();
  await eventually(async () => assert.ok((await summarizeAll(archive))[0]!.last.time > time + 1000));
  assert.doesNotMatch(member.log, /"level":"error"/);
});

test('a member lists the log after all its other reads, before it uploads the first segment', async (t) => {
  const { bucket } = await open(t);
  const requests: string[] = [];
  bucket.rule = ({ kind, key, query }) => void requests.push(`${kind} ${key}${query.get('prefix') ?? ''}`);
  await backedUp(t, bucket.url);
  const firstSegment = (): number => requests.findIndex((request) => /^PUT .*\/log\//.test(request));
  await eventually(() => firstSegment() >= 0);
  const lastRead = requests.slice(0, firstSegment()).findLast((request) => !request.startsWith('PUT'));
  assert.match(lastRead!, /^LIST .*\/log\//);
});

test('a member says at once that it cannot read what it has written', async (t) => {
  const { bucket } = await open(t);
  bucket.rule = ({ kind, key }) =>
    kind === 'GET' && key.includes('/bases/') ? refusal(403, 'AccessDenied') : undefined;
  const { member } = await backedUp(t, bucket.url);
  await logs(member, /a restore from \S+ would fail: .*AccessDenied/);
  const metrics = async (): Promise<string> => (await httpGet(`${member.clientUrl}/metrics`, 5000)).body;
  assert.match(
    await metrics(),
    /^quoin_backup_unrestorable\{cause="denied",detail="HTTP 403 AccessDenied"\} 1$/m,
  );
  bucket.rule = () => undefined;
  await eventually(async () => assert.equal(await metricOf(member, 'quoin_backup_failing'), 0));
  await eventually(async () =>
    assert.match(await metrics(), /^quoin_backup_unrestorable\{cause="none".* 0$/m),
  );
});

test('prune keeps a timeline whose head is cold, because its end is unknown', async (t) => {
  const { bucket, archive } = await open(t);
  const first = await backedUp(t, bucket.url);
  await archived(archive, await first.put('key'));
  await first.member.stop();
  const old = [...bucket.objects.keys()];
  const second = await backedUp(t, bucket.url, [`--restore-from=${bucket.url}`]);
  await archived(archive, await second.put('key'));
  bucket.rule = ({ kind, key }) =>
    kind === 'GET' && old.includes(key) ? refusal(403, 'InvalidObjectState') : undefined;
  const flags = [`--from=${bucket.url}`, '--ended-before=2999-01-01T00:00:00Z', '--yes'];
  const { stderr } = await tool('quoinutl', ['backup', 'prune', ...flags]);
  assert.match(stderr, /is kept: its head object is in cold storage/);
  assert.equal(bucket.counts.DELETE, 0);
});

test('a shorter retention waits, but makes room at once in a full bucket', async (t) => {
  const { bucket, archive } = await open(t);
  const { member, put } = await backedUp(t, bucket.url, ['--backup-base-interval=10ms']);
  await put('large', randomBytes(50_000).toString('hex'));
  await eventually(async () => {
    await put('key');
    assert.ok((await summarizeAll(archive))[0]!.bases.length > 5);
  });
  await member.stop();
  member.addFlags('--backup-retention=500ms');
  await member.start();
  await logs(member, /retention period of the backup is shorter than before/);
  const time = Date.now();
  await eventually(async () => assert.ok((await summarizeAll(archive))[0]!.last.time > time + 2000));
  assert.equal(bucket.counts.DELETE, 0);
  await member.stop();
  const used = (): number => [...bucket.objects.values()].reduce((sum, { length }) => sum + length, 0);
  const quota = used();
  bucket.rule = ({ kind, body }) =>
    kind === 'PUT' && used() + body.length > quota ? refusal(403, 'QuotaExceeded') : undefined;
  await member.start();
  await logs(member, /QuotaExceeded/);
  await archived(archive, await eventually(() => put('last')));
});
