/** The console under a person's hand: double clicks, stray keys, long lists, and other clients that write meanwhile. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { rangeOfPrefix } from '../../../src/clients/client/index.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, MemberProcess } from '../../support/harness/index.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  doubleClick,
  hold,
  linkOf,
  press,
  sees,
  skipWithoutBrowser,
  visit,
} from './browser.ts';

describe('by hand', { skip: skipWithoutBrowser }, () => {
  let member: MemberProcess;
  let browser: ConsoleBrowser;
  let page: Page;
  let client: ReturnType<typeof connect>;
  const sheet = () => page.getByTestId('sheet');
  const stored = async (key: string) => (await client.get(key))?.value;
  const countOf = async (prefix: string) =>
    (await client.rpc.kv.range({ ...rangeOfPrefix(Buffer.from(prefix)), countOnly: true })).count;
  const many = (count: number, each: (i: number) => Promise<unknown>) =>
    Promise.all(Array.from({ length: count }, (_, i) => each(1000 + i)));
  const fill = (prefix: string, keys: number) => many(keys, (i) => client.put(`${prefix}${i}`, 'v'));

  async function open(field: 'key' | 'prefix', name: string, button: string): Promise<void> {
    await visit(page, `#/keys?${field}=${name}`);
    await sees(page.locator('.path'), name);
    await press(page, button);
  }

  async function seesChosen(row: string): Promise<void> {
    const chosen = page.getByRole('treeitem', { selected: true }).getByText(row, { exact: true });
    await chosen.waitFor();
    // The tree refreshes the rows in view meanwhile.
    await page.waitForTimeout(1200);
    await eventually(async () => {
      const [box, list] = [await chosen.boundingBox(), await page.getByRole('tree').boundingBox()];
      assert.ok(box!.y >= list!.y && box!.y < list!.y + list!.height, row);
    });
  }

  before(async () => {
    const flags = [CONSOLE_FLAG, '--console-write'];
    [member, browser] = await Promise.all([MemberProcess.launch('quoin', { flags }), ConsoleBrowser.start()]);
    client = connect(member.endpoint);
    page = await browser.open(await linkOf(member), { viewport: { width: 1280, height: 800 } });
  });
  beforeEach(() => page.keyboard.press('Escape'));
  after(async () => {
    await Promise.all([browser.close(), client.close(), member.kill9()]);
    assert.deepEqual(browser.problems, []);
  });

  test('no double click, Escape or Back ends a rename, and its result stays', async () => {
    await fill('/old/', 300);
    await visit(page, '#/members');
    await open('prefix', '/old/', 'Rename…');
    await sheet().getByLabel('New prefix').fill('/new/');
    await sees(sheet(), '300 keys to rename.');
    const release = await hold(page, 'move');
    await doubleClick(page, sheet().getByRole('button', { name: 'Rename', exact: true }));
    for (let i = 0; i < 3; i++) await page.keyboard.press('Escape');
    await page.goBack();
    await page.mouse.click(5, 5);
    release();
    await sees(page, /Renamed 300 keys|Stopped/);
    assert.deepEqual([await countOf('/old/'), await countOf('/new/')], [0, 300]);
    await visit(page, '#/overview');
    await page.waitForTimeout(5500);
    assert.ok(await page.getByText('Renamed 300 keys.').isVisible());
    await press(page, 'Dismiss');
    await page.getByText('Renamed 300 keys.').waitFor({ state: 'detached' });
  });

  test('a dialog survives the double click that opens it, and a selection that ends outside', async () => {
    await visit(page, '#/keys?prefix=/form/');
    await sees(page.locator('.path'), '/form/');
    await doubleClick(page, page.getByRole('button', { name: 'New key' }));
    assert.equal(await sheet().count(), 1);
    await sheet().getByLabel('Key', { exact: true }).hover();
    await page.mouse.down();
    await page.mouse.move(5, 300, { steps: 3 });
    await page.mouse.up();
    await press(sheet(), 'Cancel');
  });

  test('a press counts if the page moves the button, but not if the pointer leaves it', async () => {
    await visit(page, '#/members');
    const shift = (pixels: number) => page.evaluate(`document.body.style.paddingTop = '${pixels}px'`);
    for (const [meanwhile, dialogs] of [
      [() => page.mouse.move(5, 400, { steps: 3 }), 0],
      [() => shift(100), 1],
    ] as const) {
      await page.getByRole('button', { name: 'Back up…' }).hover();
      await page.mouse.down();
      await meanwhile();
      await page.mouse.up();
      await shift(0);
      assert.equal(await sheet().count(), dialogs);
    }
  });

  test('a press counts if the history is read again meanwhile', async () => {
    const { revision } = await client.put('/before', '');
    for (const value of ['old', 'new']) await client.put('/pressed', value);
    await visit(page, '#/changes?prefix=/pressed');
    await sees(page, 'There are no earlier changes.');
    await page.getByRole('button', { name: 'Restore the previous value…' }).hover();
    await page.mouse.down();
    await client.rpc.kv.compact({ revision });
    await sees(page.getByTestId('history-end'), 'compacted');
    await page.mouse.up();
    assert.equal(await sheet().count(), 1);
  });

  test('a double click is no second confirmation, and a key that was gone is not called deleted', async () => {
    await client.put('/beat', '0');
    await open('key', '/beat', 'Delete…');
    await client.put('/beat', '1');
    await doubleClick(page, sheet().getByRole('button', { name: 'Delete', exact: true }));
    await sees(sheet(), 'Nothing was deleted.');
    await client.delete('/beat');
    await press(sheet(), 'Delete anyway');
    await sees(page, 'The key was already gone');
  });

  test("a row of a key's history restores its own value", async () => {
    for (const value of ['first', 'second', 'third']) await client.put('/versions', value);
    await open('key', '/versions', 'History');
    await page.getByTestId('revision').nth(2).getByRole('button').click();
    await sees(sheet(), '0 to create, 1 to change, 0 to delete.');
    await press(sheet(), 'Restore');
    await sees(page, 'Restored 1 key.');
    assert.equal(await stored('/versions'), 'first');
  });

  test('a prefix goes back to the revision before 200 single deletions', async () => {
    await fill('/script/', 200);
    const { revision } = await client.put('/mark', '');
    await many(200, (i) => client.delete(`/script/${i}`));
    await client.put('/mark', 'later');
    await open('prefix', '/script/', 'Restore to a revision…');
    await sheet().getByRole('spinbutton').fill(String(revision));
    await sees(sheet(), 'The list shows 50 of 200.');
    await press(sheet(), 'Show more');
    await sheet().getByText('/script/1099').click();
    await sees(sheet().locator('.added'), 'v');
    await press(sheet(), 'Restore');
    await sees(page, 'Restored 200 keys.');
    assert.deepEqual([await countOf('/script/'), await stored('/mark')], [200, 'later']);
  });

  test("a long restore's warnings come before its list, and a revision in the future is explained", async () => {
    await fill('/warned/', 200);
    const { id: lease } = await client.rpc.lease.grant({ ttl: 600 });
    const { header } = await client.rpc.kv.put({ key: Buffer.from('/warned/lock'), lease });
    await client.rpc.lease.revoke({ id: lease });
    await client.rpc.kv.deleteRange(rangeOfPrefix(Buffer.from('/warned/')));
    await open('prefix', '/warned/', 'Restore to a revision…');
    await sheet().getByRole('spinbutton').fill(String(header!.revision));
    const list = await sheet().getByText('/warned/1000').boundingBox();
    for (const warning of ['has ended', 'This takes 2 transactions'])
      assert.ok((await sheet().getByText(warning).boundingBox())!.y < list!.y, warning);
    await sheet().getByRole('spinbutton').fill('99999999');
    await sees(sheet(), 'The cluster has not reached that revision yet.');
  });

  test('an import goes below the prefix that is open, or any other', async () => {
    await client.put('/src/a', 'stays');
    await open('prefix', '/dst/', 'Import…');
    const buffer = Buffer.from(JSON.stringify({ keys: [{ key: '/src/a', value: 'copy' }] }));
    await sheet().locator('input[type=file]').setInputFiles({ name: 'f', mimeType: 'text/plain', buffer });
    await sees(sheet().locator('summary'), '/dst/a');
    await sheet().getByLabel('Prefix in the file').fill('/other/');
    await sees(sheet(), 'The key /src/a in the file does not begin with that prefix.');
    await sheet().getByLabel('Prefix in the file').fill('/src/');
    await sheet().getByLabel('Write below').press('End');
    await page.keyboard.type('b/');
    await sees(sheet().locator('summary'), '/dst/b/a');
    await press(sheet(), 'Import');
    await sees(page, 'Imported 1 key.');
    assert.deepEqual([await stored('/src/a'), await stored('/dst/b/a')], ['stays', 'copy']);
  });

  test('a search takes a long name whole, and drops a hit that is deleted', async () => {
    const stem = `/long/${'x'.repeat(90)}`;
    await Promise.all([client.put(`${stem}a`, ''), client.put(`${stem}b`, '')]);
    await visit(page, '#/keys');
    await page.getByRole('searchbox').fill(`${stem}a`);
    await sees(page, /^1 found in all/);
    await page.getByRole('option').click();
    await press(page, 'Delete…');
    await press(sheet(), 'Delete');
    await sees(page, /^None found in all/);
    await page.getByRole('searchbox').fill('x'.repeat(300));
    await sees(page, 'A search can have at most 256 bytes.');
  });

  test('every watched range can be reached', async () => {
    const watches = Array.from({ length: 120 }, (_, i) => client.watch({ key: `/watched/${i}` }));
    await visit(page, '#/usage?tab=watches');
    await sees(page, 'The list shows 100 of 120.');
    await press(page, 'Show more');
    await page.getByText('/watched/').nth(119).waitFor();
    for (const watch of watches) watch.close();
  });

  test('every lease, key of a lease and lock can be reached', async () => {
    const attach = (key: string, lease: number) =>
      client.rpc.kv.put({ key: Buffer.from(key), lease: BigInt(lease) });
    await many(251, (id) => client.rpc.lease.grant({ id: BigInt(id), ttl: 9000 }));
    await many(250, (id) => Promise.all([attach(`/held/${id}`, id), attach(`/big/${id}`, 1000)]));
    await attach(`/locks/last/${(1250).toString(16)}`, 1250);
    await visit(page, '#/usage?tab=leases');
    for (const shown of [100, 200]) {
      await sees(page, `The list shows ${shown} of 251.`);
      await press(page, 'Show more');
    }
    await sees(page, '/locks/last/');
    await sees(page, '2.5 h');
    await press(page, 'Locks');
    await sees(page, 'The names come from 200 of 251 leases');
    await press(page, 'Show more');
    await sees(page, 'Held, with 0 waiting.');
    await open('key', '/big/1000', 'Lease…');
    await sees(sheet(), 'The list shows 200 of 251.');
    await press(sheet(), 'Show more');
    await attach('/held/late', 1000);
    await sheet().getByRole('link', { name: '/held/late' }).click();
    await sees(page.getByTestId('key-name'), 'late');
    assert.equal(await sheet().count(), 0);
  });

  test('the tree follows the address out of a long level', async () => {
    await Promise.all([fill('/wide/', 500), client.put('/zone/a', '')]);
    await visit(page, '#/overview');
    for (const [fragment, row] of [
      ['prefix=/wide/', 'wide/'],
      ['key=/zone/a', 'a'],
      ['key=/wide/1450', '1450'],
    ]) {
      await visit(page, `#/keys?${fragment}`);
      await seesChosen(row!);
    }
  });

  test('the tree shows a prefix that is newer than its level', async () => {
    await Promise.all([fill('/tall/', 200), client.put('/early/a', '')]);
    await visit(page, '#/overview');
    await visit(page, '#/keys?key=/tall/1150');
    await seesChosen('1150');
    await client.put('/fresh/a', '');
    await visit(page, '#/keys?prefix=/fresh/');
    await seesChosen('fresh/');
  });

  test('the chosen row stays in view when the rows above it go', async () => {
    await Promise.all([fill('/x1/', 150), fill('/x2/', 300)]);
    await visit(page, '#/overview');
    for (const prefix of ['x1/', 'x2/']) {
      await visit(page, `#/keys?prefix=/${prefix}`);
      await seesChosen(prefix);
    }
    await client.rpc.kv.deleteRange(rangeOfPrefix(Buffer.from('/x1/')));
    await page.waitForTimeout(2000);
    await seesChosen('x2/');
  });

  test('Changes names a prefix in whole characters, and lists all keys of a revision', async () => {
    const keys = [...'一丁七万丈三'].map((end) => Buffer.from(`配置${end}`));
    await client.rpc.kv.txn({ success: keys.map((key) => ({ requestPut: { key } })) });
    await visit(page, '#/changes');
    const row = page.getByTestId('revision').first();
    await sees(row, /^6 keys in 配置$/);
    await press(row, 'Show more');
    await row.getByRole('link').nth(5).waitFor();
  });

  test('typing over a selection breaks no rule of the content security policy', async () => {
    await client.put('/edited', '{\n  "a": 1,\n  "b": "two"\n}');
    await open('key', '/edited', 'Edit');
    await page.getByRole('button', { name: /^Review/ }).waitFor();
    await page.locator('.cm-content').click();
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.type('old', { delay: 30 });
    await page.keyboard.press('ControlOrMeta+z');
    await page.keyboard.press('ControlOrMeta+a');
    const input = await page.context().newCDPSession(page);
    await input.send('Input.imeSetComposition', { text: 'xin', selectionStart: 3, selectionEnd: 3 });
    await input.send('Input.insertText', { text: '新' });
    await press(page, 'Review…');
    await press(sheet(), 'Save');
    await sees(page, 'The key is saved.');
    assert.deepEqual([await stored('/edited'), browser.problems], ['新', []]);
  });
});
