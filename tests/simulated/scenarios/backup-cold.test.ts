/** A lifecycle rule moves objects of a running backup to cold storage. */
import assert from 'node:assert/strict';
import { baseName, headName, partName, TIMELINES } from '../../../src/member/backup/format/names.ts';
import { summarizeAll } from '../../../src/member/backup/index.ts';
import { CHECK_INTERVAL_MS } from '../../../src/member/backup/limits.ts';
import { isForked, seniorOf } from '../../../src/member/backup/read/forks.ts';
import { expire } from '../../../src/member/backup/write/retention.ts';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { Scene, ScriptedMember } from './scripted-backup.ts';

const LATEST = { kind: 'latest' } as const;

async function open() {
  const scene = new Scene();
  const member = new ScriptedMember(scene);
  await member.write(3);
  const bases = (): number => scene.bucket.names.filter((name) => name.includes('/bases/')).length;
  const chill = (pattern = /./): void => {
    const names = scene.bucket.names.filter((name) => pattern.test(name));
    scene.isCold = (name) => names.includes(name);
  };
  return { scene, member, bases, chill, status: member.uploader.status };
}

for (const folder of ['parts', 'bases', 'log']) {
  test(`a new base takes the place of what has gone cold in ${folder}/, but only once a day`, async () => {
    const { scene, member, bases, chill, status } = await open();
    const pattern = new RegExp(`/${folder}/`);
    chill(pattern);
    await scene.pass(CHECK_INTERVAL_MS + 30_000);
    assert.deepEqual([bases(), status.restoreFault], [2, undefined]);
    await member.write(1);
    await scene.pass(2000);
    chill(pattern);
    await scene.pass(CHECK_INTERVAL_MS + 30_000);
    assert.deepEqual([bases(), status.restoreFault?.cause], [2, 'cold']);
  });
}

test('timelines that have ended and gone cold are no fork, and a head stands in for its record', async () => {
  const { scene, member, chill } = await open();
  const disk = member.copyDisk();
  let last = member;
  // A rollback of the disk begins a new timeline.
  for (let i = 1; i <= 2; i++) {
    await last.write(2);
    await scene.pass(2000);
    last.failing = /./;
    last = new ScriptedMember(scene, { ...disk, term: disk.term + i, lineage: last.copyDisk().lineage });
    await last.write(3);
  }
  await scene.pass(2000);
  const id = last.uploader.timeline!;
  assert.equal((await summarizeAll(scene.archive)).length, 3);
  chill(new RegExp(`^(?!${id})`));
  assert.ok(scene.isCold(TIMELINES + id));
  assert.deepEqual(await scene.restore(LATEST), { revision: last.recorder.index, warnings: '' });
  const senior = seniorOf(await summarizeAll(scene.archive), undefined, () => true);
  assert.deepEqual([senior?.id, senior?.timeline.clusterId], [id, '1']);
  chill();
  await assert.rejects(scene.restore(LATEST), /its record is in cold storage/);
});

test('a cold head that was stored after a succession still shows a fork', async () => {
  const { scene, member, chill } = await open();
  await scene.pass(2000);
  const [earlier] = await summarizeAll(scene.archive);
  const id = '20990101T000000Z-00000001';
  const base = { ...earlier!.bases[0]!, ageMs: 0 };
  const timeline = { ...earlier!.timeline, id, clusterId: '2', follows: { [earlier!.id]: earlier!.end } };
  await scene.archive.writeRecord(TIMELINES + id, timeline);
  await scene.archive.writeRecord(baseName(id, base), {});
  chill(new RegExp(`${earlier!.id}/head`));
  assert.equal(isForked(await summarizeAll(scene.archive)), false);
  // A note that was written beside a cold head still holds once that is restored.
  const follows = { [earlier!.id]: { ...earlier!.end, time: 0 } };
  await scene.archive.writeRecord(TIMELINES + id, { ...timeline, follows });
  scene.isCold = () => false;
  assert.equal(isForked(await summarizeAll(scene.archive)), false);
  chill(new RegExp(`${earlier!.id}/head`));
  await scene.pass(1000);
  await scene.archive.writeRecord(headName(member.uploader.timeline!), earlier!.head!);
  assert.equal(isForked(await summarizeAll(scene.archive)), true);
});

test('bases of one index are ordered by age, and retention deletes the older ones', async () => {
  const { archive, bucket } = new Scene();
  const id = '20270101T000000Z-00000001';
  // In hexadecimal, the later ages sort first.
  const names = [0xf00, 0x2000, 0x10000].map((ageMs) =>
    baseName(id, { index: 5, revision: 5, time: 1000, writer: 'a', link: '', ageMs }),
  );
  for (const name of names) for (const each of [partName(name, 0), name]) await archive.writeRecord(each, {});
  assert.deepEqual(
    (await archive.bases(id)).map(({ name }) => name),
    names,
  );
  await expire(archive, id, { time: 200_000, ageMs: 200_000 }, 0, {
    retentionMs: 5000,
    baseIntervalMs: 5000,
  });
  assert.deepEqual(bucket.names, [names[2], partName(names[2]!, 0)]);
});
