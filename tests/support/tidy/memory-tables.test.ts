import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { PAGES, withMemoryTables } from '../../../scripts/memory-tables.ts';
import { REPOSITORY_ROOT } from '../harness/repository.ts';

test("the manual's tables of memory limits are those of the plan (npm run reference writes them)", () => {
  const pages = PAGES.map((page) => readFileSync(join(REPOSITORY_ROOT, page), 'utf8'));
  const lines = new Set(pages.join('').split('\n'));
  const missing = withMemoryTables(pages)
    .join('')
    .split('\n')
    .filter((line) => !lines.has(line));
  assert.deepEqual(missing, []);
});
