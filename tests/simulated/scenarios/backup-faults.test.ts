/** When a member reports that its backup cannot be restored, and when it stops. */
import assert from 'node:assert/strict';
import { collect } from '../../../src/member/backup/archive.ts';
import { BackupError, type RestoreFault } from '../../../src/member/backup/index.ts';
import { CHECK_INTERVAL_MS } from '../../../src/member/backup/limits.ts';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { Scene, ScriptedMember } from './scripted-backup.ts';

const DENIED: RestoreFault = { cause: 'denied', detail: 'HTTP 403 AccessDenied' };
const UNAVAILABLE: RestoreFault = { cause: 'unavailable', detail: 'HTTP 503' };

async function open(names = /^$/, fault = DENIED) {
  const scene = new Scene();
  const member = new ScriptedMember(scene);
  const failReads = (pattern: RegExp, how = DENIED): void => {
    member.onGet = async (name) => {
      if (pattern.test(name)) throw new BackupError('cannot read', how);
    };
  };
  failReads(names, fault);
  await member.write(3);
  const { status } = member.uploader;
  /** The causes that the member reports in each of the next seconds. */
  const causesIn = async (seconds: number): Promise<unknown[]> => {
    const causes = new Set<unknown>();
    for (let i = 0; i < seconds; i++) {
      await scene.pass(1000);
      causes.add(status.restoreFault?.cause);
    }
    return [...causes];
  };
  return { scene, member, status, failReads, causesIn };
}

test('a denied read is a fault at once, and stays one while uploads succeed', async () => {
  const { member, status, failReads, causesIn } = await open(/\/log\//);
  assert.deepEqual([status.restoreFault, status.isRestorable], [DENIED, false]);
  member.apply();
  assert.deepEqual(await causesIn(30), ['denied']);
  failReads(/^$/);
  assert.deepEqual(await causesIn(12), ['denied', undefined]);
  assert.equal(status.isRestorable, true);
  assert.equal(member.log.filter((line) => line.startsWith('the backup cannot be restored')).length, 1);
});

test('reads that are denied later are a fault, although the next round succeeds', async () => {
  const { failReads, causesIn } = await open();
  failReads(/./);
  assert.deepEqual(await causesIn(22), [undefined, 'denied']);
  assert.deepEqual(await causesIn(30), ['denied']);
});

test('a timeout does not clear or replace a denial', async () => {
  const { failReads, causesIn } = await open(/\/log\//);
  failReads(/\/log\//, UNAVAILABLE);
  assert.deepEqual(await causesIn(90), ['denied']);
});

test('a fault that no other task meets is found by the periodic check', async () => {
  const { scene, status, failReads } = await open();
  failReads(/\/log\//);
  await scene.pass(CHECK_INTERVAL_MS + 2000);
  assert.deepEqual(status.restoreFault, DENIED);
});

test('server errors become a fault after a minute', async () => {
  const { failReads, causesIn } = await open(/\/log\//, UNAVAILABLE);
  assert.deepEqual(await causesIn(55), [undefined]);
  assert.deepEqual(await causesIn(10), [undefined, 'unavailable']);
  failReads(/^$/);
  assert.deepEqual(await causesIn(12), ['unavailable', undefined]);
  failReads(/./, UNAVAILABLE);
  assert.deepEqual(await causesIn(55), [undefined]);
});

test('a read that never returns becomes a fault after a minute', async () => {
  const scene = new Scene();
  const member = new ScriptedMember(scene);
  member.onGet = (name) => (name.includes('/log/') ? new Promise(() => {}) : Promise.resolve());
  await member.write(55);
  const before = member.uploader.status.restoreFault;
  await member.write(10);
  assert.deepEqual([before, member.uploader.status.restoreFault?.cause], [undefined, 'unavailable']);
});

test('failed writes alone are no fault', async () => {
  const { member, status } = await open();
  member.failing = /./;
  await member.write(70);
  assert.deepEqual([status.errors.has('upload'), status.restoreFault], [true, undefined]);
});

test('a member that has ceased to upload reports its fault until it is gone', async () => {
  const { member, status, failReads, causesIn } = await open(/\/log\//);
  Object.assign(member.parts.source.member, { isLeader: false, leader: 11n });
  assert.deepEqual(await causesIn(20), ['denied']);
  failReads(/^$/);
  assert.deepEqual(await causesIn(12), ['denied', undefined]);
  assert.deepEqual([status.isUploader, status.isRestorable], [false, true]);
});

const namesIn = async ({ archive }: Scene, folder: string): Promise<string[]> =>
  (await collect(archive.store.list(''))).filter((name) => name.includes(folder));

for (const folder of ['/log/', '/parts/']) {
  test(`a lost object in ${folder} stays a fault until one new base replaces it`, async () => {
    const { scene, member, status, failReads, causesIn } = await open();
    await scene.pass(2000);
    const lost = (await namesIn(scene, folder)).at(-1)!;
    if (folder === '/log/') await scene.archive.store.put(lost, new Uint8Array(10));
    else await scene.archive.store.delete(lost);
    member.failing = /\/parts\//;
    // A failed read brings the periodic check forward.
    failReads(/./, UNAVAILABLE);
    await scene.pass(22_000);
    failReads(/^$/);
    assert.equal((await causesIn(12)).at(-1), 'damaged');
    member.apply();
    assert.deepEqual(await causesIn(30), ['damaged']);
    member.failing = undefined;
    await scene.pass(60_000);
    assert.deepEqual([status.restoreFault, (await namesIn(scene, '/bases/')).length], [undefined, 2]);
  });
}

test('a member that has ceased to upload still says that the archive is restorable', async () => {
  const { scene, member, status } = await open();
  Object.assign(member.parts.source.member, { isLeader: false, leader: 11n });
  await scene.pass(2000);
  assert.deepEqual([status.isUploader, status.isRestorable], [false, true]);
});

test('an outage counts from the failing request, however long its task has run', async () => {
  for (const [lastedMs, expected] of [
    [0, undefined],
    [61_000, 'unavailable'],
  ] as const) {
    const { scene, member, status } = await open();
    let fail: ((error: Error) => void) | undefined;
    member.onGet = () => new Promise((_, reject) => (fail = reject));
    await scene.pass(90_000);
    member.onGet = async () => {};
    fail!(new BackupError('cannot read', UNAVAILABLE, lastedMs));
    await scene.pass(0);
    assert.equal(status.restoreFault?.cause, expected);
  }
});
