/** The editor, the differences and the views of values, in Chromium. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { eventually, MemberProcess } from '../../support/harness/index.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  inspect,
  linkOf,
  press,
  sees,
  skipWithoutBrowser,
  visit,
} from './browser.ts';
import { kubernetesObject } from './sample-data.ts';

describe('values in the console', { skip: skipWithoutBrowser }, () => {
  let member: MemberProcess;
  let browser: ConsoleBrowser;
  let page: Page;
  let client: ReturnType<typeof connect>;
  const sheet = () => page.getByTestId('sheet');
  const editor = () => page.locator('.cm-content:not([aria-readonly])');
  const keys = async (...names: string[]): Promise<void> => {
    for (const name of names) await page.keyboard.press(name);
  };
  const edit = async (key: string, value: string): Promise<void> => {
    await client.put(key, value);
    await visit(page, `#/keys?key=${key}`);
    await sees(page.getByTestId('key-name'), key.split('/').at(-1)!);
    if (key.includes('secret')) await press(page, 'Reveal');
    await press(page, 'Edit');
    await editor().focus();
  };
  const save = async (key: string): Promise<string | undefined> => {
    await press(sheet(), 'Save');
    await sheet().waitFor({ state: 'detached' });
    return (await client.get(key))?.value;
  };
  before(async () => {
    [member, browser] = await Promise.all([
      MemberProcess.launch('quoin', { flags: [CONSOLE_FLAG, '--console-write'] }),
      ConsoleBrowser.start(),
    ]);
    client = connect(member.endpoint);
    page = await browser.open(await linkOf(member));
  });
  after(async () => {
    await Promise.all([browser.close(), client.close()]);
    await member.kill9();
    assert.deepEqual(browser.problems, []);
  });

  test('an edit keeps mixed line endings and the spaces at the cursor', async () => {
    await edit('/app/ini', 'a=1\nport=1 \r\nb\rc\n');
    await keys('Control+Home', 'ArrowDown', 'End', 'Enter', 'x');
    await press(page, 'Review…');
    assert.equal(await save('/app/ini'), 'a=1\nport=1 \r\nx\r\nb\rc\n');
  });

  test('JSON is edited indented, a mistake is named in the review, and a conflict is merged', async () => {
    await edit('/app/json', '{"a": 1.0, "b": 2, "c": 3}');
    await keys('Control+Home', 'ArrowDown', 'End', 'Backspace', '5');
    await press(page, 'Review…');
    await sees(sheet().getByRole('alert'), 'This is no longer valid JSON.');
    await inspect(page, 'edit-not-json');
    await press(sheet(), 'Cancel');
    await editor().focus();
    await keys(',');
    await inspect(page, 'edit-indented');
    await press(page, 'Review…');
    await client.put('/app/json', '{"a": 1.0, "b": 2, "c": 4}');
    await press(sheet(), 'Save');
    await sees(sheet(), 'The two changes are on different lines.');
    await inspect(page, 'edit-merge');
    await press(sheet(), 'Merge both…');
    assert.equal(await save('/app/json'), '{"a": 1.05, "b": 2, "c": 4}');
    assert.equal(await page.getByTestId('drafts').count(), 0);
  });

  test('drafts outlive another screen and the session, and only those without secrets are stored', async () => {
    await edit('/app/draft', 'a');
    await page.keyboard.type('careful-');
    await edit('/registry/secrets/db', 'hunter2');
    await page.keyboard.type('private-');
    await visit(page, '#/keys?prefix=/app/');
    await press(page, 'New key');
    await editor().fill('brand-new');
    await keys('Escape');
    await sheet().waitFor({ state: 'detached' });
    await keys('3');
    await sees(page, 'What changed');
    await inspect(page, 'drafts');
    const stored: string = await page.evaluate('JSON.stringify([sessionStorage, localStorage])');
    assert.deepEqual(stored.match(/careful-|private-|hunter2|brand-new/g), ['careful-']);
    await page.evaluate(`fetch('api/logout', { method: 'POST', body: '{}', headers: { 'Content-Type': 'application/json',
      'X-Quoin-Session': sessionStorage.getItem('quoin-console /') } }).then(() => {})`);
    await sees(page, 'Your unsaved edits are kept in this tab.');
    await page.goto(await linkOf(member));
    await press(page, 'Continue the new key…');
    await sees(sheet(), 'brand-new');
    await keys('Escape');
    await page.getByTestId('drafts').getByRole('link', { name: '/registry/secrets/db' }).click();
    await sees(editor(), 'private-hunter2');
    page.once('dialog', (dialog) => void dialog.accept());
    await page.reload();
    assert.deepEqual(browser.problems.splice(0), ['a script opened a dialog: ']);
    await page.getByTestId('drafts').getByRole('link', { name: '/app/draft' }).click();
    await press(page, 'Review…');
    assert.equal(await save('/app/draft'), 'careful-a');
  });

  test('Changes and a restore show a change far into a large value', async () => {
    const routes = (upstream: string): string =>
      JSON.stringify({ routes: Array.from({ length: 9000 }, (_, i) => `route-${i}`), upstream });
    const pod = (name: string) => kubernetesObject(`${'x'.repeat(6000)}${name}`);
    for (const name of ['blue', 'green']) {
      await client.put('/big/routes', routes(name));
      await client.rpc.kv.put({ key: Buffer.from('/big/pod'), value: pod(name) });
    }
    await visit(page, '#/changes?prefix=/big/');
    await sees(page.getByTestId('revision').first(), /name: x+… [\d,]+ characters …x+green/);
    await sees(page.getByTestId('revision').nth(1), '"upstream": "green"');
    await inspect(page, 'changes-large');
    await press(page.getByTestId('revision').nth(1), 'Restore the previous value…');
    await sees(sheet().locator('.added'), '"upstream": "blue"');
    await keys('Escape');
  });

  test('a hit opens at its place, and a name is found as it is shown', async () => {
    const lines = Array.from({ length: 20_000 }, (_, i) => `k${i}: ${i % 9000 === 8999 ? 'Needle' : 'hay'}`);
    await client.put('/find/yaml', lines.join('\n'));
    await visit(page, '#/keys?find=needle&in=values');
    await page.getByRole('option').click();
    await sees(page.getByTestId('code'), 'k8999: Needle');
    await inspect(page, 'keys-find');
    await page.locator('.cm-line span', { hasText: /^k8999$/ }).waitFor();
    await press(page, 'Next match');
    await sees(page.getByTestId('code'), 'k17999: Needle');
    for (const key of ['/n/a\nb', '/n/a\\x0ab', '/n/t', '/n/t ']) await client.put(key, '');
    await visit(page, '#/keys');
    for (const shown of ['/n/a\\x0ab', '/n/a\\x5cx0ab', '/n/t\\x20']) {
      await page.getByRole('searchbox').fill(shown);
      await eventually(async () =>
        assert.deepEqual(await page.getByRole('option').allTextContents(), [shown]),
      );
    }
  });

  test('managedFields are folded until they are asked for', async () => {
    const metadata = { name: 'w', managedFields: [{ manager: 'kubectl-edit' }] };
    await client.put(
      '/registry/widgets/w',
      JSON.stringify({ apiVersion: 'v1', kind: 'Widget', metadata, on: 'no' }),
    );
    await visit(page, '#/keys?key=/registry/widgets/w');
    await sees(page, 'managedFields: […]');
    await inspect(page, 'keys-folded');
    await page.getByLabel('Show managedFields').check();
    await sees(page, 'manager: kubectl-edit');
  });
});
