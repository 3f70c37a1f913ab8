import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { LmdbBackend } from './backend.ts';

const skip = process.platform !== 'linux' && 'only Linux has /proc';

test('a child process inherits no descriptor of the database', { skip }, async (t) => {
  const folder = tempDir('inherited');
  const backend = await LmdbBackend.open(join(folder, 'db'));
  t.after(() => backend.close());
  const listing = execFileSync('ls', ['-l', '/proc/self/fd'], { encoding: 'utf8' });
  assert.match(listing, / 2 -> /);
  assert.ok(!listing.includes(folder), listing);
});
