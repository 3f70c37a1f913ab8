/** Data directories that have been through the tools and scripts of operators. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  ClusterProcess,
  call,
  eventually,
  findInPath,
  get,
  httpGet,
  MemberProcess,
  put,
  RawClient,
  REPOSITORY_ROOT,
  skipUnless,
  tempDir,
} from '../../support/harness/index.js';
import { fails } from '../backup/support.js';

const KEYS = 40;
const sh = (command: string, cwd: string) => execSync(command, { cwd, stdio: 'pipe' });

/** All have the same IDs, as on a host that replaces another. The log is cut, so that a start needs the database. */
const memberIn = (dataDir: string, snapshotCount = 5): Promise<MemberProcess> =>
  MemberProcess.prepare('quoin', {
    dataDir,
    name: 'one',
    initialCluster: 'one=http://127.0.0.1:1',
    flags: [
      '--initial-advertise-peer-urls=http://127.0.0.1:1',
      `--snapshot-count=${snapshotCount}`,
      '--snapshot-catchup-entries=1',
    ],
  });

async function serve<T>(member: MemberProcess, work: (client: RawClient) => Promise<T>): Promise<T> {
  await member.start();
  const client = new RawClient(member.endpoint);
  try {
    // The entry with the cluster version follows a moment later. Some tests need equal work to end at equal indexes.
    await eventually(
      async () => !/not_decided|"3\.0\.0"/.test((await httpGet(`${member.peerUrl}/version`, 3000)).body),
    );
    return await work(client);
  } finally {
    client.close();
    await member.stop();
  }
}

async function fill(dataDir: string, value: string, keys = KEYS, snapshotCount?: number): Promise<void> {
  await serve(await memberIn(dataDir, snapshotCount), async (client) => {
    for (let i = 0; i < keys; i++) await put(client, `key${i}`, value);
  });
}

async function assertServes(dataDir: string, value: string): Promise<void> {
  await serve(await memberIn(dataDir), async (client) => {
    for (let i = 0; i < KEYS; i++) assert.equal(await get(client, `key${i}`), value);
  });
  const [own, link] = ['member/db', 'member/snap/db'].map((name) => statSync(join(dataDir, name)).ino);
  assert.equal(own, link);
}

/** Starts a member that must stop, and returns its last words. */
async function refusalIn(dataDir: string): Promise<string> {
  const member = await memberIn(dataDir);
  member.spawn();
  assert.notEqual((await member.waitExit()).code, 0);
  return JSON.parse(member.log.split('\n').find((line) => line.includes('"fatal"'))!).error;
}

let original: Promise<string> | undefined;
async function rootWithOriginal(): Promise<string> {
  const dir = tempDir('original');
  original ??= fill(dir, 'good').then(() => dir);
  const root = tempDir('copied');
  sh(`cp -a ${await original} from && mkdir to`, root);
  return root;
}

const tarOf = (order: string): string =>
  `(cd from && find . -type f | ${order} | tar cf - -T -) | tar xf - -C to`;
const COPIES: readonly (readonly [name: string, command: string, isTwice?: boolean])[] = [
  ['tar', tarOf('sort')],
  ['tar, in reverse order', tarOf('sort -r')],
  ['cp -a', 'cp -a from/member to'],
  ['cp -r', 'cp -r from/member to', true],
  ['rsync -aH', 'rsync -aH from/ to'],
  ['rsync -a', 'rsync -a from/ to', true],
  ['zip', '(cd from && zip -qr ../a.zip .) && unzip -q a.zip -d to', true],
  // kubectl unpacks the second name of a hard link as an empty file.
  ['kubectl cp', 'cp -r from/member to && : > to/member/snap/db'],
  ['kubectl cp, in reverse order', 'cp -r from/member to && : > to/member/db'],
  ["a script for etcd's files", 'tar cf - -C from member/snap/db member/wal | tar xf - -C to'],
];

for (const [name, command, isTwice] of COPIES) {
  const missing = ['rsync', 'zip', 'unzip'].find((tool) => command.includes(`${tool} `) && !findInPath(tool));
  const skip = skipUnless(missing === undefined, `there is no ${missing}`);
  test(`a member serves a directory that went through ${name}`, { skip }, async () => {
    const root = await rootWithOriginal();
    sh(command, root);
    await assertServes(join(root, 'to'), 'good');
    assert.equal(readdirSync(join(root, 'to/member/snap')).includes('db.unused'), isTwice === true);
  });
}

const RESTORE = 'rm -rf to/member/snap to/member/wal && cp -a from/member/snap from/member/wal to/member';

