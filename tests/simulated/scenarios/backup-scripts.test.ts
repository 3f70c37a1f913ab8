/** Situations of a backup that random seeds reach too rarely. */
import assert from 'node:assert/strict';
import { AssertionError, decodeUtf8 } from '../../../src/base/stdx/index.ts';
import { baseName, gapName, segmentName, TIMELINES } from '../../../src/member/backup/format/names.ts';
import { jumpName } from '../../../src/member/backup/format/notes.ts';
import { summarizeAll, type Target } from '../../../src/member/backup/index.ts';
import { createTimeline } from '../../../src/member/backup/write/new-timeline.ts';
import { test } from '../../support/fixtures/unhooked-test.ts';
import { Scene, ScriptedMember } from './scripted-backup.ts';

const DAY_MS = 86_400_000;
const EVERYTHING = /./;
const FOREIGN_LINK = '0badbeef';
const LATEST: Target = { kind: 'latest' };

const atRevision = (revision: number): Target => ({ kind: 'revision', revision });
const atTime = (time: number): Target => ({ kind: 'time', time });

/** The member has archived the entries 1 to 4, each in its own segment. */
async function open(failing?: RegExp) {
  const scene = new Scene();
  const { archive } = scene;
  const member = new ScriptedMember(scene);
  member.failing = failing;
  await member.write(3);
  const id = member.uploader.timeline!;
  const names = (part: string): string[] => scene.bucket.names.filter((name) => name.includes(part));
  const addBase = (index: number, link: string, ageMs = 0, time = scene.time) =>
    archive.writeRecord(baseName(id, { index, revision: index, time, writer: 'a', link, ageMs }), {});
  return { scene, archive, member, id, names, addBase };
}

test('a failed assertion is logged, and the backup goes on from what the archive has', async () => {
  const { scene, member } = await open();
  member.onPut = () => {
    member.onPut = () => {};
    throw new AssertionError('a bug');
  };
  await member.write(3);
  assert.match(
    member.log.join('\n'),
    /stopped uploading.*\n.*failed; retrying.*a bug.*stacktrace.*\nstarted/,
  );
  assert.deepEqual(await scene.restore(LATEST), { revision: 7, warnings: '' });
});

test('a time in a gap is refused, although the clock has stepped forward since the gap began', async () => {
  const { scene, member } = await open();
  member.failing = EVERYTHING;
  member.offsetMs = DAY_MS;
  await member.write(20);
  member.failing = undefined;
  await scene.pass(3000);
  await assert.rejects(scene.restore(atTime(scene.time - 10_000)), /the backup has a gap there/);
  assert.deepEqual(await scene.restore(LATEST), { revision: 24, warnings: '' });
});

test('a time in a gap is refused, although the gap began before the clock was set back', async () => {
  const { scene, archive, id, addBase } = await open();
  const [from, to] = [scene.time, scene.time - DAY_MS];
  await archive.writeRecord(jumpName(id, { index: 4, order: 1, from, to, isStep: true, writer: 'a' }), {});
  await archive.writeRecord(gapName(id, { afterIndex: 4, index: 9, time: from }), {});
  await addBase(10, FOREIGN_LINK, 0, to + 20_000);
  await assert.rejects(scene.restore(atTime(to + 10_000)), /the backup has a gap there/);
});

test('a time on either side of a step that is not taken back gets a warning with the revision', async () => {
  const { scene, member } = await open();
  const before = scene.time - 1000;
  member.offsetMs = 40_000;
  await member.write(3);
  const after = scene.time + 39_000;
  await scene.pass(60_000);
  for (const time of [before, after])
    assert.match((await scene.restore(atTime(time))).warnings, /stepped by 40s at \S+ \(after revision 4\)/);
});

test('a head has no time from after a step until the step is noted', async () => {
  const { scene, member } = await open();
  await scene.pass(10_000);
  const written: string[] = [];
  member.onPut = (name, bytes) => {
    if (member.offsetMs === 0 && name.includes('/log/')) {
      member.apply();
      member.offsetMs = DAY_MS;
    }
    if (name.includes('/notes/')) written.push('note');
    if (name.endsWith('/head'))
      written.push(JSON.parse(decodeUtf8(bytes)).time > scene.time ? 'after' : 'before');
  };
  await member.write(3);
  assert.deepEqual(written, ['before', 'note', 'after']);
});

test('a new timeline notes the step that has corrected the time of its first entry', async () => {
  const { scene, archive, member, names } = await open();
  member.offsetMs = -DAY_MS;
  await member.write(2);
  member.offsetMs = 0;
  await scene.pass(3000);
  for (const name of names('')) await archive.store.delete(name);
  await scene.pass(15_000);
  const { jumps } = (await summarizeAll(archive))[0]!;
  assert.deepEqual(
    jumps.map(({ from, to, isStep }) => [to - from, isStep]),
    [[DAY_MS, true]],
  );
});

test('a first base is dropped if the log no longer begins with it', async () => {
  const scene = new Scene();
  const member = new ScriptedMember(scene);
  member.failing = /\/log\//;
  for (let i = 0; i < 3; i++) {
    await scene.pass(250);
    member.apply();
  }
  await scene.pass(1000);
  member.failing = undefined;
  await scene.pass(3000);
  const { first, last } = (await summarizeAll(scene.archive))[0]!;
  assert.deepEqual([first.index, last.index], [4, 4]);
});

