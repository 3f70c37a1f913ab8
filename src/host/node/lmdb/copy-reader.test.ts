import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { CopyReader } from './copy-reader.ts';
import { LmdbEnvironment } from './environment.ts';

test('a slice that is read during a commit in parts skips none of its records', async () => {
  const environment = await LmdbEnvironment.open(join(tempDir('copy'), 'db'));
  const reader = new CopyReader(environment, 1 << 20);
  const copied: number[] = [];
  const readAll = (): void => {
    for (let isLast = false; !isLast;) {
      const slice = reader.read();
      for (const { table, key } of slice.changes) if (table === 'key') copied.push(key[0]!);
      isLast = slice.isLast;
    }
  };
  await environment.commit((tx) => tx.put('key', Uint8Array.of(1), Uint8Array.of(0)));
  environment.observer = reader;
  let next = 2;
  await environment.commitInParts((tx) => {
    if (next === 5) readAll();
    tx.put('key', Uint8Array.of(next++), Uint8Array.of(0));
    return next < 8;
  });
  readAll();
  await environment.close();
  assert.deepEqual(copied, [1, 2, 3, 4, 5, 6, 7]);
});
