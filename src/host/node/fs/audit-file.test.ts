import assert from 'node:assert/strict';
import { lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { AUDIT_FILES, openAuditFile } from './audit-file.js';

test('the target of a link is rotated, also if it did not exist at the start', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'quoin-audit-'));
  t.after(() => rmSync(root, { recursive: true }));
  const [link, volume] = [join(root, 'link.log'), join(root, 'volume')];
  mkdirSync(volume);
  symlinkSync(join(volume, 'audit.log'), link);
  const file = openAuditFile(link, 100 * AUDIT_FILES);
  writeSync(file.descriptor, 'line\n');
  await file.makeRoom?.(100);
  await file.close?.();
  assert.ok(lstatSync(link).isSymbolicLink());
  assert.equal(readdirSync(volume).length, 2);
});
