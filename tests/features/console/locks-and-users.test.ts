/** Two tasks of an on-call engineer, done from the page alone: free a stuck lock, and give a new user read access. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess, type Program, skipWithoutServer } from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import {
  CONSOLE_FLAG,
  ConsoleBrowser,
  inspect,
  linkOf,
  press,
  sees,
  serveConsole,
  skipWithoutBrowser,
  visit,
} from './browser.ts';

describe('on call', { skip: skipWithoutBrowser }, () => {
  let browser: ConsoleBrowser;
  before(async () => {
    browser = await ConsoleBrowser.start();
  });
  after(async () => {
    await browser.close();
    assert.deepEqual(browser.problems, []);
  });

  /** Opens the console as `admin`, who has the root role: a member's own on Quoin, and the tool's on etcd. */
  async function open(t: TestContext, program: Program) {
    const flags = ['--bcrypt-cost=4', ...(program === 'quoin' ? [CONSOLE_FLAG, '--console-write'] : [])];
    const member = await MemberProcess.launch(program, { name: 'staging', flags });
    t.after(() => member.kill9());
    const endpoints = `--endpoints=${member.endpoint}`;
    for (const line of [
      'put /app/pay 1',
      'put /other 1',
      'user add root:r',
      'user add admin:a',
      'role add root',
      'user grant-role admin root',
      'auth enable',
    ])
      await run(...line.split(' '), endpoints);
    const tool = program === 'etcd' ? await serveConsole(endpoints, '--user=admin:a', '--write') : undefined;
    t.after(() => tool?.process.kill());
    const page = await browser.open(tool?.link ?? new URL(await linkOf(member)).origin);
    t.after(() => page.close());
    if (tool === undefined) await fill(page, { User: 'admin', Password: 'a' }, 'Log in');
    const as = (name: string, password: string) =>
      connect({ endpoints: [member.endpoint], user: { name, password } });
    return { page, sheet: page.getByTestId('sheet'), as };
  }

  async function fill(page: Page, fields: Record<string, string>, button: string): Promise<void> {
    const form = page.locator('form');
    for (const [name, text] of Object.entries(fields))
      await form.getByLabel(name, { exact: true }).fill(text);
    await press(form, button);
    await form.waitFor({ state: 'detached' });
  }

  test('a lock is found behind many leases without keys', async (t) => {
    const { page, as } = await open(t, 'quoin');
    await using client = as('root', 'r');
    await Promise.all(
      Array.from({ length: 255 }, (_, i) => client.rpc.lease.grant({ id: BigInt(i + 1), ttl: 3600 })),
    );
    await client.rpc.kv.put({ key: Buffer.from('/locks/deploy/ff'), lease: 0xffn });
    await visit(page, '#/usage');
    await press(page, 'Locks');
    await sees(page, 'The names come from 200 of 255 leases');
    assert.equal(await page.getByRole('link', { name: '/locks/deploy', exact: true }).count(), 1);
  });

  for (const program of ['quoin', 'etcd'] as const) {
    const options = { skip: skipWithoutServer(program) };

    test(`${program}: free a stuck lock`, options, async (t) => {
      const { page, sheet, as } = await open(t, program);
      await using client = as('root', 'r');
      const attach = (key: string, lease: bigint, value = '') =>
        client.rpc.kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease });
      // The holder's key is the older one, although it sorts last.
      for (const [id, who] of [
        [0xbn, 'worker-7'],
        [0xan, 'worker-2'],
      ] as const) {
        await client.rpc.lease.grant({ id, ttl: 3600 });
        await attach(`/locks/deploy/${id.toString(16)}`, id, who);
      }
      await visit(page, '#/usage');
      await press(page, 'Locks');
      await sees(page, 'Held, with 1 waiting.');
      const holder = page.getByRole('row').filter({ hasText: 'holder' });
      await sees(holder, 'worker-7');
      assert.match(await page.title(), /^staging \w{6} · Usage/);
      await inspect(page, `${program}-lock`);
      await page.setViewportSize({ width: 390, height: 664 });
      const cutOff = await page.evaluate(`[...document.querySelectorAll('.bar-session, .bar-user')]
        .filter((part) => part.scrollWidth > part.clientWidth).map((part) => part.textContent)`);
      assert.deepEqual(cutOff, []);
      await press(holder, 'Release…');
      await sees(sheet, 'Revoking it deletes 1 key:');
      await sees(sheet.getByTestId('cluster'), 'staging');
      await attach('/workers/7', 0xbn);
      await press(sheet, 'Revoke');
      await sees(sheet, 'so nothing was revoked');
      await sees(sheet, '/workers/7');
      await inspect(page, `${program}-revoke`);
      await press(sheet, 'Revoke');
      await sees(page, 'Revoked the lease, and deleted 2 keys.');
      await sees(holder, 'worker-2');
      assert.equal((await client.rpc.lease.timeToLive({ id: 0xbn })).ttl, -1);
      await holder.getByRole('link').click();
      await sees(page, 'See the holder and the queue');
    });

    test(`${program}: give a new user read access, and take it away`, options, async (t) => {
      const { page, sheet, as } = await open(t, program);
      const [ann, readers] = [page.getByTestId('user-ann'), page.getByTestId('role-readers')];
      await visit(page, '#/access?user=ann&key=/app/pay');
      await sees(page, 'There is no user ann.');
      await press(page, 'Add role…');
      await fill(page, { Name: 'readers' }, 'Add');
      await press(readers, 'Grant permission…');
      await inspect(page, `${program}-grant`);
      await fill(page, { Prefix: '/app/' }, 'Grant');
      await press(page, 'Add user…');
      await fill(page, { Name: 'ann', Password: 'first', 'Repeat the password': 'first' }, 'Add');
      await press(ann, 'Grant role…');
      await fill(page, {}, 'Grant');
      await sees(page, 'The role readers may read: prefix /app/.');
      await inspect(page, `${program}-access`);
      await press(ann, 'Password…');
      await fill(page, { Password: 'second', 'Repeat the password': 'second' }, 'Change');
      await using client = as('ann', 'second');
      await client.get('/app/pay');
      await assert.rejects(client.get('/other'), /permission denied/);
      await assert.rejects(client.put('/app/pay', '2'), /permission denied/);

      for (const [entry, button, why] of [
        ['user-root', 'Delete…', 'lock root out'],
        ['role-root', 'Delete…', 'lock root out'],
        ['user-admin', 'Revoke root', 'lock you out'],
      ] as const) {
        await press(page.getByTestId(entry), button);
        await sees(sheet, why);
        await page.keyboard.press('Escape');
      }
      const response = await page.evaluate(`fetch('api/changeAccess', {
        method: 'POST', body: '{"action":"delete-user","user":"admin"}',
        headers: { 'content-type': 'application/json', 'x-quoin-session': sessionStorage['quoin-console /'] },
      }).then((response) => response.text())`);
      assert.match(String(response), /would lock you out/);

      await press(readers, 'Revoke prefix /app/');
      await fill(page, {}, 'Revoke');
      await assert.rejects(client.get('/app/pay'), /permission denied/);
      await press(ann, 'Revoke readers');
      await fill(page, {}, 'Revoke');
      await sees(ann, 'The user has no role.');
      for (const [entry, name] of [
        [ann, 'ann'],
        [readers, 'readers'],
      ] as const) {
        await press(entry, 'Delete…');
        await fill(page, { [`To confirm, type ${name}`]: name }, 'Delete');
        await entry.waitFor({ state: 'detached' });
      }
    });
  }
});
