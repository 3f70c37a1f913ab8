/** A dialog does what it seems to do, or says what it leaves out. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { rangeOfPrefix } from '../../../src/clients/client/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess } from '../../support/harness/index.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  inspect,
  linkOf,
  PHONE,
  press,
  sees,
  skipWithoutBrowser,
  visit,
} from './browser.ts';

let member: MemberProcess;
let browser: ConsoleBrowser;
let page: Page;
let client: ReturnType<typeof connect>;
const sheet = () => page.getByTestId('sheet');
const countOf = async (prefix: string) =>
  (await client.rpc.kv.range(rangeOfPrefix(Buffer.from(prefix)))).count;

async function open(prefix: string, button: string): Promise<void> {
  await page.keyboard.press('Escape');
  await visit(page, `#/keys?prefix=${prefix}`);
  await page.locator('.path').filter({ hasText: prefix }).waitFor();
  await press(page, button);
}

/** Leaves the page at the new prefix. */
async function rename(from: string, to: string, keys: number): Promise<void> {
  await Promise.all(Array.from({ length: keys }, (_, i) => client.put(`${from}${100 + i}`, 'value')));
  await open(from, 'Rename…');
  await sheet().getByLabel('New prefix').fill(to.slice(0, -1));
  await sees(sheet(), `${from}100 becomes ${to.slice(0, -1)}100`);
  await sheet().getByLabel('New prefix').fill(to);
  await press(sheet(), 'Rename');
  await page.locator('.path').filter({ hasText: to }).waitFor();
  await page.getByTestId('revision').filter({ hasText: to }).first().waitFor();
}

describe('dialogs without surprises', { skip: skipWithoutBrowser }, () => {
  before(async () => {
    const flags = [CONSOLE_FLAG, '--console-write'];
    [member, browser] = await Promise.all([MemberProcess.launch('quoin', { flags }), ConsoleBrowser.start()]);
    client = connect(member.endpoint);
    page = await browser.open(await linkOf(member));
  });
  after(async () => {
    await Promise.all([browser.close(), client.close(), member.kill9()]);
    assert.deepEqual(browser.problems, []);
  });

  test('the pane of the new prefix undoes the whole revision, unless it is asked not to', async () => {
    await rename('/old/', '/new/', 3);
    await press(page, 'Undo only this…');
    await sees(sheet(), '3 to create, 0 to change, 3 to delete.');
    await sees(sheet(), /quoinctl undo --revision=\d+ --skip-changed/);
    await inspect(page, 'undo-whole');
    await sheet().getByLabel('leave out the keys outside /new/').check();
    await sees(sheet(), 'It leaves out the changes outside /new/: /old/100, /old/101, /old/102 (3 in all).');
    await sheet().getByLabel('leave out the keys outside /new/').uncheck();
    await press(sheet(), 'Restore');
    await sees(page, 'Restored 3 keys, and deleted 3 keys.');
    assert.deepEqual([await countOf('/old/'), await countOf('/new/')], [3, 0]);
  });

  test('a restore of one key leads to the whole revision', async () => {
    await rename('/one/', '/two/', 1);
    await press(page, 'Undo the creation…');
    await sees(sheet(), 'It leaves out the changes outside /two/100: /one/100');
    await inspect(page, 'undo-part');
    await sheet()
      .getByRole('button', { name: /^Undo all of revision/ })
      .click();
    await sees(sheet(), '1 to create, 0 to change, 1 to delete.');
    await press(sheet(), 'Restore');
    await sees(page, 'Restored 1 key, and deleted 1 key.');
    assert.deepEqual([await countOf('/one/'), await countOf('/two/')], [1, 0]);
  });

  test('a restore of the prefix deletes the keys under both names only with consent', async () => {
    await rename('/here/', '/there/', 2);
    await press(page, 'Restore the prefix to before this…');
    await sees(sheet(), '/here/100, /here/101');
    assert.ok(await sheet().getByRole('button', { name: 'Restore', exact: true }).isDisabled());
    await sheet().getByLabel('under neither name').check();
    await press(sheet(), 'Restore');
    await sees(page, 'Deleted 2 keys.');
  });

  test('one revision of a long rename loses no key, and names the other revisions', async () => {
    await rename('/long/', '/moved/', 130);
    const { revision } = (await client.rpc.kv.range({ key: Buffer.from('/') })).header!;
    await press(page.getByTestId('revision').filter({ hasText: '2 keys in' }), 'Undo only this…');
    await sees(sheet(), `The same rename also moved keys in revision ${revision - 2}-${revision - 1},`);
    await press(sheet(), 'Restore');
    await sees(page, 'Restored 2 keys, and deleted 2 keys.');
    assert.deepEqual([await countOf('/long/'), await countOf('/moved/')], [2, 128]);
  });

  test('a field for a revision keeps what is typed', async () => {
    for (const button of ['Restore to a revision…', 'Compact…']) {
      if (button === 'Compact…') await visit(page, '#/usage');
      await (button === 'Compact…' ? press(page, button) : open('/typed/', button));
      const field = sheet().getByRole('spinbutton');
      await field.fill('305');
      for (const key of ['Home', 'Delete', '2']) await field.press(key, { delay: 50 });
      assert.equal(await field.inputValue(), '205', button);
    }
  });

  test('an import keeps the levels below the exported prefix, and warns of a missing slash', async () => {
    await client.put('/eu/svc/prod/db', 'value');
    await open('/eu/svc/', 'Export…');
    const [download] = await Promise.all([page.waitForEvent('download'), press(sheet(), 'Download')]);
    await open('/bak/', 'Import…');
    const buffer = readFileSync(await download.path());
    await sheet().locator('input[type=file]').setInputFiles({ name: 'f', mimeType: 'text/plain', buffer });
    await sees(sheet().locator('summary'), '/bak/prod/db');
    await sheet().getByLabel('Write below').fill('/noslash');
    await sees(sheet(), '/eu/svc/prod/db becomes /noslashprod/db');
  });

  test('a new key begins at the prefix that is open, and a cancelled one can be continued', async () => {
    const name = () => sheet().getByLabel('Key', { exact: true }).inputValue();
    await open('/first/', 'New key');
    await sheet().locator('.cm-content').fill('draft');
    await press(sheet(), 'Cancel');
    await open('/second/', 'New key');
    assert.equal(await name(), '/second/');
    await press(sheet(), 'Cancel');
    await press(page, 'Continue the new key…');
    assert.equal(await name(), '/first/');
    await press(sheet(), 'Cancel');
    await press(page, 'Discard the new key');
  });

  test('Back closes the dialog of the key that was left', async () => {
    for (const key of ['/back/a', '/back/b']) {
      await client.put(key, 'value');
      await visit(page, `#/keys?key=${key}`);
      await sees(page.getByTestId('key-name'), key);
    }
    await press(page, 'Delete…');
    await sheet().waitFor();
    await page.goBack();
    await sheet().waitFor({ state: 'detached' });
  });

  test("a phone's navigation has room for a finger", async () => {
    await page.setViewportSize(PHONE.viewport);
    await page.getByTestId('language-zh-CN').click();
    for (const link of await page.locator('.bar nav a').all()) {
      const { width, height } = (await link.boundingBox())!;
      assert.ok(width >= 44 && height >= 44, `${width} by ${height}`);
    }
  });
});
