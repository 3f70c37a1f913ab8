/** What retention deletes from a timeline, by the times and ages in the names of its bases. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collect } from '../../../src/member/backup/archive.ts';
import { baseName, partName } from '../../../src/member/backup/format/names.ts';
import { expire } from '../../../src/member/backup/write/retention.ts';
import { tempDir } from '../../support/harness/index.ts';
import { archiveAt, bytes } from './support.ts';

const ID = '20260101T000000Z-00000000';
const HOUR = 3_600_000;
const YEAR = 8760;
const SETTINGS = { retentionMs: 24 * HOUR, baseIntervalMs: 6 * HOUR };

/** The wall clock and the age in hours. Release 0.3 records no age. */
type Hours = readonly [time: number, age?: number];

function baseAt(index: number, [time, age]: Hours): string {
  const base = { index, revision: 1, time: time * HOUR, writer: '1', link: '', ageMs: (age ?? 0) * HOUR };
  return age === undefined ? baseName(ID, base).replace(/-[0-9a-f]+$/, '-1') : baseName(ID, base);
}

/** Resolves with the number of bases that stay. */
async function kept(bases: readonly Hours[], [time, age]: Hours): Promise<number> {
  const archive = await archiveAt(tempDir('archive'));
  for (const [i, hours] of bases.entries()) await archive.writeRecord(baseAt(i + 1, hours), {});
  await expire(archive, ID, { time: time * HOUR, ageMs: age! * HOUR }, 0, SETTINGS);
  return (await archive.bases(ID)).length;
}

const REGULAR = [0, 6, 12, 18, 24, 30].map((hours): Hours => [hours, hours]);

test('the newest base that is older than the retention period stays', async () => {
  assert.equal(await kept(REGULAR, [35, 35]), 5);
  assert.equal(await kept(REGULAR, [36, 36]), 4);
  assert.equal(await kept(REGULAR, [YEAR, YEAR]), 1);
});

test('neither a step of the clock nor a gap makes anything expire', async () => {
  assert.equal(await kept(REGULAR, [YEAR, 31]), 5);
  assert.equal(await kept([...REGULAR, [YEAR, 31]], [32, 32]), 6);
});

test('an age that runs ahead of the clock makes nothing expire', async () => {
  assert.equal(await kept(REGULAR, [31, YEAR]), 5);
});

test('between bases of release 0.3, only the usual distance counts', async () => {
  const released = [0, 6, 12, 18, 24, 30].map((hours): Hours => [hours]);
  assert.equal(await kept([...released, [36, 0]], [37, 1]), 5);
  assert.equal(await kept([...released, [YEAR, 0]], [YEAR + 1, 1]), 6);
});

test('retention leaves alone an older base that another member is still uploading', async () => {
  const archive = await archiveAt(tempDir('archive'));
  const [uploading, done] = [baseAt(6, [1, 1]), baseAt(7, [1, 1])];
  for (const base of [uploading, done]) await archive.write(partName(base, 0), bytes('part'));
  await archive.writeRecord(done, { parts: 1, bytes: 4 });
  const parts = (): Promise<string[]> => collect(archive.store.list(`${ID}/parts/`));
  await expire(archive, ID, { time: 2 * HOUR, ageMs: 2 * HOUR }, 0, SETTINGS);
  assert.equal((await parts()).length, 2);
  await expire(archive, ID, { time: 30 * HOUR, ageMs: 30 * HOUR }, 0, SETTINGS);
  assert.deepEqual(await parts(), [partName(done, 0)]);
});
