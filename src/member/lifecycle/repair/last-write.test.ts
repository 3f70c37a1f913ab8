import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../../base/stdx/index.ts';
import { putRevisionKey, REVISION_KEY_BYTES } from '../../../store/mvcc/index.ts';
import { MemoryBackend } from '../../../store/storage/index.ts';
import { hasLastWrite } from './last-write.ts';

async function backendWith(values: Record<number, string>): Promise<MemoryBackend> {
  const backend = new MemoryBackend();
  await backend.commit((tx) => {
    for (const [revision, value] of Object.entries(values)) {
      const key = new Uint8Array(REVISION_KEY_BYTES);
      putRevisionKey(key, 0, Number(revision), 0, false);
      tx.put('key', key, encodeUtf8(value));
    }
  });
  return backend;
}

test('only the same record at the last revision shows that a snapshot has the writes of a database', async () => {
  const last = 2 ** 40;
  const older = await backendWith({ 2: 'first', 7: 'second', [last]: 'last' });
  assert.ok(hasLastWrite(await backendWith({ [last]: 'last', [last + 1]: 'later' }), older));
  assert.ok(!hasLastWrite(await backendWith({ 2: 'first', 7: 'second', [last]: 'other' }), older));
  assert.ok(!hasLastWrite(await backendWith({ 2: 'first', 7: 'second', [last + 1]: 'later' }), older));
});

test('a database without keys has no write to lose', async () => {
  assert.ok(hasLastWrite(await backendWith({ 2: 'first' }), await backendWith({})));
});