test('the base after a gap waits for the log to reach it', async () => {
  const { scene, member, names } = await open();
  member.failing = EVERYTHING;
  await member.write(20);
  member.failing = /\/log\//;
  await scene.pass(5000);
  assert.deepEqual([names('/gaps/').length, names('/bases/').length], [1, 1]);
  member.failing = undefined;
  await scene.pass(2000);
  assert.equal(names('/bases/').length, 2);
});

test("a member leaves a timeline in which a copy's base is the only foreign object", async () => {
  const { scene, member, id, addBase } = await open(/\/parts\//);
  member.failing = EVERYTHING;
  await member.write(2);
  await addBase(5, FOREIGN_LINK);
  member.failing = undefined;
  await scene.pass(3000);
  assert.notEqual(member.uploader.timeline ?? id, id);
});

/** The copy has archived the entries 5 to 8, and is gone. */
async function openWithCopy() {
  const opened = await open();
  const { scene, member } = opened;
  const disk = member.copyDisk();
  member.failing = EVERYTHING;
  const copy = new ScriptedMember(scene, disk);
  await copy.write(3);
  copy.failing = EVERYTHING;
  return { ...opened, disk, copy };
}

async function assertCopysStateIsGuarded(scene: Scene, id: string): Promise<void> {
  await assert.rejects(scene.restore(atRevision(6)), /where a clone of a member may have written/);
  assert.match((await scene.restore(atRevision(6), id)).warnings, /the state may be that of the clone/);
  assert.doesNotMatch((await scene.restore(atRevision(3), id)).warnings, /clone|two clusters/);
}

test("a copy's states in a displaced timeline are not restored unasked", async () => {
  const { scene, member, id } = await openWithCopy();
  await member.write(5);
  member.failing = undefined;
  await scene.pass(15_000);
  assert.match(member.log.join('\n'), /a copy of a member has written/);
  await assertCopysStateIsGuarded(scene, id);
});

test("neither are a copy's states in a timeline that the original cannot prove", async () => {
  const { scene, id, disk } = await openWithCopy();
  const restarted = new ScriptedMember(scene, { ...disk, index: 20 });
  await scene.pass(3000);
  assert.match(restarted.log.join('\n'), /cannot prove/);
  await assertCopysStateIsGuarded(scene, id);
});

test('a restore warns of a gap in a timeline that two clusters have written to, and names the revisions', async () => {
  const { scene, member, id, copy } = await openWithCopy();
  await copy.write(20);
  copy.failing = undefined;
  await scene.pass(3000);
  copy.failing = EVERYTHING;
  member.failing = undefined;
  await member.write(12);
  assert.match(
    (await scene.restore(atRevision(3), id)).warnings,
    /two clusters may have written .*\n {2}revision 1 .* to revision 8 .*\n {2}revision 28 .* to revision 28 /,
  );
});

test('a restore warns of a base that the next segment contradicts', async () => {
  const { scene, addBase } = await open();
  await addBase(3, FOREIGN_LINK);
  assert.match((await scene.restore(atRevision(3))).warnings, /two clusters have written .* revision 3 /);
  assert.deepEqual(await scene.restore(atRevision(2)), { revision: 2, warnings: '' });
});

test('a restore warns of a base that a segment around it contradicts', async () => {
  const { scene, member, addBase } = await open();
  for (let i = 0; i < 4; i++) member.apply();
  await scene.pass(1000);
  await addBase(5, member.recorder.linkAt(5));
  await addBase(6, FOREIGN_LINK);
  assert.deepEqual(await scene.restore(atRevision(5)), { revision: 5, warnings: '' });
  assert.match((await scene.restore(atRevision(6))).warnings, /two clusters have written .* revision 6 /);
});

/** A stalled request of a copy has added another entry 2. The bases at the entries 3 and 4 are this far apart. */
async function openWithBranch(apartMs: number) {
  const opened = await open();
  const { archive, id, addBase } = opened;
  const own = [];
  for await (const segment of archive.segments(id, 2)) own.push(segment);
  await archive.writeRecord(segmentName(id, { ...own[0]!, link: FOREIGN_LINK }), {});
  await addBase(3, own[1]!.link, apartMs);
  await addBase(4, own[2]!.link, 2 * apartMs);
  return opened;
}

test('a branch behind two close bases is listed', async () => {
  const { archive, id } = await openWithBranch(5000);
  assert.ok((await summarizeAll(archive)).some((each) => each.id === `${id}+${FOREIGN_LINK}`));
});

test('a restore warns of an older branch, which is no longer listed', async () => {
  const { scene } = await openWithBranch(100_000);
  assert.match((await scene.restore(atRevision(2))).warnings, /two clusters have written .* revision 1 /);
  assert.deepEqual(await scene.restore(LATEST), { revision: 4, warnings: '' });
});

for (const [title, cause, inherits] of [
  ['the predecessors of a parent that has no base', 'displaced', true],
  ["its cluster's newest timeline, if the member has no proof", 'unproven', false],
] as const) {
  test(`a new timeline takes the place of ${title}`, async () => {
    const { archive, member, id } = await open();
    const { timeline, end } = (await summarizeAll(archive))[0]!;
    const parent = '20000101T000000Z-00000000';
    await archive.writeRecord(TIMELINES + parent, { ...timeline, follows: inherits ? { [id]: end } : {} });
    const local = { ...member.parts.local, lineage: {} };
    await createTimeline({ ...member.parts, local }, { cause, parent: { timeline: parent } });
    const created = (await archive.timelines()).find((each) => each.parent?.timeline === parent);
    assert.deepEqual(created!.follows, { [id]: end });
  });
}
