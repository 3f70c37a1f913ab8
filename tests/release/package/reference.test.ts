/** docs/reference says what the source says: `npm run reference` would change nothing. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY_ROOT, removeDir, runCommand } from '../../support/harness/index.ts';

test('the reference matches the current doc comments', async () => {
  const folder = `dist/reference-${process.pid}`;
  const script = join(REPOSITORY_ROOT, 'scripts/reference.ts');
  try {
    const { code, stderr } = await runCommand(process.execPath, [script, folder], { timeoutMs: 300_000 });
    assert.equal(code, 0, stderr);
    for (const name of readdirSync(join(REPOSITORY_ROOT, folder))) {
      const fresh = readFileSync(join(REPOSITORY_ROOT, folder, name), 'utf8');
      const kept = readFileSync(join(REPOSITORY_ROOT, 'docs/reference', name), 'utf8');
      assert.ok(fresh === kept, `docs/reference/${name} is old: npm run reference`);
    }
  } finally {
    removeDir(join(REPOSITORY_ROOT, folder));
  }
});
