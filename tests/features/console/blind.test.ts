/** A console that is cut off, rejected or behind a wrong proxy says so, and does not declare the cluster dead. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { startServer } from '../../../src/programs/exports/server.ts';
import {
  ClusterProcess,
  freePort,
  MemberProcess,
  type Program,
  REPOSITORY_ROOT,
  runCommand,
  skipWithoutServer,
  TcpRelay,
  TestAuthority,
} from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  inspect,
  linkOf,
  sees,
  serveConsole,
  skipWithoutBrowser,
} from './browser.ts';

async function launch(t: TestContext, program: Program, ...flags: string[]): Promise<MemberProcess> {
  const member = await MemberProcess.launch(program, { flags });
  t.after(() => member.kill9());
  return member;
}

async function claimsNoOutage(page: Page): Promise<void> {
  const claims = /force-new-cluster|cannot serve|Stopped|No member responds|accepts connections/;
  assert.doesNotMatch(await page.locator('body').innerText(), claims);
}

async function doesNotStart(why: RegExp, ...flags: string[]): Promise<void> {
  const { code, stderr } = await runCommand(join(REPOSITORY_ROOT, 'bin/quoinctl'), ['console', ...flags], {
    timeoutMs: 30_000,
  });
  assert.match(stderr, why);
  assert.equal(code, 2);
}

test('quoinctl console does not start if it does not trust the certificate', async () => {
  const [authority, other] = [await TestAuthority.make('own'), await TestAuthority.make('other')];
  const { cert, key } = await authority.issue({});
  const listen = `https://127.0.0.1:${await freePort()}`;
  await using _ = await startServer({ memory: true, listen, flags: { 'cert-file': cert, 'key-file': key } });
  await doesNotStart(/certificate.*Check --cacert/, `--endpoints=${listen}`, `--cacert=${other.ca}`);
});

test('quoinctl console does not start without a client certificate or TLS that the member requires', async () => {
  const authority = await TestAuthority.make('own');
  const { cert, key } = await authority.issue({});
  const address = `127.0.0.1:${await freePort()}`;
  const flags = { 'cert-file': cert, 'key-file': key, 'trusted-ca-file': authority.ca };
  await using _ = await startServer({ memory: true, listen: `https://${address}`, flags });
  await doesNotStart(/Check --cacert/, `--endpoints=https://${address}`, `--cacert=${authority.ca}`);
  await doesNotStart(
    /Check --cacert/,
    `--endpoints=https://${address}`,
    `--cacert=${authority.ca}`,
    '--user=a:b',
  );
  await doesNotStart(/the server uses TLS.*Check --cacert/, `--endpoints=http://${address}`);
});

describe('a console that cannot see', { skip: skipWithoutBrowser }, () => {
  let browser: ConsoleBrowser;
  before(async () => {
    browser = await ConsoleBrowser.start();
  });
  after(async () => {
    await browser.close();
    assert.deepEqual(browser.problems, []);
  });

  async function openTool(t: TestContext, ...flags: string[]): Promise<Page> {
    const { link, process } = await serveConsole(...flags);
    t.after(() => process.kill());
    const page = await browser.open(link);
    t.after(() => page.close());
    return page;
  }

  test('a member whose peers fall silent says that it may be cut off, and links to their consoles', async (t) => {
    const cluster = await ClusterProcess.launch('quoin', { flags: [CONSOLE_FLAG] });
    t.after(() => cluster.stop());
    const [first, ...others] = cluster.members as [MemberProcess, ...MemberProcess[]];
    const page = await browser.open(await linkOf(first));
    await sees(page, '3 of 3 voting members respond');
    await page.getByTestId('member-m2').getByText('Quoin').waitFor();
    // To m1, a paused process is the same as a network that drops its packets.
    for (const member of others) member.pause();
    await sees(page.getByTestId('headline'), 'm1 may be cut off from the other members.');
    const address = await page.getByRole('link', { name: 'Open the console of m2' }).getAttribute('href');
    assert.equal(address, `${new URL(await linkOf(others[0]!)).origin}/`);
    await claimsNoOutage(page);
    await inspect(page, 'cut-off');
    await page.goto(`${new URL(page.url()).origin}/?lang=zh-CN`);
    await sees(page, '无法联系到多数成员');
    assert.doesNotMatch(await page.getByTestId('finding-quorum-lost').innerText(), /respond/);
    await inspect(page, 'cut-off-chinese');
    await page.close();
  });

  for (const program of ['etcd', 'quoin'] as const) {
    test(`${program}: a missing, wrong or changed password`, {
      skip: skipWithoutServer(program),
    }, async (t) => {
      const member = await launch(t, program, '--bcrypt-cost=4');
      const endpoints = `--endpoints=${member.endpoint}`;
      const ctl = (line: string) => run(...line.split(' '), endpoints);
      const anonymous = await openTool(t, endpoints);
      await sees(anonymous, 'is the only voting member');
      for (const line of ['user add root:old', 'auth enable']) await ctl(line);
      await sees(anonymous, "The cluster rejects this console's credentials.");
      await doesNotStart(/user name is empty.*--user/, endpoints);
      await doesNotStart(/invalid user ID or password/, endpoints, '--user=root:wrong');
      const page = await openTool(t, endpoints, '--user=root:old');
      await sees(page, 'is the only voting member');
      await using client = connect({
        endpoints: [member.endpoint],
        user: { name: 'root', password: 'old' },
      });
      await client.rpc.auth.userChangePassword({ name: 'root', password: 'new' });
      await sees(page, "The cluster rejects this console's credentials.");
      await sees(page, 'invalid user ID or password');
      await claimsNoOutage(page);
      await inspect(page, `${program}-rejected`);
    });
  }

  test('quoinctl console whose packets are dropped says that it may be cut off', async (t) => {
    const member = await launch(t, 'quoin');
    let isCut = false;
    const toTarget = () => (isCut ? new Promise<void>(() => {}) : undefined);
    const relay = await TcpRelay.open(Number(member.endpoint.split(':')[1]), {
      valves: () => ({ toTarget }),
    });
    t.after(() => relay.close());
    const page = await openTool(t, `--endpoints=${relay.endpoint}`);
    await sees(page, 'is the only voting member');
    isCut = true;
    await sees(page, 'This console may be cut off from the cluster.');
    await claimsNoOutage(page);
  });

  test("a proxy's own error is not taken for silence", async (t) => {
    const page = await openTool(t, `--endpoints=${(await launch(t, 'quoin')).endpoint}`);
    await sees(page, 'is the only voting member');
    for (const [status, body] of [
      [413, '<html>Request Entity Too Large</html>'],
      [401, '{"code":401,"message":"Unauthorized"}'],
    ] as const) {
      await page.route('**/api/overview', (route) => route.fulfill({ status, body }));
      await sees(page.getByTestId('banner'), `rejected the request with HTTP status ${status}`);
    }
    await page.close();
  });

  test('a proxy that replaces Host, and a path without its last slash, are explained', async (t) => {
    const link = new URL(await linkOf(await launch(t, 'quoin', CONSOLE_FLAG)));
    const proxy = createServer((from, to) => {
      if (!from.url!.startsWith('/quoin')) return void to.writeHead(404).end();
      const options = { method: from.method!, headers: { ...from.headers, host: link.host } };
      const onward = request(`${link.origin}${from.url!.replace(/^\/quoin\/?/, '/')}`, options, (response) =>
        response.pipe(to.writeHead(response.statusCode!, response.headers)),
      );
      from.pipe(onward.on('error', () => to.destroy()));
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    t.after(() => proxy.close().closeAllConnections());
    const origin = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    const page = await browser.open(`${origin}/quoin`);
    await sees(page, 'If the address does not end with a slash, add one.');
    await page.goto(`${origin}/quoin/${link.hash}`);
    await sees(page, `(Host: ${link.host}, Origin: ${origin})`);
    assert.doesNotMatch(await page.locator('body').innerText(), /slash|does not respond/);
    await inspect(page, 'proxy');
    await page.close();
  });
});
