/** Two on-call tasks, done from the page alone: find who fills the database, and find and revert a bad change. */
import assert from 'node:assert/strict';
import type { ChildProcess } from 'node:child_process';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  MemberProcess,
  skipWithoutServer,
  sleep,
} from '../../support/harness/index.ts';
import { run } from '../ctl/doctor/diagnosis.ts';
import { ConsoleBrowser, inspect, press, sees, serveConsole, skipWithoutBrowser } from './browser.ts';

const USERS = [
  ...['user add root:r', 'user add deploy:d', 'user add batch:b', 'role add app'],
  ...[
    'role grant-permission app readwrite /app/ --prefix',
    'user grant-role deploy app',
    'user grant-role batch app',
  ],
];

for (const program of ['quoin', 'etcd'] as const) {
  describe(`on call with ${program}`, { skip: skipWithoutBrowser || skipWithoutServer(program) }, () => {
    const isQuoin = program === 'quoin';
    let member: MemberProcess;
    let browser: ConsoleBrowser;
    let tool: ChildProcess;
    let page: Page;
    let deploy: ReturnType<typeof connect>;
    let batch: ReturnType<typeof connect>;
    const go = (name: string) => page.getByRole('link', { name, exact: true }).first().click();
    const write = (entries: Record<string, string | undefined>) =>
      deploy.rpc.kv.txn({
        success: Object.entries(entries).map(([name, value]) => {
          const key = Buffer.from(`/app/config/${name}`);
          return value === undefined
            ? { requestDeleteRange: { key } }
            : { requestPut: { key, value: Buffer.from(value) } };
        }),
      });
    before(async () => {
      [member, browser] = await Promise.all([
        MemberProcess.launch(program, { flags: ['--bcrypt-cost=4'] }),
        ConsoleBrowser.start(),
      ]);
      const endpoints = [member.endpoint];
      for (const line of [...USERS, 'auth enable']) await run(...line.split(' '), `--endpoints=${endpoints}`);
      deploy = connect({ endpoints, user: { name: 'deploy', password: 'd' } });
      batch = connect({ endpoints, user: { name: 'batch', password: 'b' } });
      await write({ limit: '50', mode: 'safe', gone: 'x', again: 'x', other: 'old' });
      const served = await serveConsole(`--endpoints=${endpoints}`, '--user=root:r', '--write');
      tool = served.process;
      page = await browser.open(served.link);
    });
    after(async () => {
      tool.kill();
      await Promise.all([browser.close(), deploy.close(), batch.close()]);
      await member.kill9();
      assert.deepEqual(browser.problems, []);
    });

    test('a bad change of the last five minutes is found and undone alone', async () => {
      await page.getByTestId('headline').waitFor();
      await write({ limit: '5000', mode: 'risky', gone: undefined, again: undefined });
      for (const later of [{ other: 'new' }, { mode: 'fixed' }, { again: 'y' }, { again: undefined }])
        await write(later);
      await go('Changes');
      await page.getByLabel('Time').selectOption('Last 5 minutes');
      const bad = page.getByTestId('revision').filter({ hasText: '4 keys in /app/config/' });
      await sees(bad.locator('.added'), '5000');
      await sees(bad, /~\d\d:\d\d/);
      await (isQuoin ? sees(bad, 'by deploy') : sees(page, 'etcd does not record who made a change.'));
      if (!isQuoin) await sees(page, 'etcd records no times, and this console has observed it only since');
      await inspect(page, `${program}-last-minutes`);
      await press(bad, 'Undo only this…');
      await sees(page, '1 to create, 1 to change, 0 to delete.');
      await sees(page, 'Left alone, because of a later change: /app/config/mode, /app/config/again');
      await inspect(page, `${program}-undo-one`);
      await press(page.getByTestId('sheet'), 'Restore');
      await sees(page, 'Restored 2 keys.');
      const read = async (name: string) => (await deploy.get(`/app/config/${name}`))?.value;
      const values = await Promise.all(['limit', 'gone', 'mode', 'again', 'other'].map(read));
      assert.deepEqual(values, ['50', 'x', 'fixed', undefined, 'new']);
    });

    test('changes before the period are left out', async () => {
      await page.route('**/api/overview', async (route) => {
        const overview = await (await route.fetch()).json();
        await route.fulfill({ json: { ...overview, nowMs: overview.nowMs + 600_000 } });
      });
      await sees(page, 'Nothing has changed here in this period.');
      await page.getByLabel('Time').selectOption('Last hour');
      await sees(page, '4 keys in /app/config/');
      await page.unrouteAll({ behavior: 'ignoreErrors' });
    });

    test('a prefix that is being typed stays while the cluster changes', async () => {
      await go('Changes');
      const [field, slider] = [page.getByRole('textbox'), page.getByRole('slider')];
      await field.fill('/app/con');
      const { header } = await write({ limit: '60' });
      await eventually(async () => assert.equal(await slider.inputValue(), String(header!.revision)));
      assert.equal(await field.inputValue(), '/app/con');
    });

    test('the prefix that fills the database is found, and on Quoin its user and client', async () => {
      let jobs = 0;
      const fill = () => batch.put(`/app/jobs/${jobs++}`, 'x'.repeat(10_000));
      while (jobs < 50) await fill();
      await go('Usage');
      await sees(page.getByTestId('prefixes').getByRole('row').nth(1), 'jobs/');
      await inspect(page, `${program}-fills`);
      await press(page, 'Writers');
      await eventually(async () => {
        await fill();
        assert.match(
          await page.getByRole('row', { name: '/app/jobs/' }).innerText({ timeout: 200 }),
          isQuoin ? /batch/ : /–/,
        );
      });
      await sees(page.getByTestId('clients'), isQuoin ? 'batch' : 'etcd does not report its clients');
      await inspect(page, `${program}-writers`);
      await press(page, '中文');
      await page.getByRole('link', { name: '/app/jobs/' }).click();
      await sees(page, isQuoin ? '由 batch' : 'etcd 不记录变更由谁做出。');
      await inspect(page, `${program}-changes-of-prefix`);
    });

    // etcd records no users.
    if (!isQuoin) return;

    test('a user without the root role learns no other name', async () => {
      const range = { key: Buffer.from('/app/'), rangeEnd: Buffer.from('/app0') };
      const users = new Set<string>();
      for (let before = 0, isFirst = true; isFirst || before > 0; isFirst = false) {
        const { revisions, next } = await deploy.rpc.inspection.history({ ...range, before });
        for (const { user } of revisions) users.add(user);
        before = next;
      }
      assert.deepEqual([...users].sort(), ['', 'deploy']);
    });
  });
}