for (const [host, command, keys] of [
  ['that has gone on', 'cp -a from/member to', KEYS],
  ['with another history', 'true', 0],
  ['whose database was deleted', 'cp -a from/member to && rm to/member/db', undefined],
] as const) {
  test(`a backup of snap and wal that is unpacked over a member ${host} is kept, and the advice works`, async () => {
    const root = await rootWithOriginal();
    const isIntact = keys !== undefined;
    sh(command, root);
    if (isIntact) await fill(`${root}/to`, 'bad', keys);
    sh(RESTORE, root);
    const [own, other, spare] = ['db', 'snap/db', 'snap/db.unused'].map((name) =>
      join(root, 'to/member', name),
    );
    writeFileSync(spare, 'spare');
    const kept = [other, spare, ...(isIntact ? [own] : [])];
    const before = kept.map((path) => readFileSync(path));
    await refusalIn(join(root, 'to'));
    const refusal = await refusalIn(join(root, 'to'));
    assert.ok(refusal.includes(own) && refusal.includes(other), refusal);
    assert.ok(kept.every((path, i) => readFileSync(path).equals(before[i])));
    sh(refusal.split('run: ').at(-1)!, '/');
    await assertServes(join(root, 'to'), 'good');
    if (isIntact) assert.ok(readFileSync(join(root, 'to/member/replaced/db')).equals(before[2]));
  });
}

test('a database of another history is refused even if its index and term are in the log', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'good', KEYS, 1000);
  await fill(`${root}/to`, 'bad', 10, 1000);
  sh(RESTORE, root);
  sh((await refusalIn(`${root}/to`)).split('run: ').at(-1)!, '/');
  await assertServes(`${root}/to`, 'good');
});

test('a database of another history is refused even if a compaction could have removed its last write', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'old', KEYS, 1000);
  await serve(await memberIn(`${root}/from`, 1000), async (client) => {
    for (let i = 0; i < KEYS; i++) await put(client, `key${i}`, 'good');
    await call(client, 'Compact', 'Compaction', { revision: 2 * KEYS, physical: true });
  });
  await fill(`${root}/to`, 'bad', 10, 1000);
  sh(RESTORE, root);
  sh((await refusalIn(`${root}/to`)).split('run: ').at(-1)!, '/');
  await assertServes(`${root}/to`, 'good');
});

/** A start on a new host that stores no key, but applies this many entries. */
async function startEmpty(dataDir: string, entries: number): Promise<void> {
  await serve(await memberIn(dataDir, 1000), async (client) => {
    for (let i = 0; i < entries; i++)
      await call(client, 'DeleteRange', 'DeleteRange', { key: Buffer.from('none') });
  });
}

test('a backup that is unpacked over an empty start is adopted, and no file is lost', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'good', KEYS, 1000);
  await startEmpty(`${root}/to`, 10);
  sh(`${RESTORE} && echo spare > to/member/snap/db.unused && echo image > to/member/index`, root);
  const read = (name: string) => readFileSync(join(root, 'to/member', name));
  const before = ['db', 'history', 'index'].map(read);
  await assertServes(`${root}/to`, 'good');
  assert.deepEqual(['replaced/db', 'replaced/history', 'replaced/index'].map(read), before);
  assert.equal(String(read('snap/db.unused')), 'spare\n');
});

test('the log of a backup whose database is cut off is applied to a new one, and not to that of an empty start', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'good', KEYS, 1000);
  await startEmpty(`${root}/empty`, 10);
  for (const bytes of [0, 20_000]) {
    sh(`rm -rf to && cp -a empty to && ${RESTORE} && truncate -s ${bytes} to/member/snap/db`, root);
    await assertServes(`${root}/to`, 'good');
  }
});

test('that also holds if the empty member was restarted, or has received a few keys', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'good', KEYS, 1000);
  for (let i = 0; i < 3; i++) await startEmpty(`${root}/restarted`, 2);
  await fill(`${root}/probed`, 'probe', 3, 1000);
  for (const [host, bytes] of [
    ['restarted', 0],
    ['probed', 0],
    ['probed', 20_000],
  ]) {
    sh(`rm -rf to && cp -a ${host} to && ${RESTORE} && truncate -s ${bytes} to/member/snap/db`, root);
    await assertServes(`${root}/to`, 'good');
  }
});

test('a start stops if the database of a backup is cut off, and its log does not begin with the first entry', async () => {
  const root = await rootWithOriginal();
  await fill(`${root}/to`, 'probe', KEYS, 1000);
  sh(`${RESTORE} && truncate -s 20000 to/member/snap/db`, root);
  assert.match(await refusalIn(`${root}/to`), /may not belong.*snap\/db is empty or damaged/);
});

test('a member without keys keeps its history through kubectl cp', async () => {
  const root = tempDir('copied');
  await startEmpty(`${root}/to`, 10);
  const history = () => /"id":"(\w+)"/.exec(readFileSync(`${root}/to/member/history`, 'utf8'))?.[1];
  const before = history();
  sh('rm to/member/snap/db && : > to/member/snap/db', root);
  await startEmpty(`${root}/to`, 1);
  assert.ok(before);
  assert.equal(history(), before);
});

