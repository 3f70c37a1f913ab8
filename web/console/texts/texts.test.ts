import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY_ROOT } from '../../../tests/support/harness/repository.ts';
import { ADMIN_TEXTS } from './admin.ts';
import { CLUSTER_TEXTS } from './cluster.ts';
import { FINDINGS } from './findings.ts';
import { KEY_TEXTS } from './keys.ts';
import { PAGE_TEXTS } from './page.ts';
import { TRANSFER_TEXTS } from './transfer.ts';
import { VALUE_TEXTS } from './values.ts';

test('both languages name the same values', () => {
  const placeholders = (text: string): string[] => [...new Set(text.match(/\{\w+\}/g))].sort();
  for (const [key, [english, chinese]] of Object.entries({
    ...TRANSFER_TEXTS,
    ...VALUE_TEXTS,
    ...PAGE_TEXTS,
    ...CLUSTER_TEXTS,
    ...ADMIN_TEXTS,
    ...KEY_TEXTS,
  })) {
    assert.deepEqual(placeholders(chinese), placeholders(english), key);
  }
});

test("every code of doctor's findings has a Chinese text", () => {
  const folder = join(REPOSITORY_ROOT, 'src/admin/doctor/checks/');
  const source = readdirSync(folder)
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('');
  const codes = [...source.matchAll(/\bcode: '([\w-]+)'/g)].map(([, code]) => code!);
  assert.ok(codes.length > 20);
  assert.deepEqual(
    codes.filter((code) => !(code in FINDINGS)),
    [],
  );
});
