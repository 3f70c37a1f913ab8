/** The object stores against the same expectations, and a backup with two uploaders at once on each. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { type TestContext, test } from 'node:test';
import { collect } from '../../../src/member/backup/archive.ts';
import { type ObjectStore, summarizeAll } from '../../../src/member/backup/index.ts';
import { eventually, skipUnless, tempDir } from '../../support/harness/index.ts';
import { archiveAt, archived, backedUp, bytes, fails, succeeds, text } from '../backup/support.ts';
import { CREDENTIALS, findS3Server, startGarage, startSeaweed } from './servers.ts';

Object.assign(process.env, CREDENTIALS, { AWS_SESSION_TOKEN: '', AWS_REGION: 'us-east-1' });

async function checkStore(store: ObjectStore): Promise<void> {
  await eventually(() => store.put('other', bytes('first')));
  await store.put('other', bytes('second'));
  assert.equal(text((await store.get('other'))!), 'second');
  // More than one page of a listing, in several folders.
  const names = Array.from(
    { length: 1050 },
    (_, i) => `log/0/${Math.floor(i / 400)}/${String(i).padStart(4, '0')}-x`,
  );
  for (let at = 0; at < names.length; at += 15) {
    await Promise.all(names.slice(at, at + 15).map((name) => store.put(name, bytes(name))));
  }
  assert.deepEqual(await collect(store.list('log/')), names);
  assert.deepEqual(await collect(store.list('log/', 'log/0/0/0010')), names.slice(10));
  assert.deepEqual(await collect(store.list('log/', 'log/0/1/0799-x')), names.slice(800));
  assert.deepEqual(await collect(store.list('log/', 'log/0/3/1200')), []);
  assert.deepEqual(await collect(store.list('none/')), []);
  assert.deepEqual(await collect(store.list('log/', 'log/0/1/0789-x', 7)), names.slice(790));
  assert.deepEqual(
    await collect(store.sizes('log/', 'log/0/2/1047-x')),
    names.slice(1048).map((name) => ({ name, bytes: name.length })),
  );
  for (let i = 0; i < 2; i++) await store.delete('other');
  assert.equal(await store.get('other'), undefined);
}

/** A copy of a member's data uploads beside the original, which is worse than two members of one cluster. */
async function checkBackup(t: TestContext, url: string): Promise<void> {
  const archive = await archiveAt(url);
  t.after(() => archive.store.close());
  const original = await backedUp(t, url);
  for (let i = 0; i < 10; i++) await original.put(`large/${i}`, String(i).repeat(1_000_000));
  await archived(archive, 11);
  await original.member.stop();
  const dataDir = tempDir('copy');
  cpSync(original.member.dataDir, dataDir, { recursive: true });
  original.member.addFlags('--backup-base-interval=200ms');
  await original.member.start();
  for (let i = 0; i < 3; i++) await archived(archive, await original.put('key', 'original'));
  const copy = await backedUp(t, url, [], { dataDir });
  await eventually(async () => {
    await Promise.all([original.put('key', 'original'), copy.put('key', 'copy')]);
    assert.equal((await summarizeAll(archive)).length, 2);
  });
  await Promise.all([original.member.stop(), copy.member.stop()]);
  assert.doesNotMatch(await succeeds('quoinutl', ['backup', 'verify', `--from=${url}`]), /damage/);
  const [{ timeline }] = await summarizeAll(archive);
  const restore = [
    'restore',
    `--from=${url}`,
    `--timeline=${timeline.id}`,
    `--data-dir=${tempDir('restored')}`,
  ];
  assert.match(await succeeds('quoinutl', restore), /: 11 keys/);
}

async function checkServer(t: TestContext, endpoint: string): Promise<void> {
  const urlOf = (path: string): string => `s3://${path}?endpoint=${endpoint}`;
  const { store } = await archiveAt(urlOf('backups/a b&c+d'));
  t.after(() => store.close());
  await checkStore(store);
  assert.deepEqual([typeof store.clockOffsetMs, store.isVersioned], ['number', false]);
  await checkBackup(t, urlOf('backups/cluster'));
  const list = ['backup', 'list', `--from=${urlOf('backups/cluster')}`];
  await fails(/HTTP 403/, 'quoinutl', list, { env: { AWS_SECRET_ACCESS_KEY: 'wrong' } });
  await fails(/NoSuchBucket/, 'quoinutl', ['backup', 'list', `--from=${urlOf('missing')}`]);
}

test('a folder', async (t) => {
  await checkStore((await archiveAt(tempDir('store'))).store);
  await checkBackup(t, tempDir('archive'));
});

const withoutSeaweed = skipUnless(
  findS3Server('weed') !== undefined,
  'there is no weed (set QUOIN_S3_SERVERS to its folder)',
);
test('SeaweedFS', { skip: withoutSeaweed }, async (t) => checkServer(t, await startSeaweed(t)));

const withoutGarage = findS3Server('garage') === undefined && 'there is no garage, which is optional';
test('Garage', { skip: withoutGarage }, async (t) => checkServer(t, await startGarage(t)));
