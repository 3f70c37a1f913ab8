import assert from 'node:assert/strict';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { constants } from 'node:os';
import { test } from 'node:test';
import { toBackendError } from '../lmdb/errors.ts';
import { diskSpaceOf } from './disk-space.ts';

/** Calls `work` on a file system with these figures. */
function on<T>(stats: object, work: () => T): T {
  const statfs = test.mock.method(fs, 'statfsSync', () => stats);
  syncBuiltinESMExports();
  try {
    return work();
  } finally {
    statfs.mock.restore();
    syncBuiltinESMExports();
  }
}

test('blocks are counted in frsize, or in bsize if that is 0', () => {
  const stats = { type: 1, bsize: 2 ** 20, blocks: 10, bavail: 3 };
  const space = on({ ...stats, frsize: 4096 }, () => diskSpaceOf('.'));
  assert.deepEqual(space, { freeBytes: 3 * 4096, sizeBytes: 10 * 4096, isInMemory: false });
  assert.equal(on({ ...stats, frsize: 0 }, () => diskSpaceOf('.')).freeBytes, 3 * 2 ** 20);
});

test('a file system without a size is not full, but an exceeded quota is', () => {
  const codeOf = (code: number): unknown =>
    on({ type: 1, bsize: 4096, blocks: 0, bavail: 0 }, () =>
      Reflect.get(toBackendError(Object.assign(new Error('failed'), { code }), 'db'), 'code'),
    );
  assert.equal(codeOf(constants.errno.EIO), undefined);
  assert.equal(codeOf(constants.errno.EDQUOT), 'ENOSPC');
});
