/**
 * Every screen of a member's console, as its users work with it, with axe on each. With QUOIN_SCREENSHOTS=FOLDER it also
 * saves each state for a desktop and a phone, in light and dark.
 */
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { AlarmAction, AlarmType } from '../../../src/rpc/wire/index.ts';
import { QUOIN_VERSION } from '../../../src/rpc/wire/version.ts';
import { ClusterProcess, eventually, MemberProcess, tempDir } from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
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
import { PAY, writeSampleData } from './sample-data.ts';

const HOSTILE = '<img src=x onerror=alert(1)>\u001b[2J\u202e';

describe('the console of a member', { skip: skipWithoutBrowser }, () => {
  let cluster: ClusterProcess;
  let browser: ConsoleBrowser;
  let page: Page;
  let client: ReturnType<typeof connect>;
  const sheet = () => page.getByTestId('sheet');
  const stored = async (key: string) => (await client.get(key))?.value;
  const type = async (text: string): Promise<void> => {
    await page.locator('[contenteditable=true]:not([aria-readonly])').click();
    await page.keyboard.press('ControlOrMeta+a');
    await page.keyboard.press('Delete');
    await page.keyboard.insertText(text);
  };
  before(async () => {
    const flags = [CONSOLE_FLAG, '--console-write', '--bcrypt-cost=4'];
    [cluster, browser] = await Promise.all([
      ClusterProcess.launch('quoin', { flags }),
      ConsoleBrowser.start(),
    ]);
    client = connect(cluster.members[0]!.endpoint);
    page = await browser.open(await linkOf(cluster.members[0]!));
  });
  after(async () => {
    await Promise.all([browser.close(), client.close()]);
    await cluster.stop();
    assert.deepEqual(browser.problems, []);
  });

  test('an empty store says so, and keys appear as they are written', async () => {
    await visit(page, '#/keys');
    await sees(page, 'No keys yet');
    await inspect(page, 'keys-empty');
    await writeSampleData(client);
    await page.getByRole('treeitem').first().waitFor();
  });

  test('the keyboard walks the tree, and JSON keeps its large numbers', async () => {
    await visit(page, '#/keys?prefix=/app/');
    await sees(page.getByRole('tree'), 'pay');
    await inspect(page, 'keys-prefix');
    await page.getByRole('tree').focus();
    for (let step = 0; step < 3; step++) await page.keyboard.press('ArrowDown');
    await sees(page.getByTestId('code').locator('.cm-content'), '12345678901234567890');
    await inspect(page, 'keys-json');
  });

  test('Kubernetes objects, binary and encrypted values are shown as what they are', async () => {
    await visit(page, '#/keys?key=/registry/pods/shop/web-1');
    await sees(page, 'image: nginx:1.27');
    assert.equal(await page.getByRole('button', { name: 'Edit' }).count(), 0);
    await inspect(page, 'keys-kubernetes');
    await visit(page, '#/keys?key=/app/logo');
    await sees(page, '89 50 4e 47 00 ff fe');
    await visit(page, '#/keys?key=/registry/configmaps/shop/tls');
    await sees(page, 'Kubernetes has encrypted this value');
    await visit(page, '#/keys?key=/registry/events/shop/web-99.17f99');
    await sees(page.getByRole('tree'), 'web-99.17f99');
  });

  test('a search says how much it has searched, and a secret needs Reveal', async () => {
    let resume = (): void => {};
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    await page.route('**/api/search', async (route) => {
      if (route.request().postDataJSON().start !== '') await resumed;
      await route.continue();
    });
    await visit(page, '#/keys?find=nginx*27&in=values');
    await sees(page, /[1-9]\d* so far, \d+% searched/);
    await inspect(page, 'keys-searching');
    await press(page, 'Stop');
    resume();
    await press(page, 'Continue');
    await sees(page, '640 found in all 648');
    await page.unroute('**/api/search');
    await visit(page, '#/keys?find=nginx*27&in=values&key=/registry/secrets/shop/db');
    await sees(page, 'This value is masked.');
    await inspect(page, 'keys-search-masked');
    await page.getByRole('searchbox').fill('hunter');
    await sees(page, 'None found in all 648');
    await press(page, 'Reveal');
    await sees(page, 'hunter2');
  });

  test("an edit shows its difference, and does not overwrite another's change unasked", async () => {
    await visit(page, '#/keys?key=/app/pay');
    await press(page, 'Edit');
    await type(PAY(70));
    await press(page, 'Review…');
    await sees(sheet(), '"limit": 70');
    await client.put('/app/pay', PAY(60));
    await press(sheet(), 'Save');
    await sees(sheet(), '"limit": 60');
    await inspect(page, 'edit-conflict');
    assert.equal(await stored('/app/pay'), PAY(60));
    await press(sheet(), 'Overwrite theirs');
    await sees(page, 'The key is saved.');
    await press(page, 'History');
    await sees(page.getByTestId('revision').first(), '"limit": 70');
    await inspect(page, 'keys-history');
    assert.equal(await stored('/app/pay'), PAY(70));
  });

  test('after a write without a response, the page reads the key and tells what it found', async () => {
    await visit(page, '#/keys?key=/app/flags');
    await sees(page, 'checkout: on');
    await press(page, 'Edit');
    await type('checkout: off');
    await press(page, 'Review…');
    let isDelivered = false;
    await page.route('**/api/put', async (route) => {
      if (isDelivered) await route.fetch();
      await route.abort();
    });
    await press(sheet(), 'Save');
    await sees(sheet(), /Outcome unknown.*The key is unchanged so far/);
    await inspect(page, 'edit-unknown');
    isDelivered = true;
    await press(sheet(), 'Save');
    await sheet().waitFor({ state: 'detached' });
    await page.unroute('**/api/put');
    assert.equal(await stored('/app/flags'), 'checkout: off');
  });

  test('a deleted prefix is restored', async () => {
    await visit(page, '#/changes?prefix=/app/');
    await sees(page, '214 keys in /app/v1/');
    await inspect(page, 'changes');
    await press(
      page.getByTestId('revision').filter({ hasText: '214 keys' }),
      'Restore the prefix to before this…',
    );
    await sees(sheet(), '214 to create, 0 to change, 0 to delete.');
    await sees(sheet(), 'This takes 2 transactions');
    await inspect(page, 'changes-restore');
    await press(sheet(), 'Restore');
    await sees(page, 'Restored 214 keys.');
    assert.equal(await stored('/app/v1/route-8'), 'backend-1');
  });

  test('a prefix is exported, deleted by typing its name, and imported', async () => {
    await visit(page, '#/keys?prefix=/app/');
    await press(page, 'Export…');
    const [download] = await Promise.all([page.waitForEvent('download'), press(sheet(), 'Download')]);
    await press(page, 'Delete…');
    await sees(sheet(), 'Delete 217 keys below /app/');
    assert.ok(await sheet().getByRole('button', { name: 'Delete' }).isDisabled());
    await inspect(page, 'delete-prefix');
    await sheet().getByRole('textbox').fill('/app/');
    await press(sheet(), 'Delete');
    await sees(page, 'Deleted.');
    await client.put('/app/pay', PAY(1));
    await press(page, 'Import…');
    const buffer = readFileSync(await download.path());
    await sheet().locator('input').setInputFiles({ name: 'app.json', mimeType: 'application/json', buffer });
    await sees(sheet(), '216 new, 1 changed, 0 equal.');
    await inspect(page, 'import');
    await press(sheet(), 'Import');
    await sees(page, 'Imported 217 keys.');
    const { kvs } = await client.rpc.kv.range({ key: Buffer.from('/app/logo') });
    assert.deepEqual([...kvs[0]!.value], [0x89, 0x50, 0x4e, 0x47, 0, 0xff, 0xfe]);
  });

  test('usage names prefixes, writers, watches and leases, and a compaction ends the history', async () => {
    await visit(page, '#/usage');
    await sees(page.getByTestId('prefixes'), 'registry/');
    await inspect(page, 'usage');
    await press(page, 'Compact…');
    await press(sheet(), 'Compact');
    await sees(page, 'The history is compacted.');
    await press(page, 'Writers');
    await eventually(async () => {
      await client.put('/hot/counter/1', 'x');
      assert.equal(await page.getByText('/hot/counter/').count(), 1);
    });
    await inspect(page, 'usage-writers');
    const watch = client.rpc.watch();
    watch.send({ createRequest: { key: Buffer.from('/services/'), rangeEnd: Buffer.from('/services0') } });
    await press(page, 'Watches');
    await sees(page, 'prefix /services/');
    await inspect(page, 'usage-watches');
    watch.cancel();
    await press(page, 'Leases');
    await sees(page, '/services/web/10.0.0.');
    await inspect(page, 'usage-leases');
    await visit(page, '#/changes?prefix=/services/');
    await sees(page, /History begins at revision/);
    await inspect(page, 'changes-compacted');
  });

  test('the overview and the members say what a failure would do, in both languages', async () => {
    await visit(page, '#/members');
    await sees(page, /If m\d stops, 2 of 3 keep running. Writes wait 1.0 to 2.0 s/);
    await inspect(page, 'members');
    await press(page.getByTestId('member-m3'), 'Remove…');
    await sees(sheet(), 'so the next failure stops the cluster');
    await inspect(page, 'members-remove');
    await page.keyboard.press('Escape');
    await sheet().waitFor({ state: 'detached' });
    await page.keyboard.press('1');
    await sees(page, '3 of 3 voting members respond');
    await inspect(page, 'overview');
    await press(page, '中文');
    await sees(page, '3 个投票成员中有 3 个响应');
    await inspect(page, 'overview-chinese');
    await press(page, 'EN');
  });

  test('markup and escapes in keys, values, names and errors stay text', async () => {
    await client.put(`/x/${HOSTILE}`, HOSTILE);
    await client.rpc.auth.userAdd({ name: HOSTILE, password: 'p' });
    const shown = '<img src=x onerror=alert(1)>\\x1b[2J\\xe2\\x80\\xae';
    const key = encodeURIComponent(`/x/${HOSTILE}`);
    for (const view of [
      `keys?key=${key}`,
      'keys?find=onerror',
      'changes?prefix=/x/',
      'usage?prefix=/x/',
      'access',
    ]) {
      await visit(page, `#/${view}`);
      await sees(page, shown);
      assert.equal(await page.locator('img').count(), 0, view);
    }
    await assert.rejects(page.evaluate('document.body.innerHTML = "<b>"'), /TrustedHTML/);
    browser.problems.splice(0, Infinity, ...browser.problems.filter((text) => !text.includes('TrustedHTML')));
  });

  test('with users, the link ends, and a user sees only what they may read', async () => {
    const lines = [
      'user add root:r',
      'user add ann:a',
      'role add dev',
      'role grant-permission dev read /app/p --prefix',
    ];
    for (const line of [...lines, 'user grant-role ann dev', 'auth enable']) {
      await run(...line.split(' '), `--endpoints=${cluster.members[0]!.endpoint}`);
    }
    await page.getByLabel('Password').fill('a');
    await page.getByLabel('User').fill('ann');
    await inspect(page, 'login');
    await press(page, 'Log in');
    await visit(page, '#/access?user=ann&key=/app/pay');
    await sees(page, 'The role dev may read: prefix /app/p.');
    await inspect(page, 'access');
    await visit(page, '#/keys?key=/app/flags');
    await sees(page, 'You lack read permission for /app/flags.');
    await sees(page.getByRole('tree'), 'pay');
    assert.deepEqual(await page.locator('.row-name').allTextContents(), ['/', 'app/', 'pay']);
    await inspect(page, 'keys-no-right');
  });

  test('a full quota is freed in three steps', async (t) => {
    const member = await MemberProcess.launch('quoin', {
      flags: [CONSOLE_FLAG, '--console-write', '--quota-backend-bytes=4000000'],
    });
    t.after(() => member.kill9());
    await using filler = connect(member.endpoint);
    await eventually(() => assert.rejects(filler.put('large', 'x'.repeat(300_000)), { reason: 'NO_SPACE' }));
    page = await browser.open(await linkOf(member));
    await sees(page, 'Writes are refused');
    await inspect(page, 'overview-full');
    await page.getByRole('link', { name: 'See what takes the space' }).click();
    await sees(page, 'Keys at this level');
    await inspect(page, 'usage-full');
    for (const [at, step] of ['Compact', 'Defragment', 'Disarm'].entries()) {
      await press(page, `${at + 1}. ${step}…`);
      await press(sheet(), step);
      await sheet().waitFor({ state: 'detached' });
    }
    await filler.put('after', '1');
  });

  test("the overview shows autopilot's actions and the state of backups", async (t) => {
    const archive = join(tempDir('console-backup'), 'archive');
    const member = await MemberProcess.launch('quoin', {
      flags: [CONSOLE_FLAG, '--autopilot', `--backup-url=${archive}`, '--backup-interval=200ms'],
    });
    t.after(() => member.kill9());
    await using admin = connect(member.endpoint);
    const { memberId } = (await admin.rpc.maintenance.status({})).header!;
    await admin.rpc.maintenance.alarm({ action: AlarmAction.ACTIVATE, alarm: AlarmType.NOSPACE, memberId });
    await page.close();
    page = await browser.open(await linkOf(member));
    await sees(page.getByTestId('events'), 'disarmed the NOSPACE alarm');
    await sees(page.getByTestId('backup'), 'has been uploaded');
    await sees(page.getByTestId('finding-backup-not-encrypted'), 'is not encrypted');
    await inspect(page, 'overview-automatic');
    await sees(page.getByTestId(`member-${member.name}`), `Quoin ${QUOIN_VERSION}`);
    // The member may create the folder again at any moment.
    await eventually(() => {
      rmSync(archive, { recursive: true, force: true });
      writeFileSync(archive, '');
      return true;
    });
    await sees(page.getByTestId('finding-backup-unrestorable'), 'ENOTDIR');
    await sees(page.getByTestId('backup'), 'cannot be restored');
  });
});
