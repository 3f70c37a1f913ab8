/**
 * Each kind of command that the page offers, pasted into real shells. The cluster has TLS and users, the console was
 * started with variables and relative paths, and the shell has etcdctl's variables for something else.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { delimiter, join, relative } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { portableWord } from '../../../src/base/stdx/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { AlarmAction, AlarmType } from '../../../src/rpc/wire/index.ts';
import {
  ClusterProcess,
  eventually,
  REPOSITORY_ROOT,
  runCommand,
  TestAuthority,
  tempDir,
} from '../../support/harness/index.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  linkOf,
  press,
  sees,
  serveConsole,
  skipWithoutBrowser,
  visit,
} from './browser.ts';

const PATH = process.env['PATH']!;
const SHELLS = ['bash', 'dash', 'zsh'].filter((shell) =>
  PATH.split(delimiter).some((folder) => existsSync(join(folder, shell))),
);
const ODD = `-it's !! "$(x)" \\ %s\n\u202e值\t\n\n`;

test('a quoted word reaches a program unchanged, in every shell and at a prompt', async () => {
  const words = [
    ODD,
    '',
    '=ls',
    '~',
    '*',
    '{a,b}',
    '#',
    'a!b',
    "'",
    '\\',
    '\n',
    'a\n',
    '\n^a',
    '\r',
    '-\x01',
    '\x1b[0m7',
    '\x85',
    '\ufffd',
  ];
  const input = `set -- ${words.map(portableWord).join(' ')}; printf '%s\\0' "$@"\n`;
  for (const [shell, ...flags] of [...SHELLS.map((each) => [each]), ['bash', '--norc', '-i']]) {
    const { stdout } = await runCommand(shell!, flags, { input, env: { HISTFILE: '' } });
    assert.deepEqual(stdout.split('\0'), [...words, ''], `${shell} ${flags}`);
  }
  assert.deepEqual(['a\0b', 'a\udcff'].map(portableWord), [undefined, undefined]);
});

describe('offered commands', { skip: skipWithoutBrowser }, () => {
  const folder = tempDir('console-commands');
  let cluster: ClusterProcess;
  let browser: ConsoleBrowser;
  let page: Page;
  let client: ReturnType<typeof connect>;
  let tool: Awaited<ReturnType<typeof serveConsole>>;
  let exported: Record<string, string>;
  const sheet = () => page.getByTestId('sheet');
  const stored = async (key: string) => (await client.get(key))?.value;

  /** Pastes the line of the open dialog. */
  async function paste(shell = 'bash', input = '', env = exported): Promise<string> {
    const line = (await sheet().locator('.command code').textContent())!;
    await page.keyboard.press('Escape');
    const { code, stdout, stderr } = await runCommand(shell, ['-c', line], { cwd: folder, env, input });
    assert.equal(code, 0, `${shell}: ${line}\n${stderr}`);
    return stdout;
  }

  async function open(field: 'key' | 'prefix', name: string, button: string): Promise<void> {
    await visit(page, '#/overview');
    await page.locator('.keys').waitFor({ state: 'detached' });
    await visit(page, `#/keys?${field}=${encodeURIComponent(name)}`);
    await press(page, button);
  }

  before(async () => {
    const authority = await TestAuthority.make('commands');
    const { cert, key } = await authority.issue({});
    const flags = [
      `--cert-file=${cert}`,
      `--key-file=${key}`,
      '--bcrypt-cost=4',
      '--strict-reconfig-check=false',
      CONSOLE_FLAG,
      '--console-write',
    ];
    [cluster, browser] = await Promise.all([
      ClusterProcess.launch('quoin', { size: 2, flags, tls: { clients: { ca: authority.ca } } }),
      ConsoleBrowser.start(),
    ]);
    exported = {
      PATH: `${join(REPOSITORY_ROOT, 'bin')}${delimiter}${PATH}`,
      ...{ ETCDCTL_ENDPOINTS: `unix://${join(folder, 'other')}`, ETCDCTL_CACERT: join(folder, 'other.pem') },
      ...{ ETCDCTL_USER: 'other', ETCDCTL_PASSWORD: 'r' },
    };
    const endpoint = cluster.members[0]!.clientUrl;
    // A member's own console knows no certificates, and says so.
    page = await browser.open(await linkOf(cluster.members[0]!));
    await visit(page, '#/keys');
    await sees(page, 'For sh, bash, zsh. Add --cacert');
    const line = (await page.locator('.command code').textContent())!;
    const env = { ...exported, ETCDCTL_USER: '', ETCDCTL_PASSWORD: '', ETCDCTL_CACERT: authority.ca };
    for (const each of [
      line,
      ...['user add root:r', 'auth enable'].map((rest) => line.replace(/ put .*/, ` ${rest}`)),
    ])
      assert.equal((await runCommand('bash', ['-c', each], { env })).code, 0, each);
    await page.close();
    client = connect(endpoint, { tls: { caFile: authority.ca }, user: { name: 'root', password: 'r' } });
    process.env['ETCDCTL_ENDPOINTS'] = cluster.members.map(({ clientUrl }) => clientUrl).join();
    tool = await serveConsole(`--cacert=${relative('.', authority.ca)}`, '--user=root:r', '--write');
    delete process.env['ETCDCTL_ENDPOINTS'];
    page = await browser.open(tool.link);
  });
  after(async () => {
    tool?.process.kill();
    await Promise.all([browser.close(), client?.close()]);
    await cluster.stop();
    assert.deepEqual(browser.problems, []);
  });

  for (const shell of SHELLS) {
    test(`the lines for keys do what their previews say in ${shell}`, async () => {
      const neighbour = ODD.trimEnd();
      const { id } = await client.rpc.lease.grant({ ttl: 600 });
      await client.put(neighbour, 'stays');
      await client.rpc.kv.put({ key: Buffer.from(ODD), value: Buffer.from('old'), lease: id });
      await open('key', ODD, 'Upload…');
      await sheet()
        .locator('input')
        .setInputFiles({ name: 'v', mimeType: 'text/plain', buffer: Buffer.from(ODD) });
      await paste(shell);
      const [kv] = (await client.rpc.kv.range({ key: Buffer.from(ODD) })).kvs;
      assert.deepEqual([Buffer.from(kv!.value).toString(), kv!.lease], [ODD, id]);
      await open('prefix', ODD, 'Export…');
      await press(sheet(), 'Readable');
      assert.deepEqual(JSON.parse(await paste(shell)).keys, [
        { key: ODD, value: ODD, lease: id.toString(16) },
      ]);
      await open('key', ODD, 'Delete…');
      await paste(shell);
      assert.equal(await stored(ODD), undefined);
      await press(page, 'Restore the deleted value…');
      await paste(shell, 'y\n');
      assert.equal(await stored(ODD), ODD);
      await open('prefix', ODD, 'Delete…');
      await sees(sheet(), 'Delete 1 key below');
      await paste(shell);
      assert.deepEqual([await stored(ODD), await stored(neighbour)], [undefined, 'stays']);
      await open('prefix', `=${shell}!`, 'New key');
      await paste(shell);
      assert.equal(await stored(`=${shell}!`), '');
    });
  }

  test('no line is offered that would do something else', async () => {
    const lines = () => sheet().locator('.command').count();
    for (const byte of [0x00, 0xff]) {
      await client.rpc.kv.put({ key: Buffer.from([0x2f, byte, 0x2f]) });
      await visit(page, `#/keys?prefix=/%${byte.toString(16).padStart(2, '0')}/`);
      await sees(page.locator('h2'), `/\\x${byte.toString(16).padStart(2, '0')}/`);
      await press(page, 'Delete…');
      await sees(sheet(), 'You can undo this');
      await sees(sheet(), 'Delete 1 key below');
      assert.equal(await lines(), 0);
      await page.keyboard.press('Escape');
    }
    await open('prefix', '/app/greeting', 'New key');
    await sees(sheet(), 'This key exists already.');
    assert.equal(await lines(), 0);
    await page.keyboard.press('Escape');
  });

  test('the lines for users, roles and leases do what their previews say', async () => {
    const { auth, lease } = client.rpc;
    const [user, role] = ["-an'n!", '=dev $x'];
    const step = async (row: string, button: string, fields: Record<string, string> = {}, input = '') => {
      await visit(page, '#/overview');
      await page.getByTestId('headline').waitFor();
      await visit(page, '#/access');
      await press(row === '' ? page : page.getByTestId(row), button);
      for (const [label, text] of Object.entries(fields))
        await sheet().getByRole('textbox', { name: label, exact: true }).fill(text);
      await paste(SHELLS.at(-1), input);
    };
    const granted = async () =>
      (await auth.roleGet({ role })).perm.map(
        ({ key, rangeEnd }) => `${Buffer.from(key)} ${Buffer.from(rangeEnd)}`,
      );
    await step('', 'Add role…', { Name: role });
    await step(`role-${role}`, 'Grant permission…', { Prefix: '-a/' });
    await step('', 'Add user…', { Name: user }, 'a\na\n');
    await step(`user-${user}`, 'Grant role…');
    await step(`user-${user}`, 'Password…', {}, 'b\nb\n');
    await auth.authenticate({ name: user, password: 'b' });
    assert.deepEqual([(await auth.userGet({ name: user })).roles, await granted()], [[role], ['-a/ -a0']]);
    await step(`role-${role}`, 'Revoke prefix -a/');
    await step(`user-${user}`, `Revoke ${role}`);
    assert.deepEqual([(await auth.userGet({ name: user })).roles, await granted()], [[], []]);
    await press(page.getByTestId(`role-${role}`), 'Grant permission…');
    await press(sheet(), 'All keys');
    await paste();
    assert.deepEqual(await granted(), ['\0 \0']);
    await step(`user-${user}`, 'Delete…');
    await step(`role-${role}`, 'Delete…');
    assert.deepEqual(
      [(await auth.userList({})).users, (await auth.roleList({})).roles],
      [['root'], ['root']],
    );

    const { id } = await lease.grant({ ttl: 600 });
    await client.rpc.kv.put({ key: Buffer.from(`/lock/${id.toString(16)}`), lease: id });
    await visit(page, '#/usage');
    await press(page, 'Locks');
    await press(page, 'Release…');
    await paste();
    assert.equal((await lease.timeToLive({ id })).ttl, -1);
  });

  test('the lines for maintenance and members do what their previews say', async () => {
    const memberId = (await client.rpc.maintenance.status({})).header!.memberId;
    await client.rpc.maintenance.alarm({ action: AlarmAction.ACTIVATE, alarm: AlarmType.NOSPACE, memberId });
    await visit(page, '#/usage');
    await press(page, '1. Compact…');
    await paste('sh');
    await assert.rejects(client.get('a', { revision: 2 }), { reason: 'COMPACTED' });
    await press(page, '2. Defragment…');
    assert.equal((await paste()).match(/Finished defragmenting/g)?.length, 2);
    await press(page, '3. Disarm…');
    await paste();
    assert.deepEqual((await client.rpc.maintenance.alarm({})).alarms, []);
    await visit(page, '#/members');
    await press(page, 'Back up…');
    await paste();
    assert.ok(existsSync(join(folder, 'backup.db')));
    await press(page, 'Make leader…');
    assert.match(await paste(), /Leadership transferred/);
    await press(page, 'Add learner…');
    await sheet().getByLabel('Name').fill('new');
    await sheet().getByLabel('Peer URL').fill(cluster.members[0]!.clientUrl.replace('https', 'http'));
    await paste();
    const learners = async () =>
      (await client.rpc.cluster.memberList({})).members.filter(({ isLearner }) => isLearner);
    await eventually(async () => assert.equal((await learners()).length, 1));
    await press(page.locator('[data-testid^=member-]:not([data-testid^=member-m])'), 'Remove…');
    await paste();
    await eventually(async () => assert.deepEqual(await learners(), []));
  });
});
