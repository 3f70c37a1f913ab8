/** Long changes that meet a hung or restarted member, a busy key, or a missing permission. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { freePort, MemberProcess } from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { ConsoleBrowser, linkOf, logIn, press, sees, skipWithoutBrowser, visit } from './browser.ts';

/** Long enough for the page to act on a response. */
const LATE_MS = 1000;

describe('interruptions', { skip: skipWithoutBrowser }, () => {
  let browser: ConsoleBrowser;
  before(async () => {
    browser = await ConsoleBrowser.start();
  });
  after(async () => {
    await browser.close();
    assert.deepEqual(browser.problems, []);
  });

  /** Opens the prefix /app/, which has the keys 1000 to 1199. */
  async function launch(t: TestContext) {
    const flags = [`--listen-console-urls=http://127.0.0.1:${await freePort()}`, '--console-write'];
    const member = await MemberProcess.launch('quoin', { flags: [...flags, '--bcrypt-cost=4'] });
    const client = connect(member.endpoint);
    await Promise.all(Array.from({ length: 200 }, (_, i) => client.put(`/app/${1000 + i}`, 'old')));
    const { revision } = await client.put('/mark', '');
    const page = await browser.open(await linkOf(member));
    t.after(() => Promise.all([page.context().close(), client.close(), member.kill9()]));
    await visit(page, '#/keys?prefix=/app/');
    const ctl = (line: string) => run(...line.split(' '), `--endpoints=${member.endpoint}`);
    return { member, client, ctl, revision, page, sheet: page.getByTestId('sheet') };
  }

  async function renameUntil(page: Page, fault: () => unknown): Promise<void> {
    await press(page, 'Rename…');
    await page.getByLabel('New prefix').fill('/new/');
    let calls = 0;
    await page.route('**/api/move', async (route) => {
      if (++calls === 2) await fault();
      await route.continue();
    });
    await press(page.getByTestId('sheet'), 'Rename');
  }

  test('the user can stop waiting for a hung member, and learns how far the change got', async (t) => {
    const { member, page, sheet } = await launch(t);
    await renameUntil(page, () => member.pause());
    await press(sheet, 'Stop waiting');
    await sees(sheet, /the first 64 of 200.*may still have been applied/);
    await page.keyboard.press('Escape');
    await sheet.waitFor({ state: 'detached' });
  });

  test('the report of a half-done change outlives the session that a restart ends', async (t) => {
    const { member, page, sheet } = await launch(t);
    await renameUntil(page, () => member.kill9());
    await sees(sheet, 'the first 64 of 200');
    await member.start();
    await sees(page, 'This link or session has ended');
    await sees(page, 'the first 64 of 200');
  });

  test('the next user of a tab does not see the report of the previous one', async (t) => {
    const { member, ctl, page, sheet } = await launch(t);
    for (const line of ['user add root:r', 'user add bob:b', 'auth enable']) await ctl(line);
    await logIn(page, 'root', 'r');
    await renameUntil(page, () => member.kill9());
    await sees(sheet, 'the first 64 of 200');
    await member.start();
    await sees(page, 'Log in');
    await sees(page, 'the first 64 of 200');
    await logIn(page, 'bob', 'b');
    assert.equal(await page.locator('.toast').innerText(), '');
  });

  test('a change neither goes on nor reports in the session of the next user', async (t) => {
    const { ctl, page } = await launch(t);
    for (const line of ['user add root:r', 'user add bob:b', 'role add root', 'user grant-role bob root'])
      await ctl(line);
    await ctl('auth enable');
    await logIn(page, 'root', 'r');
    const other = await browser.openTab(page);
    await press(page, 'Rename…');
    await page.getByLabel('New prefix').fill('/new/');
    const { promise: isReleased, resolve: release } = Promise.withResolvers<void>();
    let calls = 0;
    await page.route('**/api/move', async (route) => {
      calls++;
      const response = await route.fetch();
      await isReleased;
      await route.fulfill({ response });
    });
    await press(page.getByTestId('sheet'), 'Rename');
    await sees(page, 'Stop waiting');
    await press(other, 'Log out');
    await logIn(page, 'bob', 'b');
    release();
    await page.waitForResponse('**/api/move');
    await page.waitForTimeout(LATE_MS);
    assert.deepEqual([calls, await page.locator('.toast').innerText()], [1, '']);
  });

  /** Starts the dialog's change, and logs out in another tab. Its response is held until the returned function is called. */
  async function logOutDuring(page: Page, name: string, button: string, before: () => Promise<unknown>) {
    const other = await browser.openTab(page);
    const [carriedOut, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    await page.route(`**/api/${name}`, async (route) => {
      await before();
      const response = await route.fetch();
      carriedOut.resolve();
      await released.promise;
      await route.fulfill({ response });
    });
    await press(page.getByTestId('sheet'), button);
    await carriedOut.promise;
    await press(other, 'Log out');
    await sees(page, 'Log in');
    return async () => {
      released.resolve();
      await page.waitForResponse(`**/api/${name}`);
      await page.waitForTimeout(LATE_MS);
    };
  }

  test('a result that comes after a logout names no key', async (t) => {
    const { ctl, revision, page, sheet } = await launch(t);
    for (const line of ['del /app/1000', 'user add root:r', 'auth enable']) await ctl(line);
    await logIn(page, 'root', 'r');
    await press(page, 'Restore to a revision…');
    await sheet.getByRole('spinbutton').fill(String(revision));
    const release = await logOutDuring(page, 'applyUndo', 'Restore', () =>
      ctl('put /app/1000 b --user=root:r'),
    );
    await release();
    assert.match(await page.locator('.toast').innerText(), /^A change was running at the logout[^/]*$/);
  });

  test('a change that met a conflict reads nothing as the next user', async (t) => {
    const { ctl, page } = await launch(t);
    for (const line of ['user add root:r', 'user add bob:b', 'auth enable']) await ctl(line);
    await logIn(page, 'root', 'r');
    await visit(page, '#/keys?key=/mark');
    await sees(page.getByTestId('key-name'), '/mark');
    await press(page, 'Delete…');
    const release = await logOutDuring(page, 'delete', 'Delete', () => ctl('put /mark b --user=root:r'));
    await page.evaluate('location.hash = "#/"');
    await logIn(page, 'bob', 'b');
    let reads = 0;
    page.on('request', (request) => request.url().endsWith('/api/get') && reads++);
    await release();
    assert.equal(reads, 0);
  });

  test('a restore can skip a key that changes after every preview', async (t) => {
    const { client, ctl, revision, page, sheet } = await launch(t);
    await ctl('del /app/ --prefix');
    await press(page, 'Restore to a revision…');
    await sheet.getByRole('spinbutton').fill(String(revision));
    await page.route('**/api/applyUndo', async (route) => {
      await client.put('/app/1000', 'beat');
      await route.continue();
    });
    await press(sheet, 'Restore');
    await sees(sheet, '/app/1000 changed after the preview');
    await sheet.getByLabel(/skip the keys that change/).check();
    await sees(sheet.locator('.command'), '--skip-changed');
    await press(sheet, 'Restore');
    await sees(page, 'Restored 199 keys. Skipped 1 key that changed after the preview: /app/1000.');
    assert.equal((await client.get('/app/1000'))?.value, 'beat');
  });

  test('a restore that is denied halfway says how far it got', async (t) => {
    const { ctl, revision, page, sheet } = await launch(t);
    for (const line of [
      ...['del /app/ --prefix', 'user add root:r', 'user add bob:b', 'role add app'],
      ...['role grant-permission app readwrite /app/ --prefix', 'role add part', 'user grant-role bob app'],
      ...['role grant-permission part read /app/ --prefix', 'user grant-role bob part'],
      ...['role grant-permission part readwrite /app/1000 /app/1150', 'auth enable'],
    ])
      await ctl(line);
    await logIn(page, 'bob', 'b');
    await press(page, 'Restore to a revision…');
    await sheet.getByRole('spinbutton').fill(String(revision));
    await page.route('**/api/applyUndo', async (route) => {
      await ctl('user revoke-role bob app --user=root:r');
      await route.continue();
    });
    await press(sheet, 'Restore');
    await sees(sheet, 'You lack read and write permission for /app/. Restored 128 keys.');
    await sees(sheet, '72 to create');
  });
});
