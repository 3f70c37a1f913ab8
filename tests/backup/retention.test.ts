import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collect } from '../../src/backup/archive.js';
import { baseName, partName } from '../../src/backup/format/names.js';
import { prune } from '../../src/backup/write/retention.js';
import { tempDir } from '../harness/index.js';
import { archiveAt, bytes } from './support.js';

test('retention leaves alone an older base that another member is still uploading', async () => {
  const archive = await archiveAt(tempDir('archive'));
  const timeline = { format: 1, id: '20260101T000000Z-00000000', clusterId: '1', createdAt: 0 };
  const baseAt = (index: number): string =>
    baseName(timeline.id, { index, revision: 1, time: 1000 }, `${index}`);
  for (const index of [6, 7]) await archive.write(partName(baseAt(index), 0), bytes('part'));
  await archive.writeRecord(baseAt(7), { parts: 1, bytes: 4 });
  const parts = (): Promise<string[]> => collect(archive.store.list(`${timeline.id}/parts/`));
  await prune(archive, timeline, 2000, 60_000);
  assert.equal((await parts()).length, 2);
  await prune(archive, timeline, 100_000, 60_000);
  assert.deepEqual(await parts(), [partName(baseAt(7), 0)]);
});
