/** The move of a database from where earlier releases have it, in the states that their kills and a copy can leave. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { existsSync, lstatSync, mkdtempSync, readdirSync, realpathSync, rmSync, statSync } from 'node:fs';
import { before, test } from 'node:test';
import { FileCopies } from '../../../src/host/data-dir/copies/file-copies.ts';
import { openDatabase } from '../../../src/host/data-dir/database.ts';
import { factsOf } from '../../../src/programs/utl/data-dir/copy-facts.ts';
import { memberFolders, settledFolders } from '../../../src/programs/utl/data-dir/folders.ts';
import { observing } from '../../etcd/takeover/file-operations.ts';
import {
  MemberProcess,
  put,
  RawClient,
  REPOSITORY_ROOT,
  skipUnless,
  tempDir,
} from '../../support/harness/index.ts';

const sh = (command: string, cwd: string) => execSync(command, { cwd, stdio: 'pipe' });
const NOTE = { reason: 'a test', wallTime: 0 };
const REVISION = 3;
const source = tempDir('source');

before(async () => {
  const member = await MemberProcess.prepare('quoin', { dataDir: source });
  for (const name of ['older', 'newer']) {
    await member.start();
    const client = new RawClient(member.endpoint);
    await put(client, name, 'value');
    client.close();
    await member.stop();
    sh(`cp member/snap/db ${name}`, source);
  }
  await (await openDatabase(`${source}/blank`)).close();
  // The new log begins where the database ends, as after the installation of a snapshot.
  sh(`rm member/wal/*.wal && ${REPOSITORY_ROOT}/bin/quoinutl truncate-log --no-log --data-dir=.`, source);
  sh('mv snap/db snap/db-lock .', `${source}/member`);
});

/** `change` runs in `member`, which has the database at `db`. */
function directoryAfter(change: string): string {
  const dir = tempDir('old');
  sh(`cp -a ${source}/. . && cd member && ${change}`, dir);
  return dir;
}

const settle = async (dir: string) => settledFolders(await memberFolders(dir), { log: { log() {} } });

async function assertSettles(dir: string): Promise<void> {
  const folders = await settle(dir);
  assert.equal((await factsOf(folders)).revision, REVISION);
  assert.ok(lstatSync(`${dir}/member/db`).isSymbolicLink());
  assert.equal(realpathSync(`${dir}/member/db`), realpathSync(`${dir}/member/snap/db`));
}

const STATES = {
  'of release 0.5': 'rm -r snap',
  'of release 0.8': 'ln db snap/db',
  'with a symbolic link': 'ln -s ../db snap/db',
  'migrated with member/snap on its own disk':
    'mkdir snap/quoin && mv db snap/quoin && ln snap/quoin/db snap/db',
  'whose database an operator has linked elsewhere': 'mv db .. && ln -s ../db db',
  'copied by cp -r': 'cp db snap/db',
  'with member/snap/quoin, copied by cp -rL': 'mkdir snap/quoin && cp db snap/quoin && cp db snap',
  'with member/snap/quoin and a file at member/db':
    'mkdir snap/quoin && ln -s ../db snap/quoin && cp db snap',
  'killed while a repair filled a new database': 'mv db snap && cp ../blank db',
  'copied by kubectl cp': 'mv db snap && : > db',
  'copied without member/db': 'mv db snap',
  'copied by a tool that stores a link as text': 'mv db snap && printf snap/db >db',
  'copied with an absolute link to another database':
    'mv db snap && mkdir ../snap && cp ../older ../snap/db && ln -s "$PWD/../snap/db" db',
  'killed in a defragmentation': 'cp db snap/db && truncate -s +4096 snap/db && : > db.copy-lock',
  'killed before it installed a snapshot': 'mv db db.staged && cp ../older db && ln db snap/db',
  'killed after it installed a snapshot': 'cp ../older snap/db',
  'killed at the end of a repair':
    'mkdir -p copies/1-00000000 && echo damaged > snap/db && ln snap/db copies/1-00000000',
};

for (const [name, change] of Object.entries(STATES)) {
  test(`a directory ${name} is moved, also if that is killed at any step`, async () => {
    const dir = directoryAfter(change);
    assert.equal((await factsOf(await memberFolders(dir))).revision, REVISION);
    const killed: string[] = [];
    await observing(
      ({ kind }) => {
        if (kind === 'sync') return;
        killed.push(tempDir('killed'));
        sh(`cp -a ${dir}/. .`, killed.at(-1)!);
      },
      () => settle(dir),
    );
    assert.ok(killed.length > 0);
    for (const each of [dir, ...killed]) await assertSettles(each);
  });
}

