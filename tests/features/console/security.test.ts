/** Who may use the console, over plain HTTP and from a page of another origin. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request as httpRequest, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { KEY_CALLS } from '../../../src/admin/console/key-calls.ts';
import { LEASE_READS, LEASE_WRITES } from '../../../src/admin/console/lease-calls.ts';
import { MEMBER_PAGE, SESSION_IDLE_MS } from '../../../src/admin/console/limits.ts';
import { Sessions } from '../../../src/admin/console/sessions.ts';
import { TRANSFER_READS, TRANSFER_WRITES } from '../../../src/admin/console/transfer-calls.ts';
import { USAGE_CALLS } from '../../../src/admin/console/usage-calls.ts';
import { WRITE_CALLS } from '../../../src/admin/console/write-calls.ts';
import { readServerConfig } from '../../../src/host/config/server-config.ts';
import {
  ClusterProcess,
  eventually,
  httpGet,
  MemberProcess,
  TestAuthority,
} from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { CONSOLE_FLAG, ConsoleBrowser, linkOf, serveConsole, skipWithoutBrowser } from './browser.ts';

class Visitor {
  token = '';
  readonly link: URL;

  constructor(link: string) {
    this.link = new URL(link);
  }

  async send(name: string, body: unknown, headers: object = {}, method = 'POST') {
    const all = { 'content-type': 'application/json', 'x-quoin-session': this.token, ...headers };
    const request = httpRequest(`${this.link.origin}/api/${name}`, { method, headers: all });
    const [response] = (await once(
      request.end(method === 'POST' ? JSON.stringify(body) : undefined),
      'response',
    )) as [IncomingMessage];
    return { status: response.statusCode, headers: response.headers, text: await text(response) };
  }

  async call(name: string, body: object = {}) {
    return JSON.parse((await this.send(name, body)).text);
  }

  async logIn(body: object = { code: this.link.hash.slice('#code='.length) }): Promise<this> {
    this.token = (await this.call('login', body)).token ?? '';
    return this;
  }
}

async function launch(t: TestContext, ...flags: string[]): Promise<MemberProcess> {
  const member = await MemberProcess.launch('quoin', { flags });
  t.after(() => member.kill9());
  return member;
}

const ctl = (member: MemberProcess, line: string) =>
  run(...line.split(' '), `--endpoints=${member.endpoint}`);
const PUT = { entries: [{ key: 'k', value: 'v', modRevision: 0 }] };
const OVERVIEW = { sinceMs: 0 };

test('the console is off by default, and needs TLS beyond loopback', async (t) => {
  assert.equal((await httpGet(`${(await launch(t)).clientUrl}/`)).status, 404);
  const read = (url: string) => () => readServerConfig([`--listen-console-urls=${url}`], {});
  assert.throws(read('http://0.0.0.0:2382'), /the console needs https on an address other than loopback/);
  assert.throws(read('https://0.0.0.0:2382'), /https needs --cert-file/);
});

test('over TLS the console asks for no client certificate', async (t) => {
  const authority = await TestAuthority.make('console');
  const { cert, key } = await authority.issue({});
  const tls = [
    `--cert-file=${cert}`,
    `--key-file=${key}`,
    `--trusted-ca-file=${authority.ca}`,
    '--client-cert-auth',
    '--listen-metrics-urls=https://127.0.0.1:0',
  ];
  const link = await linkOf(await launch(t, '--listen-console-urls=https://127.0.0.1:0', ...tls));
  assert.equal((await httpGet(`${new URL(link).origin}/mark.svg`, 10_000, { ca: authority.ca })).status, 200);
});

test('beyond loopback a code admits nobody, and an idle session ends', () => {
  let now = 0;
  const sessions = new Sessions({ isLoopback: true, onNewCode: () => {}, now: () => now });
  const token = sessions.logInWithCode(sessions.code);
  now += SESSION_IDLE_MS - 1;
  sessions.find(token, undefined);
  now += SESSION_IDLE_MS;
  assert.throws(() => sessions.find(token, undefined), /the session has ended/);
  const exposed = new Sessions({ isLoopback: false, onNewCode: () => {} });
  assert.equal(exposed.loginKind(undefined), 'impossible');
  assert.throws(() => exposed.find(exposed.logInWithCode(exposed.code), undefined));
});

test('a link works once, and only for its own origin and host', async (t) => {
  const member = await launch(t, CONSOLE_FLAG, '--cors=*', '--console-hosts=proxy.test');
  const visitor = new Visitor(await linkOf(member));
  assert.equal(
    (await fetch(member.clientUrl, { redirect: 'manual' })).headers.get('location'),
    `${visitor.link.origin}/`,
  );
  assert.equal((await visitor.send('overview', OVERVIEW)).status, 401);
  await visitor.logIn();
  assert.equal((await new Visitor(visitor.link.href).logIn()).token, '');
  await eventually(async () => assert.notEqual((await new Visitor(await linkOf(member)).logIn()).token, ''));
  const expected: [object, number][] = [
    [{}, 200],
    [{ host: 'proxy.test', origin: 'https://proxy.test' }, 200],
    [{ host: 'other.test' }, 421],
    [{ origin: 'http://127.0.0.1:1' }, 403],
    [{ origin: 'null' }, 403],
    [{ 'sec-fetch-site': 'same-site' }, 403],
    [{ 'content-type': 'text/plain' }, 403],
  ];
  for (const [headers, status] of expected) {
    const response = await visitor.send('overview', OVERVIEW, headers);
    assert.deepEqual(
      [response.status, response.headers['access-control-allow-origin']],
      [status, undefined],
      JSON.stringify(headers),
    );
  }
  assert.equal((await visitor.send('overview', undefined, {}, 'GET')).status, 405);
  assert.equal((await visitor.call('put', PUT)).code, 'read-only');
  for (const body of [null, { key: 7 }, { key: '' }])
    assert.ok([400, 409].includes((await visitor.send('get', body)).status!));
  const search = { pattern: 'a*'.repeat(200), start: '', revision: 0 };
  assert.match((await visitor.call('search', search)).message, /longer than 256 bytes/);
});

test('masked values appear nowhere until they are revealed, which is logged like every write', async (t) => {
  const member = await launch(t, CONSOLE_FLAG, '--console-write', '--console-mask=/app/*/token');
  for (const line of [
    'put /app/a/token hunter1',
    'put /app/a/token hunter2',
    'put /registry/secrets/x hunter3',
  ])
    await ctl(member, line);
  const visitor = await new Visitor(await linkOf(member)).logIn();
  const place = {
    key: '/',
    isPrefix: true,
    prefix: '/',
    start: '',
    revision: 0,
    before: 0,
    after: 0,
    limit: 9,
  };
  for (const [name, body] of Object.entries({
    get: { key: '/app/a/token' },
    history: { ...place, reveal: true },
    export: place,
    search: { ...place, pattern: 'hunt', inValues: true },
    compare: { entries: [{ key: '/registry/secrets/x', value: '' }] },
    planUndo: { ...place, revision: 2 },
  })) {
    const response = await visitor.send(name, body);
    assert.deepEqual([response.status, response.text.includes('hunter')], [200, false], name);
  }
  assert.equal(
    (await visitor.call('get', { key: '/app/a/token', reveal: true })).entry.value.text,
    'hunter2',
  );
  await visitor.call('put', PUT);
  await eventually(() =>
    assert.match(
      member.log,
      /"action":"reveal","key":"\/app\/a\/token".*"action":"put","keys":\["k"\],"remote":"127/s,
    ),
  );
});

