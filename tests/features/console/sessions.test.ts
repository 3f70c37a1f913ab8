/** Several tabs and users, and the ways in which a browser reaches the console and loses it. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request as httpRequest } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { SESSION_IDLE_MS } from '../../../src/admin/console/limits.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, MemberProcess, TestAuthority } from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  linkOf,
  logIn,
  PHONE,
  press,
  sees,
  serveConsoleWith,
  skipWithoutBrowser,
  visit,
} from './browser.ts';

describe('sessions', { skip: skipWithoutBrowser }, () => {
  let browser: ConsoleBrowser;
  before(async () => {
    browser = await ConsoleBrowser.start();
  });
  after(async () => {
    await browser.close();
    assert.deepEqual(browser.problems, []);
  });

  async function open(t: TestContext, address: string, options?: BrowserContextOptions): Promise<Page> {
    const page = await browser.open(address, options);
    t.after(() => page.context().close());
    return page;
  }

  /** ann may read below /app/, and bob may also write there. */
  async function launch(t: TestContext, ...listen: string[]) {
    const flags = ['--console-write', '--bcrypt-cost=4', ...(listen.length > 0 ? listen : [CONSOLE_FLAG])];
    const member = await MemberProcess.launch('quoin', { flags });
    t.after(() => member.kill9());
    const ctl = (line: string, ...more: string[]) =>
      run(...line.split(' '), `--endpoints=${member.endpoint}`, ...more);
    for (const line of [
      ...['put /app/a 1', 'put /app/a 2', 'put /app/b 1', 'put /app/b 2', 'put /secret 1'],
      ...['user add root:r', 'user add ann:a', 'user add bob:b', 'role add reader', 'role add writer'],
      ...['role grant-permission reader read /app/ --prefix', 'user grant-role ann reader'],
      ...[
        'role grant-permission writer readwrite /app/ --prefix',
        'user grant-role bob writer',
        'auth enable',
      ],
    ])
      await ctl(line);
    const client = connect({ endpoints: [member.endpoint], user: { name: 'root', password: 'r' } });
    t.after(() => client.close());
    return {
      client,
      origin: new URL(await linkOf(member)).origin,
      asRoot: (line: string) => ctl(line, '--user=root:r'),
    };
  }

  async function deleteKey(page: Page, key: string): Promise<void> {
    await visit(page, `#/keys?key=${key}`);
    await sees(page.getByTestId('key-name'), key);
    await press(page, 'Delete…');
    await press(page.getByTestId('sheet'), 'Delete');
  }

  test('a logout holds in every tab, also if its requests fail and a tab is elsewhere', async (t) => {
    const { origin } = await launch(t);
    const page = await open(t, origin);
    await logIn(page, 'bob', 'b');
    const [beside, away] = [await browser.openTab(page), await browser.openTab(page)];
    for (const tab of [beside, away]) await sees(tab, 'Log out');
    await away.goto(`${origin}/mark.svg`);
    await page.context().route('**/api/logout', (route) => route.abort());
    await press(page, 'Log out');
    for (const tab of [page, beside]) await sees(tab, 'the server did not confirm it');
    await page.context().unrouteAll();
    await away.goto(origin);
    await sees(away, 'You have logged out in every tab of this browser.');
    await logIn(page, 'ann', 'a');
    await sees(await browser.openTab(page), 'ann');
  });

  test("a logout in another tab leaves neither a draft nor its key's address", async (t) => {
    const { origin } = await launch(t);
    const page = await open(t, origin);
    await logIn(page, 'bob', 'b');
    const other = await browser.openTab(page);
    await visit(page, '#/keys?key=/app/a');
    await press(page, 'Edit');
    await page.locator('.cm-content[contenteditable=true]').fill('unsaved');
    await eventually(() => page.evaluate<boolean>('JSON.stringify(sessionStorage).includes("unsaved")'));
    await press(other, 'Log out');
    await sees(page, 'You have logged out in every tab of this browser.');
    assert.doesNotMatch(
      await page.evaluate<string>('JSON.stringify(sessionStorage) + location.hash'),
      /\/app\/a/,
    );
    await logIn(page, 'ann', 'a');
    await press(page, 'Log out');
    await sees(page, 'Log in');
  });

  test('a logout in another tab ends a rename, which says how far it got', async (t) => {
    const { origin, client } = await launch(t);
    await Promise.all(Array.from({ length: 100 }, (_, i) => client.put(`/app/old/${i}`, '')));
    const page = await open(t, origin);
    await logIn(page, 'bob', 'b');
    const other = await browser.openTab(page);
    await visit(page, '#/keys?prefix=/app/old/');
    await press(page, 'Rename…');
    await page.getByLabel('New prefix').fill('/app/new/');
    let calls = 0;
    await page.route('**/api/move', async (route) => {
      if (++calls === 2)
        await Promise.all([
          other.waitForResponse('**/api/logout'),
          press(other, 'Log out'),
          sees(page, 'Log in'),
        ]);
      await route.continue();
    });
    await press(page.getByTestId('sheet'), 'Rename');
    await sees(page, 'Keys renamed: the first 64 of 100.');
  });

  test('a reader is offered no change until a role allows it', async (t) => {
    const { origin, asRoot } = await launch(t);
    const page = await open(t, origin);
    await logIn(page, 'ann', 'a');
    const offers = page.getByRole('button', {
      name: /^(Restore|Undo|Copy…|Rename|Delete|Import|New key|Edit|Upload)/,
    });
    for (const fragment of ['changes', 'keys?prefix=/app/', 'keys?key=/app/a&view=history']) {
      await visit(page, `#/${fragment}`);
      await page.getByTestId('revision').first().waitFor();
      assert.deepEqual(await offers.allInnerTexts(), [], fragment);
    }
    await sees(page.getByRole('banner'), 'read-only');
    await asRoot('role grant-permission writer read /secret');
    await asRoot('user grant-role ann writer');
    await sees(page.getByRole('banner'), 'writable');
    await sees(page.getByRole('tree'), 'secret');
    await press(page, 'Copy…');
    await page.getByLabel('New name').fill('/secret2');
    await sees(page.getByTestId('sheet'), /You lack/);
    await page.keyboard.press('Escape');
    await visit(page, '#/usage?tab=watches');
    await sees(page, 'You lack the root role.');
    assert.equal(await page.getByText('All members').count(), 0);
  });

  test('two users preview a restore at once, and each applies their own', async (t) => {
    const { origin, client } = await launch(t);
    const pages: Page[] = [];
    for (const [user, key] of [
      ['root', '/app/a'],
      ['bob', '/app/b'],
    ] as const) {
      const page = await open(t, origin);
      await logIn(page, user, user[0]!);
      await visit(page, `#/keys?key=${key}&view=history`);
      await page.getByTestId('revision').first().getByRole('button').click();
      await sees(page, '1 to change');
      pages.push(page);
    }
    for (const page of pages) {
      await press(page.getByTestId('sheet'), 'Restore');
      await sees(page, 'Restored 1 key.');
    }
    assert.deepEqual([(await client.get('/app/a'))?.value, (await client.get('/app/b'))?.value], ['1', '1']);
  });

  test('over TLS, a finger on a phone deletes a key', async (t) => {
    const { cert, key } = await (await TestAuthority.make('console')).issue({});
    const { origin, client } = await launch(
      t,
      '--listen-console-urls=https://127.0.0.1:0',
      `--cert-file=${cert}`,
      `--key-file=${key}`,
    );
    const page = await open(t, origin, { ...PHONE, ignoreHTTPSErrors: true });
    await logIn(page, 'bob', 'b');
    await page.getByRole('link', { name: 'Keys' }).tap();
    await page.getByRole('treeitem', { name: 'b', exact: true }).tap();
    await page.getByRole('button', { name: 'Delete…' }).tap();
    await page.touchscreen.tap(195, 5);
    await page.getByRole('button', { name: 'Delete', exact: true }).tap();
    await sees(page, 'Deleted.');
    assert.equal(await client.get('/app/b'), undefined);
  });

  test('a reverse proxy serves it with TLS below a path, and its faults are explained', async (t) => {
    const { origin, client } = await launch(t);
    let fault: 'host' | 'lost response' | undefined;
    const { cert, key } = await (await TestAuthority.make('proxy')).issue({});
    const proxy = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (request, response) => {
      const path = /^\/tools\/quoin(\/.*)/.exec(request.url!)?.[1];
      if (path === undefined) return void response.writeHead(404).end();
      const headers = { ...request.headers, ...(fault === 'host' && { host: new URL(origin).host }) };
      const passed = httpRequest(origin + path, { method: request.method, headers }, (answer) => {
        if (fault === 'lost response' && path === '/api/delete')
          answer.resume().on('end', () => response.writeHead(502).end());
        else answer.pipe(response.writeHead(answer.statusCode!, answer.headers));
      });
      request.pipe(passed.on('error', () => response.destroy()));
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    t.after(() => proxy.close().closeAllConnections());
    const address = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}/tools/quoin/`;
    const page = await open(t, address, { ignoreHTTPSErrors: true });
    await logIn(page, 'bob', 'b');
    await deleteKey(page, '/app/a');
    await sees(page, 'Deleted.');
    fault = 'lost response';
    await deleteKey(page, '/app/b');
    await sees(page, 'Outcome unknown (502).');
    assert.equal(await client.get('/app/b'), undefined);
    fault = undefined;
    await press(page.getByTestId('sheet'), 'Delete');
    await sees(page, 'The key was already gone');
    fault = 'host';
    await sees(page, 'A proxy must pass them on unchanged');
  });

  test('a session lasts while its tab is visible, and ends when it is idle', async (t) => {
    const member = await MemberProcess.launch('quoin');
    t.after(() => member.kill9());
    // Each byte of input moves the tool's clock on by two thirds of the idle time.
    const clock = `const now = performance.now.bind(performance); let ahead = 0; performance.now = () => now() + ahead;
      process.stdin.on('data', (bytes) => console.log(ahead += bytes.length * ${(2 * SESSION_IDLE_MS) / 3}));`;
    const tool = await serveConsoleWith(
      [`--import=data:text/javascript,${encodeURIComponent(clock)}`],
      [`--endpoints=${member.endpoint}`],
    );
    t.after(() => tool.process.stdin.end(() => tool.process.kill()));
    const advance = (bytes: string) =>
      Promise.all([once(tool.process.stdout, 'data'), tool.process.stdin.write(bytes)]);
    const page = await open(t, tool.link);
    await page.getByTestId('headline').waitFor();
    for (let i = 0; i < 2; i++) {
      await advance('.');
      const request = await page.waitForRequest('**/api/overview');
      assert.equal((await request.response())?.status(), 200);
    }
    const setHidden = (value: boolean) =>
      page.evaluate(
        `void Object.defineProperty(document, 'hidden', { value: ${value}, configurable: true })`,
      );
    await setHidden(true);
    await page.waitForTimeout(1500);
    await advance('..');
    await setHidden(false);
    await sees(page, 'This link or session has ended');
  });
});
