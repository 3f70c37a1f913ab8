import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type BackendDisk, putRevisionKey, type WantedRecord } from '../../../mvcc/index.js';
import { PACK_BYTES_MAX } from './pack.js';
import { packedDisk } from './packed-disk.js';

test('a short record is prefetched by a key that is not before its pack, and a long one by its own', async () => {
  const asked: number[][] = [];
  const prefetch = async (records: readonly WantedRecord[]) =>
    void asked.push(...records.map(({ key }) => [...key]));
  const key = new Uint8Array(17);
  putRevisionKey(key, 0, 32, 0, false);
  const records = [100, PACK_BYTES_MAX + 1].map((valueBytes) => ({ key, valueBytes }));
  await packedDisk({ prefetch } as BackendDisk).prefetch(records);
  assert.deepEqual(asked, [[...key, 0x70], [...key]]);
});