test('a start stops and names both files if they disagree at one index, or if only member/snap was restored', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'good', KEYS, 1000);
  await startEmpty(`${root}/to`, KEYS);
  for (const entries of [10, 2 * KEYS]) {
    await startEmpty(`${root}/${entries}`, entries);
    sh(`rm -r ${entries}/member/snap && cp -a from/member/snap ${entries}/member`, root);
    assert.match(await refusalIn(`${root}/${entries}`), /member\/db \(index \d+\) may not belong.*snap\/db/);
  }
  sh(RESTORE, root);
  sh((await refusalIn(`${root}/to`)).split('run: ').at(-1)!, '/');
  await assertServes(`${root}/to`, 'good');
});

test('the old file of an interrupted defragmentation is set aside, however old it is', async () => {
  const root = tempDir('copied');
  await fill(`${root}/to`, 'old', KEYS, 1000);
  sh('cp to/member/db older', root);
  await serve(await memberIn(`${root}/to`, 1000), async (client) => {
    for (let i = 0; i < KEYS; i++) await put(client, `key${i}`, 'good');
    await call(client, 'Compact', 'Compaction', { revision: 2 * KEYS, physical: true });
  });
  sh(`cp to/member/db same && ${REPOSITORY_ROOT}/bin/quoinutl defrag --data-dir=to`, root);
  for (const name of ['same', 'older']) {
    sh(`mv ${name} to/member/snap/db`, root);
    await assertServes(`${root}/to`, 'good');
  }
  assert.deepEqual(readdirSync(`${root}/to/member/snap`), ['README.quoin', 'db', 'db.unused', 'db.unused.2']);
});

test("a member serves its own database although another member's newer one is at member/snap/db", async () => {
  const root = await rootWithOriginal();
  const other = await MemberProcess.prepare('quoin', { name: 'other' });
  await serve(other, async (client) => {
    for (let i = 0; i < 2 * KEYS; i++) await put(client, `key${i}`, 'bad');
  });
  sh(`cp -a from/member to && rm to/member/snap/db && cp ${other.dataDir}/member/db to/member/snap/db`, root);
  await assertServes(join(root, 'to'), 'good');
});

test('quoinutl explains the empty files of a copy, and leaves them alone', async () => {
  const root = await rootWithOriginal();
  sh('cp -r from/member to && : > to/member/db', root);
  await fails(/only in member\/snap\/db/, 'quoinutl', ['defrag', `--data-dir=${root}/to`]);
  const restore = [
    'snapshot',
    'restore',
    `${root}/to/member/db`,
    '--skip-hash-check',
    `--data-dir=${root}/new`,
  ];
  await fails(/is empty.*kubectl cp/, 'quoinutl', restore);
  assert.equal(statSync(`${root}/to/member/db`).size, 0);
});

/** Sets the data of `from` aside, and returns the name of the preserved directory. */
function setAside(root: string): string {
  sh(`${REPOSITORY_ROOT}/bin/quoinutl copies set-aside --data-dir=from`, root);
  return readdirSync(`${root}/from/member/copies`)[0]!;
}

test('a preserved directory can be restored in a copy of the data directory', async () => {
  const root = await rootWithOriginal();
  const name = setAside(root);
  await fill(`${root}/from`, 'bad');
  for (const commands of [[`restore ${name}`], ['set-aside', `restore ${name}`]]) {
    sh('rm -rf to/member && cp -r from/member to', root);
    for (const command of commands)
      sh(`${REPOSITORY_ROOT}/bin/quoinutl copies ${command} --data-dir=to`, root);
    assert.deepEqual(readdirSync(`${root}/to/member/snap`), ['README.quoin', 'db', 'db.unused']);
    await assertServes(`${root}/to`, 'good');
  }
});

test('two databases that disagree still do after they were set aside and restored', async () => {
  const root = tempDir('copied');
  await fill(`${root}/from`, 'good', KEYS, 1000);
  await fill(`${root}/to`, 'bad', 10, 1000);
  sh('rm from/member/snap/db && cp to/member/db from/member/snap/db', root);
  sh(`${REPOSITORY_ROOT}/bin/quoinutl copies restore ${setAside(root)} --data-dir=from`, root);
  assert.match(await refusalIn(`${root}/from`), /may not belong to the log/);
});

test('a member repairs its log in a copy of its data directory', async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop('SIGKILL'));
  const member = (await cluster.followers())[0]!;
  const client = new RawClient(member.endpoint);
  t.after(() => client.close());
  await put(client, 'key', 'good');
  await member.stop();
  // The cluster is idle, so the snapshot of the repair has the same index as the second file.
  sh('rm snap/db wal/*.wal && cp db snap/db', `${member.dataDir}/member`);
  await member.start();
  const reader = new RawClient(member.endpoint);
  t.after(() => reader.close());
  assert.equal(await get(reader, 'key'), 'good');
  assert.deepEqual(readdirSync(`${member.dataDir}/member/snap`), ['README.quoin', 'db', 'db.unused']);
});
