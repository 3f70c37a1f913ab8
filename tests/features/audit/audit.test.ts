/** The audit log of real members: every way in, the manual's recipes, and destinations that fail. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { WebSocket } from 'ws';
import { connect } from '../../../src/programs/exports/client.ts';
import { postJson } from '../../support/harness/clients/gateway.ts';
import {
  eventually,
  findInPath,
  httpGet,
  MemberProcess,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';
import { CONSOLE_FLAG, linkOf } from '../console/browser.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { callConsole, type Line, linesOf } from './audit-lines.ts';

const options = { skip: skipWithoutServer('quoin') };
const base64 = (text: string): string => Buffer.from(text).toString('base64');

async function launch(t: TestContext, path: string, ...flags: string[]): Promise<MemberProcess> {
  const member = await MemberProcess.launch('quoin', {
    flags: [`--audit-log=${path}`, '--bcrypt-cost=4', ...flags],
  });
  t.after(() => member.kill9());
  return member;
}

async function metricOf(member: MemberProcess, name: string): Promise<number> {
  const { body } = await httpGet(`${member.clientUrl}/metrics`);
  return Number(new RegExp(`^quoin_audit_${name} (.*)`, 'm').exec(body)![1]);
}

/** Writes about a kilobyte of audit log for each. */
async function putMany(member: MemberProcess, count: number): Promise<void> {
  await using client = connect(member.endpoint);
  for (let done = 0; done < count; done += 200)
    await Promise.all(Array.from({ length: 200 }, () => client.put('k'.repeat(850), '')));
}