test('two old names that differ stop the move before its first change', async () => {
  const dir = directoryAfter('mkdir snap/quoin && cp ../older snap/quoin/db');
  await assert.rejects(settle(dir), /two different database files.*snap\/quoin\/db \(.*member\/db \(/);
  assert.ok(!existsSync(`${dir}/member/snap/db`));
});

test('an index image moves only with its database', async () => {
  for (const [change, isKept] of [
    ['ln db snap/db', true],
    ['mv db snap', false],
  ] as const) {
    const dir = directoryAfter(`${change} && : > index`);
    await settle(dir);
    assert.deepEqual(
      ['index', 'snap/index'].map((name) => existsSync(`${dir}/member/${name}`)),
      [false, isKept],
    );
  }
});

test('a set-aside that was killed before it removed the link preserves the database once', async () => {
  const dir = directoryAfter('ln db snap/db');
  const name = await new FileCopies(await memberFolders(dir)).create(NOTE);
  sh(`mv db copies/${name} && cd copies/${name} && mv note.json note.filling`, `${dir}/member`);
  const folders = await settle(dir);
  const copies = new FileCopies(folders);
  await copies.finish();
  assert.ok(!existsSync(folders.backendPath));
  await copies.restore(name, NOTE);
  await assertSettles(dir);
  assert.deepEqual(await copies.list(), []);
});

async function warningsIn(dir: string): Promise<string> {
  const lines: unknown[] = [];
  await settledFolders(await memberFolders(dir), { log: { log: (...line) => void lines.push(line) } });
  return JSON.stringify(lines);
}

test('a preserved directory that has only the link can be completed as the warning says', async () => {
  const dir = directoryAfter('mv db snap && ln -s snap/db db');
  const copies = new FileCopies(await memberFolders(dir));
  const name = await copies.create(NOTE);
  sh(`mv db copies/${name}`, `${dir}/member`);
  assert.equal(await warningsIn(dir), '[]');
  sh(`mv wal/*.wal wal/copies/${name}`, `${dir}/member`);
  sh(/mv \S+ [^"]+/.exec(await warningsIn(dir))![0], '/');
  sh(`${REPOSITORY_ROOT}/bin/quoinutl copies restore ${name} --data-dir=.`, dir);
  await assertSettles(dir);
});

test('two links that lead to each other tell of a database below a mount point', async () => {
  const dir = directoryAfter('rm db && ln -s snap/db db && ln -s ../db snap/db');
  assert.match(await warningsIn(dir), /hidden below that mount point/);
});

test('a copy that "cp -a" has left without a database is refused, and the advice works', async () => {
  const backup = directoryAfter('ln db snap/db');
  // What cp leaves if it copies member/db first, which depends on the order of the directory.
  const dir = directoryAfter('rm db && ln -s snap/db db && ln -P db snap/db');
  const refusal = await settle(dir).then(() => '', String);
  assert.match(refusal, /the database is missing.*cp -a/);
  sh(`${refusal.split('run: ')[1]} && cp -a ${backup}/. .`, dir);
  await assertSettles(dir);
});

test('the refusal for two files does not recommend a damaged one', async () => {
  const dir = directoryAfter('mv db snap && head -c 20000 /dev/urandom >db');
  await assert.rejects(settle(dir), /member\/db \(.*\) is damaged.*Only the second can be read/);
});

test('member/snap/quoin never exists without its link', async () => {
  const dir = directoryAfter('mv snap .. && ln -s ../snap snap');
  const check = () => assert.equal(existsSync(`${dir}/snap/quoin/db`), existsSync(`${dir}/snap/quoin`));
  await observing(check, () => settle(dir));
  assert.ok(existsSync(`${dir}/snap/quoin/db`));
});

const hasSecondDisk = existsSync('/dev/shm') && statSync('/dev/shm').dev !== statSync(source).dev;

test('the database follows member/snap to another disk, and preserved ones stay together', {
  skip: skipUnless(hasSecondDisk, '/dev/shm is not another file system'),
}, async (t) => {
  const disk = mkdtempSync('/dev/shm/quoin-test-');
  t.after(() => rmSync(disk, { recursive: true }));
  const dir = directoryAfter('true');
  const older = await new FileCopies(await settle(dir)).setAside(NOTE);
  sh(
    `cp -a ${source}/member/. . && rm -r snap && ln -s ${disk} snap && ln -s "$PWD/db" snap/db`,
    `${dir}/member`,
  );
  await assertSettles(dir);
  assert.ok(lstatSync(`${disk}/db`).isFile());
  const newer = await new FileCopies(await settle(dir)).restore(older, NOTE);
  await assertSettles(dir);
  assert.ok(readdirSync(`${dir}/member/copies/${newer}`).includes('db'));
  assert.ok(!existsSync(`${disk}/quoin`));
  await new FileCopies(await settle(dir)).remove(newer!);
  const newest = await new FileCopies(await settle(dir)).setAside(NOTE);
  assert.ok(readdirSync(`${disk}/quoin/copies/${newest}`).includes('db'));
});
