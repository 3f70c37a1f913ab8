import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../tests/support/harness/temp-dir.js';
import { FileCopies } from './copies/file-copies.js';
import { openDatabase } from './database.js';
import { chooseDatabase } from './database-choice.js';
import { linkFittingDatabase, updateDatabaseLink } from './database-link.js';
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
  fs.writeFileSync(join(folders.walDir, '0000000000000000.wal'), '');
  linkFittingDatabase(folders, undefined, false);
  assert.ok(!isPresent(folders.snapDir), 'release 0.1 would refuse the directory');
  linkFittingDatabase(folders, undefined, true);
  return folders;
}

async function receiveSnapshot(folders: ReturnType<typeof foldersIn>): Promise<void> {
  const database = await openDatabase(folders.backendPath, {
    onReplaced: (previous) => updateDatabaseLink(folders, undefined, previous),
  });
  const staged = await database.stage();
  await staged.commit(() => {});
  staged.promote();
  await database.close();
}

function assertLinked({ link, backendPath }: ReturnType<typeof foldersIn>): void {
  assert.equal(fs.lstatSync(link).ino, fs.statSync(backendPath).ino);
}

test("the link is not taken for etcd's database, even if it is damaged and the log is lost", async () => {
  const folders = await member();
  assertLinked(folders);
  fs.rmSync(join(folders.snapDir, 'README.quoin'));
  linkFittingDatabase(folders, undefined, false);
  assert.equal(mayNeedTakeover(folders), false);
  fs.rmSync(folders.walDir, { recursive: true });
  fs.writeFileSync(folders.backendPath, new Uint8Array(65_536));
  assert.equal(contentsOf(folders), 'none');
});

test('the link follows a snapshot, and leaves and returns with the data', async () => {
  const folders = await member();
  await receiveSnapshot(folders);
  assertLinked(folders);
  const [copies, note] = [new FileCopies(folders), { reason: 'a test', wallTime: 0 }];
  const name = await copies.setAside(note);
  assert.ok(!isPresent(folders.link));
  await copies.restore(name, note);
  assertLinked(folders);
  await copies.moveDatabase(await copies.create(note));
  assert.deepEqual(fs.readdirSync(folders.snapDir), ['README.quoin']);
});

test("another file at that path is set aside, and one of etcd's is left alone", async () => {
  const folders = await member();
  const place = (content: Uint8Array) => {
    fs.rmSync(folders.link);
    fs.writeFileSync(folders.link, content);
    linkFittingDatabase(folders, undefined, true);
    return content;
  };
  assert.deepEqual(place(Buffer.from('a copy')), fs.readFileSync(`${folders.link}.unused`));
  place(new Uint8Array(0));
  assert.equal(fs.readFileSync(`${folders.link}.unused`, 'utf8'), 'a copy');
  assertLinked(folders);
  assert.deepEqual(place(Buffer.from('edda0ced'.padStart(40, '0'), 'hex')), fs.readFileSync(folders.link));
});

test('the link becomes the database of an unpacked backup, but does not bring back a deleted one', async () => {
  const folders = await member();
  fs.rmSync(folders.backendPath);
  fs.rmSync(folders.walDir, { recursive: true });
  await chooseDatabase(folders);
  assert.ok(!isPresent(folders.backendPath));
  fs.rmSync(`${folders.backendPath}-lock`);
  await chooseDatabase(folders);
  assertLinked(folders);
});

test('moving and replacing the database touches neither another file at that path nor the spare one', async () => {
  const folders = await member();
  fs.rmSync(folders.link);
  fs.writeFileSync(folders.link, 'other');
  fs.writeFileSync(`${folders.link}.unused`, 'spare');
  const copies = new FileCopies(folders);
  await copies.moveDatabase(await copies.create({ reason: 'a test', wallTime: 0 }));
  await receiveSnapshot(folders);
  const contents = [folders.link, `${folders.link}.unused`].map((path) => fs.readFileSync(path, 'utf8'));
  assert.deepEqual(contents, ['other', 'spare']);
});

test('a repair removes the link before it replaces the database, so that a crash leaves no stale one', async () => {
  const folders = await member();
  const copies = new FileCopies(folders);
  await copies.keepDatabase(await copies.create({ reason: 'a test', wallTime: 0 }));
  copies.releaseLink();
  assert.deepEqual(fs.readdirSync(folders.snapDir), ['README.quoin']);
  await receiveSnapshot(folders);
  assertLinked(folders);
});

test('a repair keeps the database if member/db is a symbolic link to it', async () => {
  const folders = await member();
  fs.rmSync(folders.backendPath);
  fs.symlinkSync(folders.link, folders.backendPath);
  new FileCopies(folders).releaseLink();
  assert.ok(fs.existsSync(folders.backendPath));
});
