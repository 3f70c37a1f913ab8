import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../tests/harness/temp-dir.js';
import { finishRetirement, hasRetiredData, retireData } from './retirement.js';

test('marked data is moved at the next opening, even if an earlier one was killed halfway', () => {
  const [memberDir, walDir] = [tempDir('member'), tempDir('wal')];
  const folders = { memberDir, walDir, backendPath: join(memberDir, 'db') };
  for (const name of ['db', 'db-lock', 'db.staged', 'index', 'lock'])
    writeFileSync(join(memberDir, name), '');
  for (const name of ['1.wal', '2.wal', 'lock']) writeFileSync(join(walDir, name), '');
  finishRetirement(folders);
  assert.equal(hasRetiredData(folders), false);
  retireData(folders, 'removed');
  mkdirSync(join(walDir, 'set-aside'));
  renameSync(join(walDir, '1.wal'), join(walDir, 'set-aside/1.wal'));
  finishRetirement(folders);
  for (const folder of [memberDir, walDir]) assert.deepEqual(readdirSync(folder), ['lock', 'set-aside']);
  assert.deepEqual(readdirSync(join(walDir, 'set-aside')), ['1.wal', '2.wal']);
  assert.equal(hasRetiredData(folders), true);
  writeFileSync(join(memberDir, 'db'), '');
  retireData(folders, 'removed again');
  finishRetirement(folders);
  assert.deepEqual(readdirSync(join(memberDir, 'set-aside')), ['db', 'reason']);
});
