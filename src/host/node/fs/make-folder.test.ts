import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { makeFolder } from './make-folder.ts';

const folder = mkdtempSync(join(tmpdir(), 'quoin-folder-'));
after(() => rmSync(folder, { recursive: true }));

test('a folder is made with those above it, and may be there', () => {
  const path = join(folder, 'a', 'b', 'c');
  makeFolder(path, 0o700);
  makeFolder(path, 0o700);
  makeFolder(`${path}/`, 0o700);
  assert.equal(statSync(join(folder, 'a')).mode & 0o777, 0o700);
  symlinkSync(path, join(folder, 'link'));
  makeFolder(join(folder, 'link', 'd'));
  assert.ok(statSync(join(path, 'd')).isDirectory());
});

test('a folder that cannot be created gives an error', () => {
  const file = join(folder, 'file');
  writeFileSync(file, '');
  symlinkSync(join(folder, 'nowhere'), join(folder, 'dangling'));
  for (const path of [file, join(file, 'x'), join(folder, 'dangling')]) {
    assert.throws(() => makeFolder(path), /E(EXIST|NOTDIR)/, path);
  }
});

test('a file system that takes no folders', {
  skip: !existsSync('/proc/self') && 'there is no /proc',
}, () => {
  assert.throws(() => makeFolder('/proc/quoin/member'), /ENOENT.*\/proc\/quoin'/);
});
