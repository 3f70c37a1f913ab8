/** Three real members are killed, lose their majority and return. `npm run bench -- console` measures how soon the page says so. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import type { Page } from 'playwright-core';
import type { Overview } from '../../../src/admin/console/protocol.ts';
import { connect } from '../../../src/programs/exports/client.ts';
import {
  ClusterProcess,
  eventually,
  type MemberProcess,
  type Program,
  skipWithoutServer,
} from '../../support/harness/index.ts';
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

describe('an outage', { skip: skipWithoutBrowser }, () => {
  let browser: ConsoleBrowser;
  before(async () => {
    browser = await ConsoleBrowser.start();
  });
  after(async () => {
    await browser.close();
    assert.deepEqual(browser.problems, []);
  });

  async function launch(t: TestContext, program: Program, ...flags: string[]): Promise<ClusterProcess> {
    const cluster = await ClusterProcess.launch(program, { flags });
    t.after(() => cluster.stop());
    await using client = connect(cluster.members[0]!.endpoint);
    await client.put('/app/pay', 'limit 20');
    await client.put('/app/pay', 'limit 50');
    return cluster;
  }

  /** The leader may change again meanwhile, so the page is compared with whichever member leads. */
  async function seesLeader(cluster: ClusterProcess, page: Page, alive: number): Promise<void> {
    await eventually(async () => {
      const expected = `${alive} of 3 voting members respond, and ${(await cluster.leader()).name} leads.`;
      assert.match(await page.getByTestId('subline').innerText(), new RegExp(`^${expected}`));
    });
  }

  async function play(cluster: ClusterProcess, page: Page, name: string): Promise<void> {
    const [, second, third] = cluster.members as [MemberProcess, MemberProcess, MemberProcess];
    await cluster.lead(third);
    await seesLeader(cluster, page, 3);
    await third.kill9();
    await sees(page, 'silent for');
    await seesLeader(cluster, page, 2);
    await sees(page, 'Working, but the next failure stops it.');
    await inspect(page, `${name}-at-risk`);
    await second.kill9();
    await sees(page, 'Stopped: 1 of 3 respond, and 2 are needed.');
    await sees(page, 'You can still read the keys that m1 has');
    // Only the tool has a second route to the missing members, and so the evidence for this advice.
    await sees(page, name === 'member' ? 'check them from another host' : '--force-new-cluster');
    await inspect(page, `${name}-stopped`);
    await visit(page, '#/keys?key=/app/pay');
    await sees(page, 'limit 50');
    await sees(page, 'Keys come from m1 at revision 3, and may be old.');
    await page.getByRole('button', { name: 'Edit', exact: true, disabled: true }).waitFor();
    await inspect(page, `${name}-stopped-keys`);
    await visit(page, '#/overview');
    await cluster.start();
    await seesLeader(cluster, page, 3);
    await visit(page, '#/changes');
    await press(page, 'Restore the previous value…');
    await sees(page, '0 to create, 1 to change');
    await press(page.getByTestId('sheet'), 'Restore');
    await sees(page, 'Restored 1 key.');
  }

  test("through a member's own console, until that member is gone too", async (t) => {
    const cluster = await launch(t, 'quoin', CONSOLE_FLAG, '--console-write');
    const page = await browser.open(await linkOf(cluster.members[0]!));
    await play(cluster, page, 'member');
    await visit(page, '#/overview');
    await cluster.members[0]!.kill9();
    await sees(page, 'm1 does not respond. This information is');
    await sees(page, 'Open the console of m2');
    await inspect(page, 'member-gone');
    await page.close();
  });

  test('a preview stays as it is when the state of the cluster changes', async (t) => {
    const cluster = await launch(t, 'quoin', CONSOLE_FLAG, '--console-write');
    const page = await browser.open(await linkOf(cluster.members[0]!));
    await visit(page, '#/changes');
    await press(page, 'Restore the previous value…');
    await sees(page, '0 to create, 1 to change');
    const plans: string[] = [];
    page.on('request', (request) => request.url().endsWith('/planUndo') && plans.push(request.url()));
    await cluster.members[2]!.kill9();
    await sees(page, 'Working, but the next failure stops it.');
    await press(page.getByTestId('sheet'), 'Restore');
    await sees(page, 'Restored 1 key.');
    assert.deepEqual(plans, []);
    await page.close();
  });

  for (const program of ['etcd', 'quoin'] as const) {
    test(`through quoinctl console, with ${program} members`, {
      skip: skipWithoutServer(program),
    }, async (t) => {
      const cluster = await launch(t, program);
      const { link, process } = await serveConsole(`--endpoints=${cluster.endpoints}`, '--write');
      t.after(() => process.kill());
      const page = await browser.open(link);
      await play(cluster, page, program);
      await visit(page, '#/usage');
      await sees(page, program === 'etcd' ? 'History: not reported by etcd' : /History: \d+ B/);
      await visit(page, '#/keys?find=limit&in=values');
      await sees(page, '1 found in all 1');
      await visit(page, '#/overview');
      await cluster.stop();
      await sees(page, 'No member responds.');
      assert.equal(await page.getByTestId('backup').count(), 0);
      if (program === 'quoin') await inspect(page, 'unreachable');
      await page.close();
    });
  }

  test('a broken link is drawn, and its relay must not be stopped', async (t) => {
    const cluster = await launch(t, 'quoin', CONSOLE_FLAG);
    const page = await browser.open(await linkOf(cluster.members[0]!));
    await page.route('**/overview', async (route) => {
      const overview: Overview = await (await route.fetch()).json();
      const [a, b, c] = overview.members;
      const members = [
        { ...a, detours: [{ to: b.name, via: [c.name] }] },
        { ...b, detours: [{ to: a.name, via: [c.name] }] },
        { ...c, isRelay: true, votersWithout: 1 },
      ];
      await route.fulfill({ json: { ...overview, members } });
    });
    await page.locator('.ring-link.detour').waitFor({ state: 'attached' });
    assert.equal(await page.locator('.ring-link.broken').count(), 1);
    assert.doesNotMatch(await page.getByTestId('subline').innerText(), /survives/);
    await visit(page, '#/members');
    const [, b, c] = cluster.members.map(({ name }) => name).sort();
    await sees(page, `To ${b}, relayed by ${c}`);
    await sees(page, `Do not stop ${c}: it relays`);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  });
});