test('odd fields in any call are refused or served, and an export of large values comes in small pages', async (t) => {
  const member = await launch(t, CONSOLE_FLAG, '--console-write');
  const visitor = await new Visitor(await linkOf(member)).logIn();
  for (const key of ['a', 'b'])
    await visitor.call('put', {
      entries: [{ key, value: 'v'.repeat(2 * MEMBER_PAGE.bytes), modRevision: 0 }],
    });
  const page = await visitor.call('export', { prefix: '', start: '', revision: 0, limit: 100 });
  assert.deepEqual([page.entries.length, page.next], [1, 'a\0']);
  const texts = 'key value prefix separator start pattern user access id name peerUrl to'.split(' ');
  const counts = 'limit revision modRevision before after depth sinceMs toModRevision'.split(' ');
  for (const name of [
    'overview',
    ...Object.keys({
      ...KEY_CALLS,
      ...USAGE_CALLS,
      ...WRITE_CALLS,
      ...LEASE_READS,
      ...LEASE_WRITES,
      ...TRANSFER_READS,
      ...TRANSFER_WRITES,
    }),
  ]) {
    for (const text of ['', '\0', '\udcff', '\ud800*\\']) {
      for (const count of [0, 1, Number.MAX_SAFE_INTEGER]) {
        const fields = Object.fromEntries([
          ...texts.map((each) => [each, text]),
          ...counts.map((each) => [each, count]),
        ]);
        const body = { ...fields, entries: [fields], isPrefix: count !== 1, isFirst: true };
        assert.notEqual((await visitor.send(name, body)).status, 500, `${name} ${JSON.stringify(body)}`);
      }
    }
  }
  assert.ok(member.isRunning);
});

