// @ts-nocheck: the stand-ins have only the fields that the code reads.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { MemoryDisk } from '../../../store/storage/index.ts';
import { readSmallFile, writeSmallFile } from '../small-file.ts';
import { Incarnation } from './incarnation.ts';

const IDS = { clusterId: 1n, memberId: 2n };
const entry = (index, byte) => ({ index, term: 2, data: Uint8Array.of(byte) });

async function open(disk = new MemoryDisk(), identity = IDS, committed = 3) {
  await disk.makeDir('member');
  const sha1 = (bytes) => createHash('sha1').update(bytes).digest();
  const incarnation = await Incarnation.load({
    disk,
    clock: { setTimer: () => ({ cancel() {} }) },
    memberDir: 'member',
    sha1,
    sink: { log() {} },
    onConflict() {},
  });
  incarnation.bind(identity, committed);
  return { disk, incarnation };
}

async function founded(byte, revision = 1) {
  const opened = await open();
  opened.incarnation.notePublication(entry(5, byte), true, revision);
  await opened.incarnation.settled();
  return opened;
}

test('founders agree on a history, and differ from another founding with the same IDs', async () => {
  const [a, b, other] = [await founded(1), await founded(1), await founded(2)];
  assert.deepEqual(
    [b.incarnation.id, undefined, other.incarnation.id].map((id) => a.incarnation.differsFrom(id)),
    [false, false, true],
  );
  assert.equal((await open(a.disk)).incarnation.id, a.incarnation.id);
});

test('a founder and a restored member that apply the same entry have different histories', async () => {
  const [founder, restored] = [await founded(1), await founded(1, 40)];
  assert.ok(founder.incarnation.differsFrom(restored.incarnation.id));
});

test('a replayed or later publication founds nothing', async () => {
  const { incarnation } = await open(undefined, IDS, 100);
  incarnation.notePublication(entry(5, 1), true);
  incarnation.notePublication(entry(101, 1), false);
  assert.equal(incarnation.id, undefined);
});

test("a damaged file, or another member's, counts as no history", async () => {
  const { disk, incarnation } = await founded(1);
  assert.equal((await open(disk, { ...IDS, memberId: 3n })).incarnation.id, undefined);
  const text = await readSmallFile(disk, 'member', 'history');
  await writeSmallFile(disk, 'member', 'history', text.replace(incarnation.id, '0'.repeat(16)));
  assert.equal((await open(disk)).incarnation.id, undefined);
});

test('a forced start leaves an unknown history if it is interrupted, and otherwise a new one', async () => {
  const { disk, incarnation } = await founded(1);
  const before = incarnation.id;
  await assert.rejects(incarnation.force(entry(9, 1), [7n], () => Promise.reject(new Error('killed'))));
  const interrupted = (await open(disk)).incarnation;
  assert.deepEqual([interrupted.id, interrupted.hasSplitOff(7n)], [undefined, false]);
  await interrupted.force(entry(9, 1), [7n], async () => {});
  const forced = (await open(disk)).incarnation;
  assert.deepEqual([forced.differsFrom(before), forced.hasSplitOff(7n)], [true, true]);
});

test('a member without a history refuses the one that has contradicted it, also after a restart', async () => {
  const { disk, incarnation } = await open();
  incarnation.noteContradiction('ff');
  incarnation.noteCaughtUp();
  await incarnation.settled();
  const again = (await open(disk)).incarnation;
  assert.deepEqual([again.differsFrom('ff'), again.differsFrom('ee')], [true, false]);
});

test('a history that could not be saved is saved when the member closes', async () => {
  const { disk, incarnation } = await open();
  disk.rename = () => Promise.reject(new Error('no space left on device'));
  incarnation.notePublication(entry(5, 1), true, 1);
  await incarnation.settled();
  delete disk.rename;
  assert.equal((await open(disk)).incarnation.id, undefined);
  await incarnation.close();
  assert.equal((await open(disk)).incarnation.id, incarnation.id);
});
