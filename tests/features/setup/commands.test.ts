/** What `quoin init` and `quoin join` refuse, and how they restore. */
import assert from 'node:assert/strict';
import {
  appendFileSync,
  copyFileSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { clusterFileText, readClusterFile } from '../../../src/host/cluster-file/index.ts';
import { eventually, tempDir } from '../../support/harness/index.ts';
import { output, run, SetupHost } from './hosts.ts';

type Four = [SetupHost, SetupHost, SetupHost, SetupHost];

test('a mistake gets its cause, and changes nothing', async (t) => {
  const [a, b, other, unused] = (await SetupHost.prepare(t, 'abou')) as Four;
  const backup = `--backup-url=${tempDir('archive')}`;
  await Promise.all([a.init(backup), other.init()]);
  assert.equal(statSync(a.file).mode & 0o777, 0o600);
  const file = `--cluster-file=${a.file}`;
  const notes = join(a.folder, 'notes');
  writeFileSync(notes, 'nothing\n');
  const unclear = join(a.folder, 'aws.env');
  writeFileSync(unclear, 'AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY=secret;\n');
  await eventually(() => output('quoinutl', [file, 'backup', 'verify']));
  const mistakes: [RegExp, 'init' | 'join', ...string[]][] = [
    [/--address must be the IP address or the name of one host/, 'init', '--address=0.0.0.0'],
    [/--tls-san must be a name or an IP address/, 'init', '--tls-san=lb.example:2379'],
    [/--backup-url is empty/, 'init', '--backup-url='],
    [/holds a backup, so this would be a second cluster/, 'init', backup],
    [/the backup cannot be written/, 'init', `--backup-url=${notes}/below`],
    [/must have lines such as AWS_ACCESS_KEY_ID/, 'init', `--backup-credentials=${notes}`],
    [/line 2 of \S+ ends with ";"/, 'join', file, `--backup-credentials=${unclear}`],
    [/--cluster-file needs --restore-from/, 'init', file],
    [/EADDRINUSE.*Stop what listens there/, 'init', `--address=${a.address}`],
    [/is not a cluster file/, 'join', `--cluster-file=${notes}`],
    [/nothing listens on that port/, 'join', file, `--endpoints=${unused.address}`],
    [/its certificate is of another cluster/, 'join', file, `--endpoints=${other.address}`],
    [/has the name a\. Choose another/, 'join', file, '--name=a'],
    [/the member a runs at/, 'join', file, `--address=${a.address}`],
  ];
  for (const [cause, ...words] of mistakes) assert.match(await b.refusal(...words), cause);
  assert.deepEqual(readdirSync(b.folder), []);
  assert.match(await other.refusal('join', file), /already has the data of a member.*\n.*set-aside.*\n.*mv /);
  const before = readFileSync(a.file, 'utf8');
  assert.match(await output('quoin', a.words('init', backup)), /keeps its data/);
  assert.equal(readFileSync(a.file, 'utf8'), before);
  assert.match(
    await a.refusal('init', backup, `--address=${a.address}`, '--address=localhost'),
    /lacks the address/,
  );
  assert.match(await a.refusal('init', backup, '--tls-san=lb.example'), /lacks the name lb.example/);
  assert.match(
    await a.refusal('init', backup, `--data-dir=${b.dataDir}`),
    /already has the data of a member/,
  );
  assert.match(await other.refusal('init', backup), /is a member already. To change a setting, edit/);
  mkdirSync(join(b.folder, 'etc'));
  writeFileSync(join(b.folder, 'etc/ca.crt'), 'of the operator\n');
  assert.match(await b.refusal('join', file), /ca.crt is of another authority/);
  await a.voters('a');
});

test('a repetition tries the backup, and makes the member use credentials that come late', async (t) => {
  const [a] = (await SetupHost.prepare(t, 'a')) as [SetupHost];
  const archive = tempDir('archive');
  const words = a.words('init', `--backup-url=${archive}`);
  await output('quoin', words);
  const credentials = join(a.folder, 'aws.env');
  writeFileSync(credentials, 'AWS_ACCESS_KEY_ID=id\n');
  await output('quoin', [...words, `--backup-credentials=${credentials}`]);
  assert.match(readFileSync(join(a.folder, 'etc/quoin.yml'), 'utf8'), /^backup-credentials: .*backup\.env$/m);
  rmSync(archive, { recursive: true });
  writeFileSync(archive, '');
  writeFileSync(credentials, 'AWS_ACCESS_KEY_ID=other\n');
  assert.equal((await run('quoin', [...words, `--backup-credentials=${credentials}`])).code, 1);
  assert.equal(readFileSync(join(a.folder, 'etc/backup.env'), 'utf8'), 'AWS_ACCESS_KEY_ID=id\n');

  // An earlier release has accepted this file, so the member starts with it.
  rmSync(archive);
  appendFileSync(join(a.folder, 'etc/backup.env'), 'AWS_SECRET_ACCESS_KEY=hidden;\n');
  await a.start().voters('a');
  await a.logs(/the credentials file may be misread.*line 2 of \S+backup\.env ends with/);
  assert.doesNotMatch(a.log, /hidden/);
  const { stdout } = await run('quoinctl', [`--cluster-file=${a.file}`, 'doctor']);
  assert.match(stdout, /--backup-credentials has a line that may be misread/);
});

test('an interrupted restore claims no data that it has not created, and blocks no other command', async (t) => {
  const [a, b] = (await SetupHost.prepare(t, 'ab')) as [SetupHost, SetupHost];
  await a.init();
  const snapshot = join(a.folder, 'snapshot.db');
  await a.ctl('snapshot', 'save', snapshot);
  await a.kill();
  const restore = `--restore-from=${snapshot}`;
  await output('quoin', b.words('init', restore));
  // The draft of a restore lies beside other data, as if that had been mounted since.
  const draft = `${b.file}.draft`;
  copyFileSync(b.file, draft);
  rmSync(b.file);
  assert.match(
    await b.refusal('init', restore, `--data-dir=${a.dataDir}`),
    /already has the data of a member/,
  );
  rmSync(b.dataDir, { recursive: true });
  mkdirSync(join(b.dataDir, 'member/restore.tmp'), { recursive: true });
  await b.init();
});

test('a snapshot that is older than a restore gets a revision above that of the restored cluster', async (t) => {
  const [a, b, c, d] = (await SetupHost.prepare(t, 'abcd')) as Four;
  const revisionOf = async (host: SetupHost): Promise<number> =>
    JSON.parse(await host.ctl('get', 'key', '-w', 'json')).header.revision;
  await a.init();
  await a.ctl('put', 'key', 'value');
  const snapshot = join(a.folder, 'snapshot.db');
  await a.ctl('snapshot', 'save', snapshot);
  await a.kill();
  const restore = `--restore-from=${snapshot}`;
  await b.init(restore, `--cluster-file=${a.file}`, `--backup-url=${tempDir('archive')}`);
  assert.equal(await revisionOf(b), 1_000_000_002);
  await eventually(() => output('quoinutl', [`--cluster-file=${b.file}`, 'backup', 'verify']));
  await b.kill();

  await c.init(restore, `--cluster-file=${b.file}`, '--backup-url=', '--no-wait');
  assert.equal(await revisionOf(c), 2_000_000_002);
  await c.kill();
  await d.init(restore, `--cluster-file=${c.file}`, '--restore-bump-revision=3000000000');
  assert.equal(await revisionOf(d), 3_000_000_002);
});

test('a restore prints each warning with its details and its remedy, and no other line of the server', async (t) => {
  const [a, b] = (await SetupHost.prepare(t, 'ab')) as Four;
  await a.init();
  await a.ctl('put', 'key', 'value');
  const snapshot = join(a.folder, 'snapshot.db');
  await a.ctl('snapshot', 'save', snapshot);
  await a.kill();
  const words = b.words('init', `--restore-from=${snapshot}`, '--restore-bump-revision=0');
  const { code, stderr } = await run('quoin', words);
  assert.equal(code, 0, stderr);
  assert.match(
    stderr.replaceAll('restoring the data...\n', ''),
    /^warning: the revision goes back .* \(revision: 2\)\. What to do: .*--restore-bump-revision=1000000000\n$/,
  );
});

test("a restore uses the backup's key of the settings, and never the old log in their wal-dir", async (t) => {
  const [a] = (await SetupHost.prepare(t, 'a')) as [SetupHost];
  const [archive, walDir, key] = [tempDir('archive'), join(a.folder, 'wal'), join(a.folder, 'key')];
  await output('quoin', a.words('init', `--backup-url=${archive}`));
  renameSync(join(a.dataDir, 'member/wal'), walDir);
  writeFileSync(key, 'ab'.repeat(32));
  appendFileSync(join(dirname(a.file), 'quoin.yml'), `wal-dir: ${walDir}\nbackup-key-file: ${key}\n`);
  await a.init(`--backup-url=${archive}`);
  await a.ctl('put', 'key', 'kept');
  await a.ctl('put', 'key', 'discarded');
  const list = () => output('quoinutl', ['backup', 'list', `--from=${archive}`, `--backup-key-file=${key}`]);
  await eventually(async () => assert.match(await list(), /to revision 3 /));
  await a.kill();

  const restore = [`--restore-from=${archive}`, `--cluster-file=${a.file}`];
  assert.match(await a.refusal('init', ...restore), /copies set-aside --data-dir \S+ --wal-dir /);
  assert.match(await a.refusal('init', ...restore, '--restore-bump-revision=9007199254740991'), /at most/);
  rmSync(a.dataDir, { recursive: true });
  assert.match(await a.refusal('join', `--cluster-file=${a.file}`), /still has the log of a member/);
  await a.init(...restore, '--to-revision=2', '--no-wait');
  assert.match(await a.ctl('get', 'key'), /kept/);
});

test('a restore refuses beside a copy that is ahead, and its remedy continues the backup', async (t) => {
  const [a, b] = (await SetupHost.prepare(t, 'ab')) as Four;
  const archive = tempDir('archive');
  await a.init(`--backup-url=${archive}`);
  const [file, list] = [`--cluster-file=${a.file}`, ['backup', 'list']];
  await a.ctl('put', 'key', 'archived');
  await eventually(async () => assert.match(await output('quoinutl', [file, ...list]), /to revision 2 /));
  const early = join(a.folder, 'early');
  await a.kill();
  cpSync(archive, early, { recursive: true });
  appendFileSync(join(dirname(a.file), 'quoin.yml'), 'backup-interval: 100ms\n');
  await a.start().voters('a');
  await a.ctl('put', 'key', 'only in the copy');
  // The cluster is idle and at an address that the file lacks, so only its heartbeat shows it.
  const elsewhere = join(a.folder, 'elsewhere.quoin');
  writeFileSync(
    elsewhere,
    clusterFileText({ ...readClusterFile(a.file), peerUrls: [`https://${b.address}`] }),
  );
  const restore = `--restore-from=${archive}`;
  await eventually(async () => assert.match(await output('quoinutl', [file, ...list]), /to revision 3 /));
  const guarded = await run('quoin', b.words('init', restore, `--cluster-file=${elsewhere}`));
  assert.match(guarded.stdout + guarded.stderr, /^Waiting up to \d+ s .* --no-wait .*\n.*still grows/);
  await a.kill();
  rmSync(archive, { recursive: true });
  renameSync(early, archive);
  await output('quoinutl', ['copies', 'set-aside', `--data-dir=${a.dataDir}`]);

  const refusal = await a.refusal('init', restore, file, '--no-wait');
  assert.match(refusal, /is ahead of what would be restored, at revision 3.*\n.*\n.*\n.*--go-back/);
  // The revision of this file has been raised above the copy's.
  const raised = join(a.folder, 'raised.db');
  await output('quoinutl', [file, 'restore', `--output=${raised}`]);
  assert.match(await a.refusal('init', `--restore-from=${raised}`, file, '--backup-url='), /is ahead/);
  let printed = '';
  for (const [, command] of refusal.matchAll(/^ {2}(?:sudo )?(quoin.*)/gm)) {
    const [tool, ...words] = command!.replace('survivor.db', join(a.folder, 'survivor.db')).split(' ');
    printed = await output(tool!, words);
  }
  assert.match(printed, /^Restored revision 3 /);
  await a.start().voters('a');
  assert.match(await a.ctl('get', 'key'), /only in the copy/);
  await eventually(async () => assert.match(await output('quoinutl', [file, ...list]), /continues/));

  // The first copy is of the cluster before, and is not ahead of this one's backup.
  await a.ctl('put', 'key', 'after the restore');
  await a.kill();
  await output('quoinutl', ['copies', 'set-aside', `--data-dir=${a.dataDir}`]);
  const older = [`--restore-from=${a.folder}/survivor.db`, file, '--backup-url=', '--no-wait'];
  assert.match(
    await a.refusal('init', ...older),
    /differs from what would be restored, at revision 1000000004/,
  );
  const { code, stderr } = await run('quoin', a.words('init', ...older, '--go-back'));
  assert.deepEqual([code, stderr.match(/differs from what is restored/g)?.length], [0, 1]);
});

/** `b` and `c` are a majority of a cluster that a serving one has replaced. */
async function stopsOldMajority(archive: string, b: SetupHost, c: SetupHost): Promise<void> {
  await eventually(() => assert.equal(readdirSync(join(archive, 'replaced'), { recursive: true }).length, 2));
  const stopped = /keeps its files and waits.*has replaced this cluster.*quoinutl backup reinstate/;
  await Promise.all([b, c].map((host) => host.start().logs(stopped)));
  const doctor = await run('quoinctl', [
    `--cluster-file=${b.file}`,
    `--endpoints=https://${b.address}`,
    'doctor',
  ]);
  assert.match(doctor.stdout, /quoinutl\s+backup\s+reinstate/);
  await c.kill();
  renameSync(join(archive, 'replaced'), join(archive, 'unmounted'));
  await c.start().logs(stopped);
  renameSync(join(archive, 'unmounted'), join(archive, 'replaced'));
  assert.doesNotMatch(await output('quoinutl', [`--cluster-file=${b.file}`, 'backup', 'list']), /fork/);
  await output('quoinutl', [`--cluster-file=${b.file}`, 'backup', 'reinstate']);
  await b.voters('abc');
  assert.match(await b.ctl('get', '/app/key'), /kept/);
  await Promise.all([b.kill(), c.kill()]);
  // Both clusters may have written to the archive by now.
  const end = [`--timeline=${readdirSync(join(archive, 'timelines')).sort()[0]}`, '--end-only', '--yes'];
  await eventually(() => output('quoinutl', [`--cluster-file=${b.file}`, 'backup', 'prune', ...end]));
}

test('a restore waits for the old cluster to end, keeps or replaces the secret, and continues the backup', async (t) => {
  const [a, b, c, n] = (await SetupHost.prepare(t, 'abcn')) as Four;
  const archive = tempDir('archive');
  await a.init(`--backup-url=${archive}`);
  await eventually(() => output('quoinutl', [`--cluster-file=${a.file}`, 'backup', 'verify']));
  await Promise.all([b.join(a), c.join(a)]);
  await a.voters('abc');
  await a.ctl('user', 'add', 'app:secret', '--readwrite=/app/');
  await a.ctl('put', '/app/key', 'kept');
  const list = () => output('quoinutl', [`--cluster-file=${a.file}`, 'backup', 'list']);
  await eventually(async () => assert.match(await list(), /to revision 2 /));

  // The file names only the host that is gone, and the others are idle.
  await a.kill();
  await b.voters('abc');
  const restore = [`--restore-from=${archive}`, `--cluster-file=${a.file}`];
  assert.match(await n.refusal('init', ...restore), /has a leader|still grows/);
  await Promise.all([b.kill(), c.kill()]);
  await n.init(...restore, '--no-wait');
  await stopsOldMajority(archive, b, c);
  assert.match(await n.refusal('init', ...restore, '--new-secret'), /is a member already/);
  const asApp = [
    `--endpoints=https://${n.address}`,
    `--cacert=${a.folder}/etc/ca.crt`,
    '--user=app:secret',
    'get',
    '/app/key',
  ];
  assert.match(await output('quoinctl', asApp), /kept/);
  assert.match(
    await c.refusal('join', `--cluster-file=${a.file}`, `--endpoints=${n.address}`),
    /has another token/,
  );
  rmSync(c.dataDir, { recursive: true });
  appendFileSync(c.config, '# Mine.\nmax-txn-ops: 77\n');
  await c.join(n, '--name=d');
  assert.match(readFileSync(c.config, 'utf8'), /^name: d$.*^# Mine.\nmax-txn-ops: 77$/ms);
  await n.voters('dn');
  await eventually(async () => assert.match(await list(), /continues revision 2/));

  await Promise.all([n.kill(), c.kill()]);
  await output('quoinutl', ['copies', 'set-aside', `--data-dir=${n.dataDir}`]);
  appendFileSync(join(n.folder, 'etc/quoin.yml'), 'quota-backend-bytes: 5000000000\n');
  await n.init(`--restore-from=${archive}`, `--cluster-file=${n.file}`, '--new-secret', '--no-wait');
  assert.match(readFileSync(join(n.folder, 'etc/quoin.yml'), 'utf8'), /quota-backend-bytes/);
  assert.match(await n.ctl('get', '/app/key'), /kept/);
  assert.match(
    (await run('quoinctl', [...asApp, '--dial-timeout=1s', '--command-timeout=1s'])).stderr,
    /certificate/,
  );
  await output('quoinutl', [`--cluster-file=${n.file}`, 'backup', 'verify']);

  const snapshot = join(n.folder, 'snapshot.db');
  await n.ctl('snapshot', 'save', snapshot);
  for (const folder of readdirSync(b.folder)) rmSync(join(b.folder, folder), { recursive: true });
  await b.init(`--restore-from=${snapshot}`);
  const [copy, original] = [readClusterFile(b.file), readClusterFile(n.file)];
  assert.deepEqual([copy.backupUrl, copy.secret.equals(original.secret)], [undefined, false]);
  assert.match(await b.ctl('get', '/app/key'), /kept/);
});
