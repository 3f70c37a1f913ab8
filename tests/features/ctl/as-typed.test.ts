/** Command lines, input and variables as people and their scripts write them. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import {
  ClusterProcess,
  eventually,
  findInPath,
  freePort,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  TestAuthority,
} from '../../support/harness/index.ts';
import type { Outcome } from './mask.ts';
import { QUOINCTL, runQuoinctl, type Typed } from './runners.ts';

const skip = skipWithoutServer('quoin');
const TIMEOUT_MS = 60_000;

function ctl(line: string, typed: Partial<Typed> = {}): Promise<Outcome> {
  return runQuoinctl([...line.split(' '), '--command-timeout=30s'], { input: '', env: {}, ...typed });
}

async function ok(line: string, typed: Partial<Typed> = {}): Promise<string> {
  const { code, stdout, stderr } = await ctl(line, typed);
  assert.equal(code, 0, `${line}: ${stderr}`);
  return stdout;
}

test('every program fails on a mistyped command or flag, and says what was meant', async () => {
  const lines = [
    ['quoinctl wacth a', '\twatch\n'],
    ['quoinctl snapshot svae backup.db', '\tsave\n'],
    ['quoinctl --endpoint a:1 member', '--endpoints?'],
    ['quoinctl get a --prefx', '--prefix?'],
    ['quoinutl snapshot restroe backup.db', '\trestore\n'],
    ['quoinutl --writeout=json', '--write-out?'],
    ['quoin-bench ptu', '\tput\n'],
    ['quoin-bench put --totl=1', '--total?'],
    ['quoin --datadir a', '--data-dir?'],
    ['quoin gatway start', 'quoin gateway'],
    ['quoin gateway strat', '\tstart\n'],
  ] as const;
  for (const [line, meant] of lines) {
    const [program, ...args] = line.split(' ');
    const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin', program!), args, {
      timeoutMs: TIMEOUT_MS,
    });
    assert.ok(code !== 0 && stderr.includes(meant), `${line}: ${code} ${stderr}`);
  }
});

describe('quoinctl with one member', { skip }, () => {
  let member: MemberProcess;
  let at: string;
  before(async () => {
    member = await MemberProcess.launch('quoin');
    at = `--endpoints=${member.endpoint}`;
  });
  after(() => member.stop());

  test('takes the endpoints and limits that etcdctl takes', async () => {
    const { endpoint, clientPort } = member;
    for (const list of [`:${clientPort}`, `${endpoint},`, `,"${endpoint}"`, `http://${endpoint}/v3`]) {
      assert.match(await ok(`--endpoints=${list} endpoint health`), /^\S+ is healthy.*\n$/, list);
    }
    await ok(`${at} put a 1 --dial-timeout=0 --keepalive-time=0 --keepalive-timeout=0`);
  });

  test('txn keeps Unicode spaces and a lone CR inside words', async () => {
    await ok(`${at} put n1 kept`);
    const input = 'value(`n1`) = `kept`\r\n\r\nput n\u3000x 1\u00a02\np "r" "a\rb"\nd n0\u3000n2\n\n\n';
    assert.equal(await ok(`${at} txn`, { input }), 'SUCCESS\n\nOK\n\nOK\n\n0\n');
    assert.equal(await ok(`${at} get n s`), 'n1\nkept\nn\u3000x\n1\u00a02\nr\na\rb\n');
  });

  test('an interactive watch takes its key from the environment', async () => {
    await ok(`${at} put w1 seen`);
    const env = { ETCDCTL_WATCH_KEY: 'w0', ETCDCTL_WATCH_RANGE_END: 'w2' };
    const isEnough = (stdout: string): boolean => stdout.includes('seen');
    const { stdout } = await ctl(`${at} watch -i`, { env, input: 'watch --rev 1\n', isEnough });
    assert.equal(stdout, 'PUT\nw1\nseen\n');
  });

  test('ETCDCTL_CLUSTER sets --cluster of the endpoint commands', async () => {
    assert.match(await ok(`${at} endpoint status`, { env: { ETCDCTL_CLUSTER: 'true' } }), /^http:/);
  });
});

test('certificates may come from pipes', {
  skip: skip || (findInPath('bash') === undefined && 'needs bash'),
}, async (t) => {
  const authority = await TestAuthority.make('pipes');
  const { cert, key } = await authority.issue();
  const secure = `https://127.0.0.1:${await freePort()}`;
  const clientPort = await freePort();
  const flags = [
    `--listen-client-urls=http://127.0.0.1:${clientPort},${secure}`,
    `--cert-file=${cert}`,
    `--key-file=${key}`,
    `--trusted-ca-file=${authority.ca}`,
  ];
  const server = await MemberProcess.launch('quoin', { clientPort, flags });
  t.after(() => server.stop());
  const script =
    '"$0" --endpoints="$1" --cacert <(cat "$2") --cert <(cat "$3") --key <(cat "$4") --dial-timeout=0 --command-timeout=30s put a 1';
  const { stdout, stderr } = await runCommand(
    'bash',
    ['-c', script, QUOINCTL, secure, authority.ca, cert, key],
    { timeoutMs: TIMEOUT_MS },
  );
  assert.equal(stdout, 'OK\n', stderr);
});

test('without a leader, quoinctl still reads what one member knows', { skip }, async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop());
  const [last, ...others] = cluster.members;
  const at = `--endpoints=${last!.endpoint}`;
  await ok(`${at} put city Oslo`);
  await ok(`${at} lease grant 600`);
  // A linearizable read waits until this member has applied both.
  await ok(`${at} get city`);
  await Promise.all(others.map((member) => member.kill9()));
  const metrics = async (): Promise<string> => (await fetch(`http://${last!.endpoint}/metrics`)).text();
  await eventually(async () => (await metrics()).includes('etcd_server_has_leader 0'), {
    details: () => 'the loss of the leader',
  });
  for (const line of ['get city --consistency=s', 'get city --consistency=s --stream']) {
    assert.equal(await ok(`${at} ${line}`), 'city\nOslo\n');
  }
  assert.match(JSON.stringify(await ctl(`${at} get city --stream`)), /etcdserver: no leader/);
  assert.match(await ok(`${at} txn`, { input: '\nget city --consistency=s\n\n\n' }), /Oslo/);
  assert.match(await ok(`${at} lease list`), /found 1 leases/);
  for (const line of ['member list --consistency=s', 'endpoint status', 'endpoint hashkv', 'defrag'])
    await ok(`${at} ${line}`);
  await ok(`${at} snapshot save --consistency=s ${join(last!.dataDir, 'backup.db')}`);
});
