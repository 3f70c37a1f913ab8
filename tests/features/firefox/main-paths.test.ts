/** The main paths of the Lab and the console in Firefox, on the pages that a real member serves. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { type Browser, launch, type Page } from 'puppeteer-core';
import { connect } from '../../../src/programs/exports/client.ts';
import { encodeScript, LabRun, randomScript } from '../../../src/simulation/lab/index.ts';
import { COURSES } from '../../../web/lab/lessons/courses.ts';
import { findInPath, MemberProcess, skipUnless, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { CONSOLE_FLAG, linkOf } from '../console/browser.ts';

const executablePath = findInPath('firefox-esr') ?? findInPath('firefox');
const skip = skipUnless(executablePath !== undefined, 'there is no firefox in the PATH');

const id = (testId: string, rest = ''): string => `[data-testid="${testId}"]${rest}`;
const button = (name: string, within = ''): string =>
  `::-p-xpath(${within}//button[normalize-space()="${name}"])`;
const press = (page: Page, selector: string, count = 1) =>
  page.locator(selector).click({ delay: 100, count });
const sees = (page: Page, text: string) =>
  page.waitForFunction(`document.body.innerText.includes(${JSON.stringify(text)})`);

describe('in Firefox', { skip }, () => {
  let browser: Browser;
  let member: MemberProcess;
  before(async () => {
    member = await MemberProcess.launch('quoin', { flags: [CONSOLE_FLAG, '--console-write'] });
    browser = await launch({ browser: 'firefox', executablePath: executablePath! });
  });
  after(() => Promise.all([browser.close(), member.stop()]));

  async function open(t: TestContext, address: string): Promise<Page> {
    const page = await browser.newPage();
    const errors: unknown[] = [];
    page.on('pageerror', (error) => errors.push(error));
    page.setDefaultTimeout(WAIT_TIMEOUT_MS);
    t.after(async () => {
      await page.close();
      assert.deepEqual(errors, []);
    });
    await page.setViewport({ width: 1280, height: 800 });
    await page.goto(address);
    return page;
  }

  const openLab = (t: TestContext, fragment = '') => open(t, `${member.clientUrl}/lab/#${fragment}`);

  test('one key walks through the six steps', async (t) => {
    const page = await openLab(t, 'lesson=election');
    for (const lesson of COURSES[0]!.lessons) {
      await page.waitForSelector(`[data-lesson="${lesson.id}"][data-phase="ready"]`);
      for (const card of lesson.cards) {
        await page.keyboard.press('ArrowRight');
        await page.waitForSelector(`[data-card="${card.id}"]:not([data-phase="ready"])`);
        await page.evaluate('__lab.session.setSpeed(20)');
        await page.waitForSelector('[data-phase="explained"]');
      }
      await page.keyboard.press('ArrowRight');
    }
  });

  test('presses and a drawn line act on the running cluster', async (t) => {
    const page = await openLab(t);
    await page.waitForSelector('[data-role="leader"]');
    await press(page, id('open-lab'));
    await page.select(id('speed'), '1');
    await press(page, id('member', '[data-member="2"]'));
    await press(page, id('isolate'));
    await page.waitForSelector(id('stage', '[data-groups="2"]'));
    await press(page, id('heal'));
    await page.waitForSelector(id('stage', '[data-groups="1"]'));
    await press(page, id('put'));
    await page.waitForSelector(id('key-value', '[data-member="2"][data-key="x"]'));
    const { x, y, width, height } = (await (await page.$(id('stage')))!.boundingBox())!;
    await page.mouse.move(x + 2, y + 2);
    await page.mouse.down();
    for (const [right, down] of [
      [0.45, 0.01],
      [0.45, 0.99],
      [0.01, 0.99],
    ] as const)
      await page.mouse.move(x + right * width, y + down * height, { steps: 3 });
    await page.mouse.up();
    await page.waitForSelector(id('stage', '[data-groups="2"]'));
  });

  test('a link that Node.js has made ends with the same fingerprint', async (t) => {
    const run = await LabRun.create(randomScript(1));
    await run.runUntil({ ms: 3000 });
    const { event, hash, timeMs } = run.view();
    const page = await openLab(t, encodeScript(run.script(), { event, hash, timeMs, fromEvent: event - 5 }));
    await page.waitForSelector('[data-ended="true"]');
    await page.waitForSelector(id('foot', `[data-hash="${hash}"]`));
  });

  test('the console shows and edits a value, and a double click renames a whole prefix', async (t) => {
    await using client = connect(member.endpoint);
    await Promise.all(Array.from({ length: 300 }, (_, i) => client.put(`/old/${i}`, 'before')));
    const page = await open(t, await linkOf(member));
    await page.waitForSelector('nav');
    await page.evaluate('location.hash = "#/keys?key=/old/1"');
    await sees(page, 'before');
    await press(page, button('Edit'));
    await press(page, '>>> [contenteditable=true]:not([aria-readonly])');
    await page.keyboard.press('End');
    await page.keyboard.type('!');
    await press(page, button('Review…'));
    await press(page, button('Save', '//dialog'));
    await page.waitForSelector('dialog', { hidden: true });
    await page.evaluate('location.hash = "#/keys?prefix=/old/"');
    await sees(page, '300 keys');
    await press(page, button('Rename…'));
    await page.locator('dialog input').fill('/new/');
    await sees(page, '300 keys to rename.');
    await press(page, button('Rename', '//dialog'), 2);
    await sees(page, 'Renamed 300 keys.');
    assert.equal((await client.get('/new/1'))?.value, 'before!');
  });
});
