import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';

const skip = process.platform === 'linux' ? false : 'there is no /proc here';

test('an exit keeps its code although a thread hangs', { skip }, () => {
  const pipe = join(tempDir('exit'), 'pipe');
  execFileSync('mkfifo', [pipe]);
  const urlOf = (path: string): string => JSON.stringify(new URL(path, import.meta.url));
  const program = `
    import { readFile } from 'node:fs/promises';
    import { catchMappedFileFaults } from ${urlOf('./mapped-file-fault.ts')};
    import { threadPool } from ${urlOf('../thread-pool.ts')};
    catchMappedFileFaults(() => 'crash');
    threadPool.run('backup', () => readFile(process.argv[1]));
    setInterval(() => threadPool.hasSlowCall && process.exit(3), 50);`;
  assert.equal(spawnSync(process.execPath, ['--input-type=module', '-e', program, pipe]).status, 3);
});
