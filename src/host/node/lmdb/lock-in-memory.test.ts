import assert from 'node:assert/strict';
import { accessSync, constants, existsSync, readFileSync, statSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { LmdbBackend } from './backend.ts';
import { withLockInMemory } from './lock-in-memory.ts';

function lacksSharedMemory(): string | false {
  try {
    accessSync('/dev/shm', constants.W_OK);
    return process.platform === 'linux' ? false : 'only Linux keeps the lock file in memory';
  } catch {
    return 'there is no shared memory';
  }
}

const skip = lacksSharedMemory();

test('reading changes nothing on the disk, neither a mapped page nor an access time', { skip }, async (t) => {
  const path = join(tempDir('lock'), 'db');
  const backend = await LmdbBackend.open(path);
  t.after(() => backend.close());
  utimesSync(path, 1, 1);
  await backend.commit((tx) => tx.put('key', Uint8Array.of(1), Uint8Array.of(2)));
  const view = backend.snapshot();
  assert.deepEqual([...view.get('key', Uint8Array.of(1))!], [2]);
  view.close();
  const maps = readFileSync('/proc/self/maps', 'utf8').split('\n');
  const writable = maps.filter((line) => line.includes(path) && line.includes(' rw-s '));
  assert.deepEqual({ writable, accessedAt: statSync(path).atimeMs }, { writable: [], accessedAt: 1000 });
});

test('the other name is removed, and is not used without shared memory', { skip }, () => {
  const path = join(tempDir('lock'), 'db');
  const nameOf = (memory?: string): string => withLockInMemory(path, (name) => name, memory);
  assert.equal(existsSync(dirname(nameOf())), false);
  assert.equal(nameOf(join(path, 'missing')), path);
});
