/** The dialogs that write, while other clients write too and while the user changes their mind. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess, skipWithoutServer, tempDir } from '../../support/harness/index.ts';
import { ConsoleBrowser, hold, press, sees, serveConsole, skipWithoutBrowser, visit } from './browser.ts';

for (const program of ['quoin', 'etcd'] as const) {
  describe(`dialogs on ${program}`, { skip: skipWithoutBrowser || skipWithoutServer(program) }, () => {
    let member: MemberProcess;
    let browser: ConsoleBrowser;
    let page: Page;
    let client: ReturnType<typeof connect>;
    let tool: Awaited<ReturnType<typeof serveConsole>>;
    const sheet = () => page.getByTestId('sheet');
    const stored = async (key: string) => (await client.get(key))?.value;
    const grant = async () => (await client.rpc.lease.grant({ ttl: 600 })).id;
    const attach = (key: string, lease: bigint) => client.rpc.kv.put({ key: Buffer.from(key), lease });
    const rangeOf = (name: string) => ({ key: Buffer.from(`${name}/`), rangeEnd: Buffer.from(`${name}0`) });

    async function go(fragment: string): Promise<void> {
      if (await sheet().count()) await press(sheet(), 'Close');
      await visit(page, fragment);
    }

    async function open(field: 'key' | 'prefix', name: string, button: string, shown = name): Promise<void> {
      await go(`#/keys?${field}=${encodeURIComponent(name)}`);
      await page.locator('.path').filter({ hasText: shown }).waitFor();
      await press(page, button);
    }

    async function pick(path: string, text: string): Promise<void> {
      writeFileSync(path, text);
      const input = sheet().locator('input[type=file]');
      const [chooser] = await Promise.all([page.waitForEvent('filechooser'), input.click()]);
      await chooser.setFiles(path);
    }

    before(async () => {
      [member, browser] = await Promise.all([MemberProcess.launch(program), ConsoleBrowser.start()]);
      client = connect(member.endpoint);
      await client.put('/first', '');
      tool = await serveConsole(`--endpoints=${member.endpoint}`, '--write');
      page = await browser.open(tool.link);
    });
    after(async () => {
      tool.process.kill();
      await Promise.all([browser.close(), client.close(), member.kill9()]);
      assert.deepEqual(browser.problems, []);
    });

    test('consent to drop ended leases does not cover a lease that ends after the preview', async () => {
      const lease = await grant();
      const keys = [
        { key: '/pg/leader', value: 'pg1', lease: lease.toString(16) },
        { key: '/pg/old', value: 'x', lease: '1' },
      ];
      await open('prefix', '/pg/', 'Import…');
      await pick(join(tempDir('import'), 'keys.json'), JSON.stringify({ keys }));
      await sheet().getByRole('checkbox').check();
      await sees(sheet(), 'expiring with it: 1 key');
      await client.rpc.lease.revoke({ id: lease });
      await press(sheet(), 'Import');
      await sees(page, /A lease ended after the preview|Imported/);
      assert.equal(await stored('/pg/leader'), undefined);
      await sees(sheet(), 'the lease has ended: 2 keys');
      assert.equal(await sheet().getByRole('checkbox').isChecked(), false);
    });

    test('a file that is corrected and chosen again is read again', async () => {
      const path = join(tempDir('import'), 'keys.json');
      await open('prefix', '/file/', 'Import…');
      for (const value of ['wrong', 'right']) {
        await pick(path, JSON.stringify({ keys: [{ key: '/file/a', value }] }));
        await sees(sheet(), value);
      }
      await open('prefix', '/file/', 'New key');
      for (const value of ['wrong', 'right']) {
        await pick(path, value);
        await sees(sheet(), value);
      }
    });

    test('a new key is not created without the file that was too large', async () => {
      await open('prefix', '/large/', 'New key');
      await pick(join(tempDir('upload'), 'value'), 'x'.repeat(2_000_000));
      await sees(sheet(), 'The console writes values of up to');
      assert.ok(await sheet().getByRole('button', { name: 'Create' }).isDisabled());
    });

    test('a prefix with an invisible character is confirmed by typing what the dialog shows', async () => {
      await client.put('/idx\x01/a', '');
      await open('prefix', '/idx\x01/', 'Delete…', '/idx');
      const label = await sheet().locator('label.field').innerText();
      assert.equal(label.trim(), 'To confirm, type /idx\\x01/');
      await sheet().getByRole('textbox').fill('/idx\\x01/');
      await press(sheet(), 'Delete');
      await sees(page, 'Deleted. 1 key');
    });

    test('a busy key is deleted after a second confirmation', async () => {
      await client.put('/beat', '0');
      await open('key', '/beat', 'Delete…');
      for (const button of ['Delete', 'Delete anyway']) {
        assert.notEqual(await stored('/beat'), undefined);
        await client.put('/beat', button);
        await press(sheet(), button);
      }
      await sheet().waitFor({ state: 'detached' });
      assert.equal(await stored('/beat'), undefined);
    });

    test('a lease that keeps gaining keys is revoked after a second confirmation', async () => {
      const lease = await grant();
      await attach('/jobs/0', lease);
      await open('key', '/jobs/0', 'Lease…');
      await sees(sheet(), 'Revoking it deletes 1 key');
      await attach('/jobs/1', lease);
      await press(sheet(), 'Revoke');
      await sees(sheet(), 'Revoking it deletes 2 keys');
      await sheet().getByRole('checkbox').check();
      await attach('/jobs/2', lease);
      await press(sheet(), 'Revoke');
      await sees(page, 'Revoked the lease, and deleted 3 keys.');
    });

    test('a dialog stays until its write has ended, and then says how', async () => {
      await client.put('/slow', 'old');
      await client.put('/slow', 'new');
      await open('key', '/slow', 'History');
      await press(page, 'Restore the previous value…');
      const release = await hold(page, 'applyUndo');
      await press(sheet(), 'Restore');
      await page.keyboard.press('Escape');
      await client.put('/slow', 'newer');
      release();
      await sees(sheet(), '/slow changed after the preview');
    });

    async function type(text: string): Promise<void> {
      await page.locator('.cm-content[contenteditable=true]').click();
      await page.keyboard.press('End');
      await page.keyboard.type(text);
    }

    async function edit(key: string, text: string): Promise<void> {
      await open('key', key, 'Edit');
      await page.getByRole('button', { name: /^Review/ }).waitFor();
      await type(text);
      await page.getByRole('button', { name: /^Review/ }).click();
    }

    test('a deleted key is written again with a lease whose ID is negative', async () => {
      const key = Buffer.from('/negative');
      await client.rpc.lease.grant({ id: -26n, ttl: 600 });
      await attach('/negative', -26n);
      await edit('/negative', 'x');
      await client.rpc.kv.deleteRange({ key });
      await press(sheet(), 'Save');
      await press(sheet(), 'Overwrite theirs');
      await sheet().waitFor({ state: 'detached' });
      assert.equal((await client.rpc.kv.range({ key })).kvs[0]?.lease, -26n);
    });

    test('a long restore shows its progress, stops on request, and then goes on', async () => {
      await Promise.all(Array.from({ length: 300 }, (_, i) => client.put(`/many/${i}`, '')));
      await client.rpc.kv.deleteRange(rangeOf('/many'));
      await go('#/changes?prefix=/many/');
      await press(page, 'Restore the prefix to before this…');
      await sees(sheet(), 'This takes 3 transactions');
      const release = await hold(page, 'applyUndo');
      await press(sheet(), 'Restore');
      await sees(sheet(), 'Written 0 of 300');
      await Promise.all([
        page.waitForResponse((response) => response.request().postData()?.includes('"stop":true') === true),
        press(sheet(), 'Stop'),
      ]);
      release();
      await sees(sheet(), 'Stopped. Restored 128 keys.');
      await sees(sheet(), 'This takes 2 transactions');
      assert.equal((await client.rpc.kv.range(rangeOf('/many'))).count, 128);
      await press(sheet(), 'Restore');
      await sees(page, 'Restored 172 keys.');
    });

    test('a lock is found by its prefix as the tree shows it', async () => {
      const lease = await grant();
      await attach(`/locks/deploy/${lease.toString(16)}`, lease);
      await go('#/usage?tab=locks&lock=/locks/deploy/');
      await sees(page, 'Held, with 0 waiting.');
    });
  });
}
