import assert from 'node:assert/strict';
import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { AUDIT_FILES, openAuditFile } from './audit-file.ts';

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

test('the next file is private, even if the one before was not', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'quoin-audit-'));
  t.after(() => rmSync(root, { recursive: true }));
  const path = join(root, 'audit.log');
  const file = openAuditFile(path, 100 * AUDIT_FILES);
  writeSync(file.descriptor, 'line\n');
  chmodSync(path, 0o644);
  await file.makeRoom?.(100);
  file.close();
  assert.equal(lstatSync(path).mode & 0o777, 0o600);
});