test('an edit keeps the lease, and a delete stops at a key that is newer than its preview', async (t) => {
  const member = await launch(t, CONSOLE_FLAG, '--console-write');
  const lease = (await ctl(member, 'lease grant 600')).output.split(' ')[1];
  await ctl(member, `put /p/a 1 --lease=${lease}`);
  const visitor = await new Visitor(await linkOf(member)).logIn();
  assert.ok(
    (await visitor.call('put', { entries: [{ key: '/p/a', value: '2', modRevision: 2 }] })).succeeded,
  );
  assert.equal(
    BigInt(`0x${(await visitor.call('get', { key: '/p/a' })).entry.lease.id}`),
    BigInt(`0x${lease}`),
  );
  assert.equal((await visitor.call('delete', { key: '/p/', isPrefix: true, revision: 2 })).succeeded, false);
  assert.equal((await visitor.call('delete', { key: '/p/', isPrefix: true, revision: 3 })).succeeded, true);
});

test('users keep their rights, and a login without a majority opens only the overview', async (t) => {
  const cluster = await ClusterProcess.launch('quoin', {
    size: 2,
    flags: [CONSOLE_FLAG, '--console-write', '--bcrypt-cost=4'],
  });
  t.after(() => cluster.stop());
  const [first, second] = cluster.members as [MemberProcess, MemberProcess];
  const link = await linkOf(first);
  const lease = (await ctl(first, 'lease grant 600')).output.split(' ')[1]!;
  await ctl(first, `put leased 1 --lease=${lease}`);
  const byCode = await new Visitor(link).logIn();
  for (const line of ['put k secret', 'user add root:r', 'user add ann:a', 'auth enable'])
    await ctl(first, line);
  assert.equal((await byCode.call('overview', OVERVIEW)).code, 'session');
  assert.equal((await new Visitor(link).logIn({ name: 'ann', password: 'wrong' })).token, '');
  const ann = await new Visitor(link).logIn({ name: 'ann', password: 'a' });
  for (const [name, body] of Object.entries({
    get: { key: 'k' },
    put: PUT,
    watches: {},
    leases: {},
    lease: { id: lease },
    revokeLease: { id: lease, digest: '' },
    locks: {},
    lock: { name: 'k' },
    changeAccess: { action: 'grant-role', user: 'ann', role: 'root' },
    compact: { revision: 1 },
  })) {
    assert.equal((await ann.call(name, { limit: 10, ...body })).code, 'denied', name);
  }
  assert.equal((await ann.call('overview', OVERVIEW)).backup, undefined);
  const tool = await serveConsole(`--endpoints=${first.endpoint}`, '--user=ann:a');
  t.after(() => tool.process.kill());
  const throughTool = await new Visitor(tool.link).logIn();
  await eventually(async () => {
    const { session, backup } = await throughTool.call('overview', OVERVIEW);
    assert.deepEqual([session.isRoot, backup], [false, undefined]);
  });
  tool.process.kill();
  await ctl(first, 'user delete ann --user=root:r');
  assert.equal((await ann.call('overview', OVERVIEW)).code, 'session');
  await second.kill9();
  const root = await new Visitor(link).logIn({ name: 'root', password: 'r' });
  await eventually(async () => assert.equal((await root.call('overview', OVERVIEW)).state, 'stopped'));
  assert.equal((await root.call('get', { key: 'k' })).code, 'overview-only');
  await second.start();
  await eventually(async () =>
    assert.equal((await root.call('overview', OVERVIEW)).session.isOverviewOnly, false),
  );
  assert.equal((await root.call('get', { key: 'k' })).entry.value.text, 'secret');
});

test('a page of another origin can neither call nor frame the console', {
  skip: skipWithoutBrowser,
}, async (t) => {
  const member = await launch(t, CONSOLE_FLAG, '--console-write');
  const { token, link } = await new Visitor(await linkOf(member)).logIn();
  const other = createServer((_, response) =>
    response.setHeader('content-type', 'text/html').end(`<iframe src="${link.origin}/"></iframe>`),
  );
  await once(other.listen(0, '127.0.0.1'), 'listening');
  const browser = await ConsoleBrowser.start();
  t.after(() => browser.close().then(() => void other.close()));
  const page = await browser.open(`http://127.0.0.1:${(other.address() as AddressInfo).port}/`);
  const outcomes = await page.evaluate(
    async ({ url, body, token }) => {
      const headers = { 'content-type': 'application/json', 'x-quoin-session': token };
      const send = (mode: 'cors' | 'no-cors') =>
        fetch(url, { method: 'POST', mode, headers, body }).then(
          ({ type }) => type,
          () => 'blocked',
        );
      return [await send('cors'), await send('no-cors')];
    },
    { url: `${link.origin}/api/put`, body: JSON.stringify(PUT), token },
  );
  assert.deepEqual(outcomes, ['blocked', 'blocked']);
  assert.equal(await page.frameLocator('iframe').locator('#console').count(), 0);
  assert.equal((await ctl(member, 'get k')).output, '');
});
