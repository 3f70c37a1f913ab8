import assert from 'node:assert/strict';
import fs, { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { isPresent, namesIn } from '../takeover/layout.ts';
import { FileCopies } from './file-copies.ts';
import { dataFilesOf, type Folders } from './files.ts';

const NOTE = { reason: 'removed', wallTime: 5, history: 'ab', index: 7 };
const DATA = ['1.wal', '2.wal', 'db', 'index', 'damaged', 'history'];
const CHANGES = ['mkdirSync', 'writeFileSync', 'renameSync', 'linkSync', 'rmSync'] as const;

function member(): Folders & { copies: FileCopies } {
  const [memberDir, walDir, databaseDir] = [tempDir('member'), tempDir('wal'), join(tempDir('db'), 'snap')];
  mkdirSync(join(databaseDir, 'quoin'), { recursive: true });
  const folders = { memberDir, walDir, backendPath: join(databaseDir, 'db') };
  for (const [at, name] of DATA.entries())
    writeFileSync(join(at < 2 ? walDir : at < 4 ? databaseDir : memberDir, name), name);
  return { ...folders, copies: new FileCopies(folders) };
}

const inUse = (folders: Folders): string[] => dataFilesOf(folders).map((file) => basename(file));

/** Runs `work` while the changes to files for which `fails` is true throw. Resolves with its error. */
async function failing(fails: (count: number, call: string) => boolean, work: () => Promise<unknown>) {
  const originals = Object.fromEntries(CHANGES.map((call) => [call, fs[call]]));
  let count = 0;
  for (const call of CHANGES) {
    const change = (...args: unknown[]): unknown => {
      if (fails(count++, call)) throw Object.assign(new Error('full'), { code: 'ENOSPC' });
      return Reflect.apply(originals[call]!, fs, args);
    };
    Object.assign(fs, { [call]: change });
  }
  syncBuiltinESMExports();
  try {
    return await work().then(
      () => undefined,
      (error: Error) => error,
    );
  } finally {
    Object.assign(fs, originals);
    syncBuiltinESMExports();
  }
}

test('after a kill at any step, the data is either all in use or all in one copy', async () => {
  const outcomes = new Set<number>();
  for (let step = 0, isKilled = true; isKilled; step++) {
    const { copies, ...folders } = member();
    const error = await failing(
      (count) => count >= step,
      () => copies.setAside(NOTE),
    );
    isKilled = error !== undefined;
    await copies.finish();
    const listed = (await copies.list()).map(({ name, ...rest }) => rest);
    outcomes.add(listed.length);
    assert.deepEqual(listed, inUse(folders).length > 0 ? [] : [{ ...NOTE, bytes: DATA.join('').length }]);
    if (listed.length === 0) assert.deepEqual(inUse(folders), DATA);
  }
  assert.equal(outcomes.size, 2);
});

test('a full disk leaves the data in use', async () => {
  // The last step, which renames the note, needs no room.
  for (let step = 0; step < 16; step++) {
    const { copies, ...folders } = member();
    const error = await failing(
      (count) => count === step,
      () => copies.setAside(NOTE),
    );
    assert.match(String(error), /no space left on the disk to set the data aside/);
    await copies.finish();
    assert.deepEqual([inUse(folders), await copies.list()], [DATA, []]);
  }
});

test('copies are listed oldest first, and the name of a deleted one does not come back', async () => {
  const { copies } = member();
  const names = [await copies.setAside(NOTE)];
  for (let count = 0; count < 10; count++) names.push(await copies.create({ ...NOTE, wallTime: 1 }));
  const last = names.pop()!;
  await copies.remove(last);
  names.push(await copies.create(NOTE));
  assert.deepEqual(
    (await copies.list()).map(({ name }) => name),
    names,
  );
  assert.ok(!names.includes(last));
});

test('a repair keeps the database with or without hard links, and overwrites nothing', async () => {
  for (const hasLinks of [true, false]) {
    const { copies, ...folders } = member();
    const name = await copies.create(NOTE);
    const keep = () => copies.keepDatabase(name);
    assert.equal(await failing((_, call) => !hasLinks && call === 'linkSync', keep), undefined);
    assert.deepEqual(inUse(folders), DATA);
    rmSync(folders.backendPath);
    writeFileSync(folders.backendPath, 'second');
    await copies.moveDatabase(name);
    await copies.moveLog(name);
    assert.deepEqual(inUse(folders), ['damaged', 'history']);
    const kept = (file: string) =>
      readFileSync(join(folders.backendPath, '../quoin/copies', name, file), 'utf8');
    assert.deepEqual([kept('db'), kept('db.2')], ['db', 'second']);
    assert.deepEqual(namesIn(join(folders.walDir, 'copies', name)), ['1.wal', '2.wal', 'note.json']);
  }
});

test('a copy outlives the disk of the member directory', async () => {
  const { copies, memberDir } = member();
  await copies.setAside(NOTE);
  rmSync(join(memberDir, 'copies'), { recursive: true });
  await copies.finish();
  assert.equal((await copies.list())[0]?.history, 'ab');
});

test('what release 0.3 has marked or kept is listed, and only a person may delete it', async () => {
  const { copies, ...folders } = member();
  writeFileSync(join(folders.memberDir, 'retired'), 'removed\n');
  writeFileSync(join(folders.backendPath, '../quoin/db.damaged'), 'old');
  mkdirSync(join(folders.walDir, 'set-aside'));
  writeFileSync(join(folders.walDir, 'set-aside/1.wal'), 'earlier');
  await copies.finish();
  assert.deepEqual(inUse(folders), []);
  assert.equal(readFileSync(join(folders.walDir, 'set-aside/1.wal'), 'utf8'), 'earlier');
  const listed = (await copies.list()).map(({ name, isKept, reason }) => [name, isKept, reason]);
  assert.deepEqual(listed.sort(), [
    ['damaged', true, 'replaced by a repair of release 0.3'],
    ['set-aside', true, 'set aside by release 0.3: removed'],
  ]);
  for (const name of ['damaged', 'set-aside']) await copies.remove(name);
  assert.deepEqual(await copies.list(), []);
  assert.ok(!isPresent(join(folders.backendPath, '../quoin/db.damaged')));
});

test('a restore is completed if a power cut has left a moved file under both names', async () => {
  const { copies, ...folders } = member();
  const name = await copies.setAside(NOTE);
  writeFileSync(join(folders.memberDir, 'restoring'), name);
  fs.linkSync(join(copies.placeOf(name).memberDir, 'history'), join(folders.memberDir, 'history'));
  await copies.finish();
  assert.deepEqual([inUse(folders), await copies.list()], [DATA, []]);
});
