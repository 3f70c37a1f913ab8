/** Members and tools with a cluster file. The data directories come from a snapshot, so no list of members is needed. */
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { get, type RequestOptions } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, test } from 'node:test';
import {
  authorityPem,
  backupKeysOf,
  clusterFileText,
  issueTls,
  newClusterFile,
  parseClusterFile,
  rootPasswordOf,
} from '../../../src/host/cluster-file/index.ts';
import {
  type CommandOptions,
  eventually,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  tempDir,
} from '../../support/harness/index.ts';

const run = (tool: string, words: readonly string[], options?: CommandOptions) =>
  runCommand(join(REPOSITORY_ROOT, 'bin', tool), words, options);

async function output(tool: string, words: readonly string[], options?: CommandOptions): Promise<string> {
  const { code, stdout, stderr } = await run(tool, words, options);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

const fetchText = (url: string, options: RequestOptions): Promise<string> =>
  new Promise((resolve, reject) => {
    get(url, { ...options, agent: false }, (response) => resolve(text(response))).on('error', reject);
  });

const folder = tempDir('cluster-file');
const [path, caFile, backupUrl] = ['cluster.quoin', 'ca.crt', 'archive'].map((name) =>
  join(folder, name),
) as [string, string, string];
const FLAG = `--cluster-file=${path}`;
const members: MemberProcess[] = [];
let file = newClusterFile({ endpoints: [], peerUrls: [], backupUrl });

const ctl = (...words: string[]) => output('quoinctl', [FLAG, ...words]);
const refusal = async (...words: string[]) => (await run('quoinctl', [FLAG, ...words])).stderr;

async function startCluster(): Promise<void> {
  const snapshot = join(folder, 'snapshot.db');
  const source = await MemberProcess.launch('quoin');
  await output('quoinctl', [`--endpoints=${source.clientUrl}`, 'snapshot', 'save', snapshot]).finally(() =>
    source.stop(),
  );
  const flags = ['--initial-cluster=', FLAG, '--bcrypt-cost=4', '--backup-verify-interval=2s'];
  for (const name of ['a', 'b', 'c']) {
    const tls = { clients: { ca: caFile }, peers: true };
    members.push(await MemberProcess.prepare('quoin', { name, flags, tls, dataDir: join(folder, name) }));
  }
  file = { ...file, endpoints: [members[0]!.clientUrl], peerUrls: [members[0]!.peerUrl] };
  writeFileSync(path, clusterFileText(file));
  writeFileSync(caFile, await authorityPem(file));
  const list = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join();
  for (const { name, dataDir, peerUrl } of members) {
    const own = [`--name=${name}`, `--data-dir=${dataDir}`, `--initial-advertise-peer-urls=${peerUrl}`];
    await output('quoinutl', [
      'snapshot',
      'restore',
      snapshot,
      ...own,
      `--initial-cluster=${list}`,
      `--initial-cluster-token=${file.token}`,
    ]);
  }
  await Promise.all(members.map((member) => member.start()));
  await eventually(() => ctl('put', '/app/a', '1'));
}

async function checkPorts(): Promise<void> {
  const { peerUrl, clientUrl } = members[1]!;
  const [peer, server] = [await issueTls(file, 'peer', []), await issueTls(file, 'server', [])];
  const stranger = await issueTls(newClusterFile(file), 'peer', []);
  const ca = peer.authority;
  // The certificate does not name this address.
  const localAddress = process.platform === 'linux' ? '127.0.0.9' : undefined;
  assert.match(await fetchText(`${peerUrl}/members`, { ...peer, ca, localAddress }), /"name":"c"/);
  for (const pair of [{}, server, stranger])
    assert.doesNotMatch(await fetchText(`${peerUrl}/members`, { ...pair, ca }).catch(String), /"name"/);
  writeFileSync(join(folder, 'peer.pem'), peer.cert + peer.key);
  const asPeer = ['cert', 'key'].map((flag) => `--${flag}=${join(folder, 'peer.pem')}`);
  assert.match(await refusal(`--endpoints=${clientUrl}`, ...asPeer, 'get', '/app/a'), /user name is empty/);
}

async function checkBackup(): Promise<void> {
  const read = (page: string) =>
    Promise.all(members.map(({ clientUrl }) => fetchText(clientUrl + page, { ca: readFileSync(caFile) })));
  await eventually(async () => assert.match((await read('/metrics')).join(), /^quoin_backup_damaged 0/m));
  await output('quoinutl', ['backup', 'verify'], { env: { QUOINCTL_CLUSTER_FILE: path } });
  assert.match((await run('quoinutl', ['backup', 'verify', `--from=${backupUrl}`])).stderr, /is encrypted/);
  const successor = newClusterFile({ ...file, oldBackupKeys: backupKeysOf(file) });
  await output('quoinutl', ['--cluster-file=-', 'backup', 'verify'], { input: clusterFileText(successor) });
  assert.match(await ctl('history', '/app/a'), /root/);
  const shown = [
    ...(await read('/metrics')),
    ...(await read('/debug/vars')),
    ...members.map(({ log }) => log),
  ].join();
  assert.match(shown, /^quoin_backup_encrypted 1/m);
  for (const key of [file.secret, ...backupKeysOf(file)]) assert.ok(!shown.includes(key.toString('hex')));
  assert.ok(!shown.includes(rootPasswordOf(file)));
  assert.doesNotMatch((await run('quoinctl', [FLAG, 'doctor'])).stdout, /certificate|TLS|encrypt/i);
}

async function checkUserAdd(): Promise<void> {
  const printed = await ctl('user', 'add', 'app', '--readwrite=/app/', '--read=/x,y/');
  const field = (name: string): string => new RegExp(`^${name}: (.*)`, 'm').exec(printed)![1]!;
  const cacert = join(folder, 'printed.crt');
  writeFileSync(cacert, printed.slice(printed.indexOf('-----')));
  const login = [
    `--endpoints=${field('Endpoints')}`,
    `--cacert=${cacert}`,
    `--user=app:${field('Password')}`,
  ];
  await output('quoinctl', [...login, 'put', '/app/b', '2']);
  await output('quoinctl', [...login, 'get', '/x,y/a']);
  for (const words of [
    ['put', '/x,y/a', '1'],
    ['get', '/x'],
  ])
    assert.match((await run('quoinctl', [...login, ...words])).stderr, /permission denied/);
  await ctl('role', 'add', 'taken');
  assert.match(await refusal('user', 'add', 'app', '--read=/'), /user app already exists/);
  assert.match(await refusal('user', 'add', 'taken', '--read=/'), /role taken already exists/);
  assert.match(await refusal('user', 'add', 'all', '--read=/a', '--read='), /empty prefix/);
  // This is what a command leaves that is killed halfway.
  for (const words of ['role add unfinished-user-add:half', 'user add half:lost', 'role add half'])
    await ctl(...words.split(' '));
  assert.doesNotMatch(await ctl('user', 'add', 'half:given', '--read=/app/'), /given|Password/);
  assert.equal(await ctl('--user=half:given', 'get', '/app/b'), '/app/b\n2\n');
  assert.equal(await ctl('role', 'list'), 'app\nhalf\nroot\ntaken\n');
  assert.equal(await ctl('user', 'list'), 'app\nhalf\nroot\n');
}

async function checkTools(): Promise<void> {
  const current = parseClusterFile(Buffer.from(await ctl('cluster-file')), 'the output');
  const [endpoints, peerUrls] = [
    members.map((each) => each.clientUrl).sort(),
    members.map((each) => each.peerUrl).sort(),
  ];
  assert.deepEqual(current, { ...file, endpoints, peerUrls });
  await output('quoinctl', ['get', 'a'], { env: { QUOINCTL_CLUSTER_FILE: path } });
  assert.match(
    (await run('quoinctl', ['cluster-file'], { cwd: folder })).stderr,
    /needs the secret.*--cluster-file/,
  );
  assert.match(await refusal(`--endpoints=http://${members[0]!.endpoint}`, 'get', 'a'), /without TLS/);
  assert.ok(!(await refusal('--debug', 'get', 'a')).includes(rootPasswordOf(file)));
  await members[2]!.stop();
  await eventually(() => ctl('member', 'remove', 'c'));
  assert.doesNotMatch(await ctl('member', 'list'), /, c, /);
  assert.match(await refusal('member', 'remove', 'c'), /member not found/);
  assert.match(await refusal('member', 'remove', ''), /no member has the ID or the name/);
  await output('quoinctl', [FLAG, 'user', 'passwd', 'root', '--interactive=false'], { input: 'changed\n' });
  assert.match(await refusal('get', 'a'), /Add --user=root/);
  await ctl('--password=changed', 'get', 'a');
}

describe('a cluster with a cluster file', () => {
  before(startCluster);
  after(() => Promise.all(members.filter(({ isRunning }) => isRunning).map((member) => member.kill9())));
  test(
    "the peer port admits only the peers' CA, and the client port takes no certificate as a login",
    checkPorts,
  );
  test('the backup is encrypted and verified, and no secret is shown', checkBackup);
  test('user add prints all that an application needs, and finishes an interrupted command', checkUserAdd);
  test(
    'quoinctl prints the current file, removes a member by its name, and explains a changed password',
    checkTools,
  );
});
