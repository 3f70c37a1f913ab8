/** The Overview's table of slow requests. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect } from '../../../src/programs/exports/client.ts';
import { MemberProcess } from '../../support/harness/index.ts';
import { CONSOLE_FLAG, ConsoleBrowser, inspect, linkOf, sees, skipWithoutBrowser } from './browser.ts';

test('a slow request is shown with its client and its step, also on a phone', {
  skip: skipWithoutBrowser,
}, async (t) => {
  const member = await MemberProcess.launch('quoin', {
    flags: [CONSOLE_FLAG, '--warning-unary-request-duration=1us'],
  });
  t.after(() => member.kill9());
  const browser = await ConsoleBrowser.start();
  t.after(() => browser.close());
  await using client = connect(member.endpoint);
  await client.put('k', 'v');
  const page = await browser.open(await linkOf(member));
  const table = page.getByTestId('slow-requests');
  await sees(table, /^\s*Put\s*$/);
  await inspect(page, 'slow-requests');
  await page.setViewportSize({ width: 390, height: 664 });
  await sees(table, /^\s*127\.0\.0\.1:\d+$/);
  await sees(table, /syncing the log to the disk|busy or paused|applying changes|reading keys/);
  assert.deepEqual(browser.problems, []);
});