test(
  'every way in is recorded without secrets, and the recipes answer their questions',
  options,
  async (t) => {
    const folder = tempDir('audit');
    const path = join(folder, 'audit.log');
    const member = await launch(t, path, '--audit-reads=/registry/secrets/', CONSOLE_FLAG, '--console-write');
    const ctl = (line: string) => run(...line.split(' '), `--endpoints=${member.endpoint}`);
    for (const line of ['user add root:hush1', 'user add eve:hush2', 'auth enable']) await ctl(line);
    for (const line of [
      'put /registry/secrets/a hush3',
      'put /app/config hush4',
      'get /app/config',
      'get /registry/ --prefix',
      'del /app/ --prefix',
      'del /app/config',
      'lock mutex true',
      'find hush --values',
      `snapshot save ${folder}/snapshot`,
    ])
      assert.equal((await ctl(`--user=root:hush1 ${line}`)).code, 0, line);
    for (const user of ['eve:hush2', 'eve:hush5'])
      await runCommand(join(REPOSITORY_ROOT, 'bin/quoinctl'), [
        `--user=${user}`,
        `--endpoints=${member.endpoint}`,
        'get',
        '/app/config',
      ]);

    const { token } = await postJson(member.clientUrl, '/v3/auth/authenticate', {
      name: 'root',
      password: 'hush1',
    });
    const headers = { authorization: token as string };
    const key = base64('/registry/secrets/a');
    await postJson(
      member.clientUrl,
      '/v3/kv/txn',
      { compare: [{ key, target: 'VALUE', value: base64('hush3') }] },
      { headers },
    );
    const lease = (await postJson(member.clientUrl, '/v3/lease/grant', { TTL: 60 }, { headers }))[
      'ID'
    ] as string;
    await postJson(member.clientUrl, '/v3/lock/lock', { name: base64('door'), lease }, { headers });
    const socket = new WebSocket(`${member.clientUrl.replace('http', 'ws')}/v3/watch`, [
      'Bearer',
      headers.authorization,
    ]);
    await once(socket, 'open');
    socket.send(JSON.stringify({ create_request: { key } }));
    await once(socket, 'message');
    socket.terminate();

    const link = new URL(await linkOf(member));
    await callConsole(link, 'login', { name: 'eve', password: 'hush5' });
    const session = await callConsole(link, 'login', { name: 'root', password: 'hush1' });
    await callConsole(
      link,
      'put',
      { entries: [{ key: 'typed', value: 'hush6', modRevision: 0 }] },
      session.token,
    );
    await member.stop();

    assert.doesNotMatch(readFileSync(path, 'utf8'), new RegExp(`hush|aHVzaD|\\$2[ab]\\$|${token}`));
    assert.equal(statSync(path).mode & 0o777, 0o600);
    const lines = linesOf(path);
    assert.deepEqual(
      lines.map(({ seq }) => seq),
      lines.map((_, i) => i + 1),
    );
    assert.ok(lines.every(({ address }) => /^127\.0\.0\.1:\d+$/.test(address as string)));
    const shown = lines.map(({ via = 'grpc', user = '-', operation, outcome, keys = [] }) =>
      [
        via,
        user,
        operation,
        outcome,
        ...keys.map((each) => `${each['op']} ${each['key'] ?? each['prefix']}`),
      ].join(' '),
    );
    for (const line of [
      'grpc - UserAdd ok',
      'grpc root Put ok put /registry/secrets/a',
      'grpc root Snapshot ok',
      'grpc eve Range denied range /app/config',
      'gateway root Txn ok compare /registry/secrets/a',
      'gateway root Lock ok put door/',
      'gateway root Watch ok watch /registry/secrets/a',
      'console eve Authenticate denied',
      'console root Txn ok compare typed put typed',
    ])
      assert.ok(shown.includes(line), `${line} is not among:\n${shown.join('\n')}`);
    assert.ok(!shown.includes('grpc root Range ok range /app/config'));
    assert.equal(
      lines.findLast(({ operation }) => operation === 'LeaseGrant')!['lease'],
      BigInt(lease).toString(16),
    );

    await t.test('the recipes', { skip: findInPath('jq') === undefined && 'needs jq' }, async () => {
      writeFileSync(join(folder, 'audit-cut.log'), '{"time\n');
      const guide = readFileSync(join(REPOSITORY_ROOT, 'docs/guides/audit.md'), 'utf8');
      const [deleters, readers, logins] = [...guide.matchAll(/^```sh\n(jq [^`]*)```/gm)].map(([, recipe]) =>
        execFileSync('sh', ['-c', recipe!], { cwd: folder, encoding: 'utf8' })
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line) as Line),
      );
      assert.deepEqual(
        deleters!.map(({ user }) => user),
        ['root'],
      );
      assert.deepEqual(
        [...new Set(readers!.map(({ operation }) => operation))],
        ['Range', 'Search', 'Snapshot', 'Txn', 'Watch'],
      );
      assert.deepEqual(logins, [{ user: 'eve', address: '127.0.0.1', count: 2 }]);
    });
  },
);

test(
  "a client's certificate is named while authentication is off, also through the gateway",
  options,
  async (t) => {
    const [path, authority] = [join(tempDir('audit'), 'audit.log'), await TestAuthority.make('clients')];
    const [server, client] = [
      await authority.issue(),
      await authority.issue({ commonName: 'kube-apiserver' }),
    ];
    const tls = { ca: authority.ca, cert: client.cert, key: client.key };
    const flags = [
      `--audit-log=${path}`,
      `--cert-file=${server.cert}`,
      `--key-file=${server.key}`,
      `--trusted-ca-file=${authority.ca}`,
      '--client-cert-auth',
    ];
    const member = await MemberProcess.launch('quoin', { tls: { clients: tls }, flags });
    t.after(() => member.kill9());
    await run(
      'put',
      'a',
      '1',
      `--endpoints=${member.clientUrl}`,
      `--cacert=${tls.ca}`,
      `--cert=${tls.cert}`,
      `--key=${tls.key}`,
    );
    await postJson(member.clientUrl, '/v3/kv/put', { key: base64('b') }, { tls });
    await member.stop();
    assert.deepEqual(
      linesOf(path).map(({ user, certificate, revision }) => [user, certificate, revision]),
      [
        [undefined, 'kube-apiserver', 2],
        [undefined, 'kube-apiserver', 3],
      ],
    );
  },
);

test('bad settings stop the start', options, async () => {
  const folder = tempDir('audit');
  for (const [flags, message] of [
    [[`--audit-log=${folder}/missing/audit.log`], /cannot open --audit-log: ENOENT/],
    [[`--audit-log=${folder}`], /cannot open --audit-log: EISDIR/],
    [['--audit-log=stdout', '--audit-reads=/a/*'], /takes prefixes, not patterns/],
    [['--audit-reads=/a'], /--audit-reads needs --audit-log/],
    [['--audit-log=stdout', '--log-outputs=stdout'], /both name stdout/],
  ] as const) {
    const member = await MemberProcess.prepare('quoin', { flags });
    const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoin'), member.flags());
    assert.equal(code, 1);
    assert.match(stderr, message);
  }
});

test('the files stay within their size, and one that vanishes is created again', options, async (t) => {
  const folder = join(tempDir('audit'), 'logs');
  const path = join(folder, 'audit.log');
  mkdirSync(folder);
  writeFileSync(path, '{"cut', { mode: 0o644 });
  const member = await launch(t, path, '--audit-log-max-size=1');
  await eventually(() => assert.equal(readFileSync(path, 'utf8'), '{"cut\n'));
  assert.equal(statSync(path).mode & 0o777, 0o600);
  await putMany(member, 2000);
  await eventually(() => {
    assert.equal(linesOf(path).at(-1)!.seq, 2000);
    assert.equal(readdirSync(folder).length, 5);
  });
  assert.ok(readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0) <= 2 ** 20);
  rmSync(folder, { recursive: true });
  await putMany(member, 200);
  await eventually(async () => assert.equal(await metricOf(member, 'failing'), 1));
  mkdirSync(folder);
  await eventually(() => assert.equal(linesOf(path).length, 200));
  assert.equal(await metricOf(member, 'lines_dropped_total'), 0);
});

test('a pipe that nobody reads delays no write, and the gap is marked and counted', {
  skip: options.skip || (process.platform !== 'linux' && 'needs Linux'),
}, async (t) => {
  const path = join(tempDir('audit'), 'pipe');
  execFileSync('mkfifo', [path]);
  const pipe = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  t.after(() => closeSync(pipe));
  const member = await launch(t, path);
  await putMany(member, 6000);
  await eventually(async () => assert.ok((await metricOf(member, 'lines_dropped_total')) > 0));
  let text = '';
  const buffer = Buffer.alloc(1 << 20);
  for (
    const endsAt = Date.now() + 60_000;
    !/"seq":6000,.*\n$/.test(text.slice(-2000));
    await new Promise((resolve) => setTimeout(resolve, 1))
  ) {
    assert.ok(Date.now() < endsAt, 'the last line arrives');
    try {
      text += buffer.toString('latin1', 0, readSync(pipe, buffer));
    } catch (error) {
      assert.equal((error as NodeJS.ErrnoException).code, 'EAGAIN');
    }
  }
  let [next, lost] = [1, 0];
  for (const line of text
    .trim()
    .split('\n')
    .map((each) => JSON.parse(each) as Line)) {
    if (line.operation !== 'gap') assert.equal(line.seq, next++);
    else [next, lost] = [next + Number(line['count']), lost + Number(line['count'])];
  }
  assert.equal(await metricOf(member, 'lines_dropped_total'), lost);
});
