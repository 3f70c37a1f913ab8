/** Rename, copy, import, export and deletion from the page alone, on Quoin and on etcd. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess, skipWithoutServer } from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { ConsoleBrowser, inspect, press, sees, serveConsole, skipWithoutBrowser, visit } from './browser.ts';

for (const program of ['quoin', 'etcd'] as const) {
  describe(`keys on ${program}`, { skip: skipWithoutBrowser || skipWithoutServer(program) }, () => {
    let member: MemberProcess;
    let browser: ConsoleBrowser;
    let page: Page;
    let client: ReturnType<typeof connect>;
    let tool: Awaited<ReturnType<typeof serveConsole>>;
    const sheet = () => page.getByTestId('sheet');
    const look = (name: string) => inspect(page, `${program}-${name}`);
    const kvOf = async (key: string) => (await client.rpc.kv.range({ key: Buffer.from(key) })).kvs[0];
    const stored = async (key: string) => (await client.get(key))?.value;
    const countOf = async (prefix: string) =>
      (
        await client.rpc.kv.range({
          key: Buffer.from(prefix),
          rangeEnd: Buffer.from(`${prefix}~`),
          countOnly: true,
        })
      ).count;
    const fill = (prefix: string, keys: number) =>
      Promise.all(Array.from({ length: keys }, (_, i) => client.put(`${prefix}${1000 + i}`, `v${i}`)));
    const choose = (content: string | Buffer) =>
      sheet()
        .locator('input[type=file]')
        .setInputFiles({ name: 'f', mimeType: 'text/plain', buffer: Buffer.from(content as Buffer) });

    async function putLeased(key: string, value: string): Promise<bigint> {
      const { id } = await client.rpc.lease.grant({ ttl: 600 });
      await client.rpc.kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease: id });
      return id;
    }

    async function open(field: 'key' | 'prefix', name: string, button: string): Promise<void> {
      if (await sheet().count()) await press(sheet(), 'Close');
      await visit(page, `#/keys?${field}=${name}`);
      await sees(page.locator('.path'), name || 'All keys');
      await press(page, button);
    }

    /** Runs `action` while the page's second call of this name is on its way. */
    async function duringSecond(name: string, action: () => Promise<unknown>): Promise<void> {
      let calls = 0;
      await page.unrouteAll();
      await page.route(`**/api/${name}`, async (route) => {
        if (++calls === 2) await action();
        await route.continue();
      });
    }

    async function download(): Promise<Buffer> {
      await press(sheet(), 'Readable');
      const [file] = await Promise.all([page.waitForEvent('download'), press(sheet(), 'Download')]);
      await sheet().waitFor({ state: 'detached' });
      return readFileSync(await file.path());
    }

    before(async () => {
      [member, browser] = await Promise.all([
        MemberProcess.launch(program, { flags: ['--bcrypt-cost=4'] }),
        ConsoleBrowser.start(),
      ]);
      client = connect(member.endpoint);
      tool = await serveConsole(`--endpoints=${member.endpoint}`, '--write');
      page = await browser.open(tool.link);
    });
    after(async () => {
      tool.process.kill();
      await Promise.all([browser.close(), client.close(), member.kill9()]);
      assert.deepEqual(browser.problems, []);
    });

    test('a prefix is renamed in one transaction, with its leases, and overwrites only when asked', async () => {
      await Promise.all([fill('/pay/', 3), putLeased('/billing/1000', 'theirs')]);
      const lease = await putLeased('/pay/leader', 'a');
      await page.setViewportSize({ width: 390, height: 664 });
      await visit(page, '#/keys?prefix=/pay/');
      await page.getByRole('link', { name: 'Actions: /pay/' }).click();
      await look('prefix-actions');
      await press(page, 'Rename…');
      await page.setViewportSize({ width: 1440, height: 900 });
      await sheet().getByLabel('New prefix').fill('/billing/');
      await sees(sheet(), '3 keys to rename.');
      await sees(sheet(), /exist already: 1, such as \/billing\/1000.*1 key will then lose the lease/);
      await look('rename');
      await press(sheet(), 'Rename');
      await sees(sheet(), /Renamed 3 keys. Still under the old prefix.*: 1./);
      const [leader, other] = [await kvOf('/billing/leader'), await kvOf('/billing/1002')];
      assert.deepEqual([leader!.lease, leader!.modRevision], [lease, other!.modRevision]);
      assert.deepEqual([await stored('/pay/1000'), await stored('/billing/1000')], ['v0', 'theirs']);
      await sheet().getByRole('checkbox').check();
      await press(sheet(), 'Rename');
      await sees(page.locator('.path'), '/billing/');
      assert.deepEqual([await countOf('/pay/'), await stored('/billing/1000')], [0, 'v0']);
    });

    test('a long rename into its own prefix stops at a concurrent write or on request, and then goes on', async () => {
      await fill('/app/', 300);
      await open('prefix', '/app/', 'Rename…');
      await sheet().getByLabel('New prefix').fill('/app/v1/');
      await sees(sheet(), 'This takes 5 transactions');
      await duringSecond('move', () => client.put('/app/1070', 'newer'));
      await press(sheet(), 'Rename');
      await sees(sheet(), /A key changed after the preview.*the first 64 of 300/);
      await sees(sheet(), '236 keys to rename.');
      await duringSecond('move', async () => {
        await sees(sheet(), 'Written 64 of 236');
        await look('rename-running');
        await press(sheet(), 'Stop');
      });
      await press(sheet(), 'Rename');
      await sees(sheet(), 'Stopped. Keys renamed: the first 128 of 236.');
      assert.deepEqual([await countOf('/app/v1/'), await countOf('/app/')], [192, 300]);
      await press(sheet(), 'Rename');
      await sees(page, 'Renamed 108 keys.');
      assert.deepEqual([await countOf('/app/v1/1'), await stored('/app/v1/1070')], [300, 'newer']);
    });

    test('a copy neither chains nor overwrites a key that appears after the preview', async () => {
      await Promise.all([client.put('/a/b/x', '1'), client.put('/a/b/b/x', '2')]);
      await open('prefix', '/a/b/', 'Copy…');
      await sheet().getByLabel('New prefix').fill('/a/');
      await sees(sheet(), '/a/b/b/x would become /a/b/x');
      await open('key', '/a/b/x', 'Copy…');
      await sheet().getByLabel('New name').fill('/a/b');
      await sees(sheet(), '1 key to copy.');
      await client.put('/a/b', 'theirs');
      await press(sheet(), 'Copy');
      await sees(sheet(), 'No key has been written.');
      assert.equal(await stored('/a/b'), 'theirs');
      await sheet().getByRole('checkbox').check();
      await press(sheet(), 'Copy');
      await sees(page, 'Copied 1 key.');
      assert.deepEqual([await stored('/a/b'), await stored('/a/b/x')], ['1', '1']);
    });

    test('an import keeps a living lease, and drops an ended one only when asked', async () => {
      await client.put('/pg/config', '{}');
      const [leader, living] = [await putLeased('/pg/leader', 'pg1'), await putLeased('/pg/member', 'up')];
      await open('prefix', '/pg/', 'Export…');
      await look('export');
      const file = await download();
      await client.rpc.kv.deleteRange({ key: Buffer.from('/pg/'), rangeEnd: Buffer.from('/pg0') });
      await press(page, 'Import…');
      await choose(file.subarray(0, -5));
      await sees(sheet(), /Line 4, column \d+: The file ends before/);
      await choose(file);
      await sees(sheet(), '3 new, 0 changed, 0 equal.');
      await client.rpc.lease.revoke({ id: leader });
      await press(sheet(), 'Import');
      await sees(sheet(), /A lease ended after the preview.*No key has been written/);
      await sees(sheet(), 'the lease has ended: 1 key (/pg/leader)');
      await look('import-leases');
      await press(sheet(), 'Import');
      await sees(page, 'Imported 2 keys.');
      assert.deepEqual([await kvOf('/pg/leader'), (await kvOf('/pg/member'))!.lease], [undefined, living]);
      await press(page, 'Import…');
      await choose(file);
      await sheet().getByRole('checkbox').check();
      await press(sheet(), 'Import');
      await sees(page, 'Imported 1 key.');
      assert.equal((await kvOf('/pg/leader'))!.lease, 0n);
    });

    test('a new key gets a TTL and the bytes of a file, and an edit does not outlive the lease unasked', async () => {
      await open('prefix', '/ttl', 'New key');
      await choose(Buffer.from([0, 0xff, 0x0d, 0x0a]));
      await sheet().getByLabel('TTL').fill('600');
      await look('new-key');
      await press(sheet(), 'Create');
      await sees(page.getByTestId('key-name'), '/ttl');
      const { value, lease } = (await kvOf('/ttl'))!;
      assert.deepEqual(
        [[...value], (await client.rpc.lease.timeToLive({ id: lease })).grantedTtl],
        [[0, 0xff, 0x0d, 0x0a], 600],
      );
      await press(page, 'Upload…');
      await choose('mine');
      await client.delete('/ttl');
      await press(sheet(), 'Save');
      await sees(sheet(), 'Someone deleted this key');
      await press(sheet(), 'Overwrite theirs');
      await sees(page.locator('.keys-pane .cm-content'), 'mine');
      assert.equal((await kvOf('/ttl'))!.lease, lease);
      await press(page, 'Upload…');
      await choose('late');
      await client.rpc.lease.revoke({ id: lease });
      await press(sheet(), 'Save');
      await sees(sheet(), "The key's lease ended");
      assert.ok(await sheet().getByRole('button', { name: 'Save' }).isDisabled());
      await look('edit-lease-ended');
      await sheet().getByRole('checkbox').check();
      await press(sheet(), 'Save');
      await sheet().waitFor({ state: 'detached' });
      assert.equal(await stored('/ttl'), 'late');
    });

    test('putting back a value from before the lease needs a confirmation', async () => {
      await client.put('/owner', 'nobody');
      await putLeased('/owner', 'me');
      await open('key', '/owner', 'History');
      await press(page, 'Restore the previous value…');
      await sees(sheet(), 'have a lease now and had none then: 1');
      assert.ok(await sheet().getByRole('button', { name: 'Restore' }).isDisabled());
      await sheet().getByRole('checkbox').check();
      await press(sheet(), 'Restore');
      await sees(page, 'Restored 1 key.');
    });

    test('a busy prefix is deleted after a second confirmation', async () => {
      await fill('/hot/', 2);
      await open('prefix', '/hot/', 'Delete…');
      for (const [keys, button] of [
        [2, 'Delete'],
        [3, 'Delete anyway'],
      ] as const) {
        await sees(sheet(), `Delete ${keys} keys below /hot/`);
        await sees(sheet(), 'You can undo this');
        await client.put(`/hot/late-${keys}`, '');
        assert.ok(await sheet().getByRole('button', { name: button }).isDisabled());
        await sheet().getByRole('textbox').fill('/hot/');
        if (keys === 3) await look('delete-busy');
        await press(sheet(), button);
      }
      await sees(page, 'Deleted. 4 keys at revision');
      assert.equal(await countOf('/hot/'), 0);
    });

    test('an export explains a compaction, and needs few requests', async () => {
      await fill('/many/', 300);
      await open('prefix', '/many/', 'Export…');
      await duringSecond('export', async () =>
        client.rpc.kv.compact({ revision: (await client.put('/x', '')).revision }),
      );
      await press(sheet(), 'Download');
      await sees(sheet(), /compacted during the export.*No file was saved/);
      let requests = 0;
      page.on('request', (request) => request.url().endsWith('/export') && requests++);
      assert.equal(JSON.parse((await download()).toString()).keys.length, 300);
      assert.equal(requests, 3);
    });

    test('a deletion that the page cannot undo says so, and then gives the command', async () => {
      await fill('/large/', 2);
      await page.route('**/api/undoable', (route) => route.fulfill({ json: { fits: false } }));
      await open('prefix', '/large/', 'Delete…');
      await sees(sheet(), 'too much for the console to restore');
      await sheet().getByRole('textbox').fill('/large/');
      await press(sheet(), 'Delete');
      await sees(sheet(), /quoinctl undo \/large\/ --prefix --revision=\d+/);
    });

    test('a restricted user is offered only what they may do, and exports what they see', async () => {
      await Promise.all([client.put('/ro/a', 'read'), client.put('/rw/a', 'write')]);
      const grants = ['read /ro/', 'readwrite /rw/'].map(
        (grant) => `role grant-permission dev ${grant} --prefix`,
      );
      for (const line of [
        'user add root:r',
        'user add ann:a',
        'role add dev',
        ...grants,
        'user grant-role ann dev',
        'auth enable',
      ])
        await run(...line.split(' '), `--endpoints=${member.endpoint}`);
      tool.process.kill();
      await page.close();
      tool = await serveConsole(`--endpoints=${member.endpoint}`, '--write', '--user=ann:a');
      page = await browser.open(tool.link);
      await open('prefix', '', 'Export…');
      const keys = [
        { key: '/ro/a', value: 'read' },
        { key: '/rw/a', value: 'write' },
      ];
      assert.deepEqual(JSON.parse((await download()).toString()).keys, keys);
      const buttons = () => page.getByRole('button', { name: /^(Edit|Delete…|Rename…|Upload…)$/ });
      await visit(page, '#/keys?key=/rw/a');
      await buttons().nth(3).waitFor();
      await visit(page, '#/keys?key=/ro/a');
      await sees(page.locator('.cm-content'), 'read');
      assert.equal(await buttons().count(), 0);
      assert.doesNotMatch(await page.getByTestId('banner').innerText(), /rejects/);
      await open('key', '/rw/a', 'Delete…');
      await press(sheet(), 'Delete');
      await sees(page, 'Deleted.');
    });
  });
}
