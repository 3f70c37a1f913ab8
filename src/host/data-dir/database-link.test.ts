import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../tests/support/harness/temp-dir.js';
import { openDatabase } from './database.js';
import { updateDatabaseLink } from './database-link.js';
import { contentsOf } from './takeover/contents.js';
import { isPresent, layoutOf, mayNeedTakeover } from './takeover/layout.js';

function foldersIn(dir: string) {
  const layout = layoutOf(dir);
  return { ...layout, backendPath: join(layout.memberDir, 'db'), link: join(layout.snapDir, 'db') };
}

async function member() {
  const folders = foldersIn(tempDir('link'));
  fs.mkdirSync(folders.walDir, { recursive: true });
  await (await openDatabase(folders.backendPath)).close();
  updateDatabaseLink(folders);
  assert.ok(!isPresent(folders.link), 'a member without a log has no data');
  fs.writeFileSync(join(folders.walDir, '0000000000000000.wal'), '');
  return folders;
}

function assertLinks(folders: ReturnType<typeof foldersIn>): void {
  updateDatabaseLink(folders, { log() {} });
  assert.equal(fs.realpathSync(folders.link), fs.realpathSync(folders.backendPath));
}

for (const isElsewhere of [false, true]) {
  test(`the link is not taken for etcd's database, and goes with the data${isElsewhere ? ', on another disk' : ''}`, async () => {
    const folders = await member();
    if (isElsewhere) fs.symlinkSync(tempDir('disk'), folders.snapDir);
    assertLinks(folders);
    assert.equal(mayNeedTakeover(folders), false);
    fs.rmSync(folders.walDir, { recursive: true });
    assert.equal(contentsOf(folders), 'none');
    assertLinks(folders);
    fs.rmSync(folders.backendPath);
    updateDatabaseLink(folders);
    assert.ok(!isPresent(folders.link));
  });
}

test('a copy of the directory gets a link to its own database, and no file is lost', async () => {
  const [original, copy] = [await member(), await member()];
  fs.mkdirSync(copy.snapDir);
  fs.symlinkSync(original.backendPath, copy.link);
  assertLinks(copy);
  fs.rmSync(copy.link);
  fs.copyFileSync(original.backendPath, copy.link);
  assertLinks(copy);
  assert.match(`${fs.readdirSync(copy.snapDir).sort()}`, /^db,db\.copied-\d+$/);
  fs.rmSync(copy.link);
  fs.writeFileSync(copy.link, 'of etcd');
  updateDatabaseLink(copy);
  assert.equal(fs.readFileSync(copy.link, 'utf8'), 'of etcd');
});
