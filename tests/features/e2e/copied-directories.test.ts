/** Data directories that have been through the tools and scripts of operators. */
import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { test } from 'node:test';
import {
  ClusterProcess,
  call,
  findInPath,
  get,
  MemberProcess,
  put,
  RawClient,
  REPOSITORY_ROOT,
  skipUnless,
  tempDir,
} from '../../support/harness/index.ts';
import { fails } from '../backup/support.ts';

const KEYS = 40;
const sh = (command: string, cwd: string) => execSync(command, { cwd, stdio: 'pipe' });

/** All have the same IDs, as on a host that replaces another. By default the log is cut, so that a start needs the database. */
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
  const range = { key: Buffer.from('key'), range_end: Buffer.from('kez') };
  const { kvs } = await serve(await memberIn(dataDir), (client) => call(client, 'Range', 'Range', range));
  assert.deepEqual(
    (kvs as { value: Uint8Array }[]).map((kv) => Buffer.from(kv.value).toString()),
    Array(KEYS).fill(value),
    dataDir,
  );
  assert.equal(readlinkSync(`${dataDir}/member/db`), 'snap/db');
}

/** Starts a member that must stop, and returns its last words. */
async function refusalIn(dataDir: string): Promise<string> {
  const member = await memberIn(dataDir);
  member.spawn();
  assert.notEqual((await member.waitExit()).code, 0);
  return JSON.parse(member.log.split('\n').find((line) => line.includes('"fatal"'))!).error;
}

const utl = (args: string, root: string) => sh(`${REPOSITORY_ROOT}/bin/quoinutl ${args}`, root);

/** A member, the same member later, another continuation of it, and a member of another cluster with the same IDs. */
async function makeHosts(snapshotCount: number): Promise<string> {
  const root = tempDir('hosts');
  await fill(`${root}/older`, 'old', 5, snapshotCount);
  sh('mkdir empty && cp -a older from && cp -a older fork', root);
  await Promise.all([
    fill(`${root}/from`, 'good', KEYS, snapshotCount),
    fill(`${root}/fork`, 'fork', KEYS, snapshotCount),
    fill(`${root}/foreign`, 'foreign', KEYS + 6, snapshotCount),
  ]);
  sh('cp -a from newer', root);
  await fill(`${root}/newer`, 'newer', KEYS + 5, snapshotCount);
  return root;
}

const made = new Map<number, Promise<string>>();
async function hostsWith(snapshotCount: number): Promise<string> {
  if (!made.has(snapshotCount)) made.set(snapshotCount, makeHosts(snapshotCount));
  const root = tempDir('copied');
  sh(`cp -a ${await made.get(snapshotCount)}/. .`, root);
  return root;
}

const [CUT, WHOLE] = [5, 1000];

/** Each copies the paths below `from` into `to`, over whatever is there. */
const TOOLS: Record<string, (paths: string, to: string) => string> = {
  tar: (paths, to) => `tar cf - -C from ${paths} | tar xf - -C ${to}`,
  'cp -r': (paths, to) => `cd from && cp -r --parents ${paths} ../${to}`,
  rsync: (paths, to) => `cd from && rsync -aIR ${paths} ../${to}`,
  // It skips symbolic links, and writes into existing files.
  'kubectl cp': (paths, to) => `cd from && find ${paths} -type f | sort | xargs cp --parents -t ../${to}`,
};

for (const [name, copy] of Object.entries(TOOLS)) {
  const skip = skipUnless(name !== 'rsync' || findInPath(name) !== undefined, 'there is no rsync');
  test(`a backup by ${name} is served, whatever it replaces`, { skip }, async () => {
    const root = await hostsWith(CUT);
    for (const host of ['empty', 'newer', 'foreign']) {
      const [whole, over, instead] = ['whole', 'over', 'instead'].map((kind) => `${host}-${kind}`) as [
        string,
        string,
        string,
      ];
      for (const to of [whole, over, instead]) sh(`cp -a ${host} ${to}`, root);
      sh(copy('member', whole), root);
      sh(`rm -rf ${instead}/member/snap ${instead}/member/wal`, root);
      for (const to of [over, instead]) sh(copy('member/snap member/wal', to), root);
      await Promise.all([whole, over, instead].map((to) => assertServes(`${root}/${to}`, 'good')));
    }
  });
}

test('a copy that has followed the link is served', async () => {
  const root = await hostsWith(CUT);
  sh('cp -rL from to', root);
  await assertServes(`${root}/to`, 'good');
});

const replaceLog = (host: string): string =>
  `rm -r ${host}/member/wal && cp -a newer/member/wal ${host}/member`;