test('times stay known and the same after a member restarts', { skip: skipWithoutBrowser }, async (t) => {
  const cluster = await ClusterProcess.launch('quoin');
  t.after(() => cluster.stop());
  const [first, second] = cluster.members as [MemberProcess, MemberProcess];
  await using client = connect(second.endpoint);
  await client.put('k', 'v');
  // A member's start is known to the second, so the restart must fall into a later one.
  await sleep(2000);
  await first.stop();
  await first.start();
  const { link, process: tool } = await serveConsole(`--endpoints=${cluster.endpoints}`);
  t.after(() => tool.kill());
  const post = async (name: string, body: object, token = '') => {
    const headers = { 'Content-Type': 'application/json', 'X-Quoin-Session': token };
    const response = await fetch(new URL(`api/${name}`, link), {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    return (await response.json()) as { token: string; revisions: { atMs: number }[] };
  };
  const { token } = await post('login', { code: link.split('code=')[1] });
  const timeOf = async () =>
    (await post('history', { key: 'k', isPrefix: false, before: 0, after: 0 }, token)).revisions[0]!.atMs;
  await eventually(async () => {
    const times = new Set(await Promise.all(Array.from({ length: 9 }, timeOf)));
    assert.deepEqual([times.size, times.has(0)], [1, false]);
  });
});