for (const host of ['foreign', 'fork']) {
  test(`the database of a ${host} host gets no entry of this log, from the server or from a tool`, async () => {
    const root = await hostsWith(WHOLE);
    sh(replaceLog(host), root);
    const [dataDir, refusal] = [`${root}/${host}`, /was written with another log/];
    assert.match(await refusalIn(dataDir), refusal);
    for (const command of [['export', `${root}/a.db`], ['salvage', `${root}/a.db`], ['truncate-log']])
      await fails(refusal, 'quoinutl', [...command, `--data-dir=${dataDir}`]);
    assert.throws(
      () => utl(`verify --data-dir=${host}`, root),
      ({ stdout }) => refusal.test(stdout),
    );
    sh(`cp -a ${host} log && rm log/member/snap/db`, root);
    await serve(await memberIn(`${root}/log`), async (client) =>
      assert.equal(await get(client, 'key0'), 'newer'),
    );
    sh(`rm ${host}/member/wal/*.wal`, root);
    utl(`truncate-log --no-log --data-dir=${host}`, root);
    await serve(await memberIn(dataDir), async (client) => assert.equal(await get(client, 'key0'), host));
  });
}

test('a truncated log and its database accept no other one at the same index and term', async () => {
  const root = await hostsWith(WHOLE);
  sh('cp -a fork both && rm from/member/wal/*.wal both/member/wal/*.wal', root);
  assert.match(await refusalIn(`${root}/from`), /--no-log\): quoinutl truncate-log --data-dir \S+$/);
  assert.throws(
    () => utl('verify --data-dir=from', root),
    ({ stdout }) => /--no-log.*: quoinutl truncate-log --data-dir \S+$/m.test(stdout),
  );
  const [one, other] = ['from', 'both'].map((host) => utl(`truncate-log --no-log --data-dir=${host}`, root));
  assert.deepEqual(one, other);
  for (const host of ['fork', 'both']) {
    sh(`cp from/member/wal/*.wal ${host}/member/wal`, root);
    assert.match(await refusalIn(`${root}/${host}`), /was written with another log/);
  }
  await assertServes(`${root}/from`, 'good');
});

test('a log that turns up again after truncate-log --no-log is still accepted', async () => {
  const root = await hostsWith(WHOLE);
  sh('mkdir away && mv from/member/wal/*.wal away', root);
  utl('truncate-log --no-log --data-dir=from', root);
  sh('rm from/member/wal/*.wal && mv away/*.wal from/member/wal', root);
  await assertServes(`${root}/from`, 'good');
});

test('an older database of the same member is brought up to date', async () => {
  const root = await hostsWith(WHOLE);
  sh('cp older/member/snap/db from/member/snap/db', root);
  await assertServes(`${root}/from`, 'good');
});

test('the log of an earlier restore does not undo a later one', async () => {
  const root = await hostsWith(CUT);
  const member =
    '--name=one --initial-cluster=one=http://127.0.0.1:1 --initial-advertise-peer-urls=http://127.0.0.1:1';
  for (const to of ['first', 'second'])
    utl(`snapshot restore from/member/db --skip-hash-check ${member} --data-dir=${to}`, root);
  await fill(`${root}/first`, 'bad', 3, WHOLE);
  sh('cp first/member/wal/*.wal second/member/wal', root);
  assert.match(await refusalIn(`${root}/second`), /was written with another log/);
});

test('two different databases of release 0.8 stop the start, and either command works', async () => {
  const root = await hostsWith(CUT);
  for (const [choice, old, current] of [
    [1, 'from/member/snap/db', 'newer/member/snap/db'],
    [1, 'from/member/snap/db', '/dev/null'],
    [2, 'foreign/member/snap/db', 'from/member/snap/db'],
  ] as const) {
    sh(
      `rm -rf to && cp -a from to && rm to/member/db && cp ${old} to/member/db && cp ${current} to/member/snap/db`,
      root,
    );
    const read = () => ['db', 'snap/db'].map((name) => readFileSync(`${root}/to/member/${name}`));
    const before = read();
    const refusal = await refusalIn(`${root}/to`);
    assert.match(refusal, /member\/db \(.*\) has revision \d+.*snap\/db \(.*\) (has revision|is empty)/);
    await fails(/two different database files/, 'quoinutl', ['defrag', `--data-dir=${root}/to`]);
    assert.deepEqual(read(), before);
    sh(/mv \S+ \S+/.exec(refusal.split('run: ')[choice]!)![0], '/');
    await assertServes(`${root}/to`, 'good');
  }
});

test('a member with peers still repairs itself if its log is older than its database', async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop('SIGKILL'));
  const member = (await cluster.followers())[0]!;
  const inMember = (command: string) => sh(command, `${member.dataDir}/member`);
  await member.stop();
  inMember('cp -a wal older');
  await serve(member, (client) => put(client, 'key', 'good'));
  inMember('rm -r wal && mv older wal');
  assert.equal(await serve(member, (client) => get(client, 'key')), 'good');
});
