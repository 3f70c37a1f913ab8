/** On a phone, upright or on its side, every control fits, and what a tap opens or changes is in sight. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Locator } from 'playwright-core';
import { skipUnless } from '../../support/harness/index.ts';
import { cutOffControls } from './legibility.ts';
import { LabBrowser, type LabPage, labObstacle } from './page.ts';

const obstacle = labObstacle();
const skip = skipUnless(obstacle === undefined, obstacle ?? '');
const SMALL = { width: 320, height: 568, hasTouch: true };
const UPRIGHT = { width: 390, height: 720, hasTouch: true };
const ON_ITS_SIDE = { width: 720, height: 390, hasTouch: true };

let browser: LabBrowser;
before(async () => {
  if (skip === false) browser = await LabBrowser.start();
});
after(() => browser?.stop());

/** Asserts that an element is on the screen without scrolling, and that no bar or sheet lies over it. */
async function assertInSight(lab: LabPage, target: string | Locator): Promise<void> {
  const locator = typeof target === 'string' ? lab.page.getByTestId(target) : target;
  const { x, y, width, height } = (await locator.boundingBox())!;
  const screen = lab.page.viewportSize()!;
  const name = `${locator} at a width of ${screen.width}`;
  assert.ok(x >= 0 && y >= 0 && x + width <= screen.width && y + height <= screen.height, name);
  const isCovered = await locator.evaluate(
    (element, [left, bottom]) => {
      const bars = '.caption-controls, .drawers, .inspector-place, .time-place';
      return element.ownerDocument.elementFromPoint(left, bottom).closest(bars) !== element.closest(bars);
    },
    [x + width / 2, y + height - 1],
  );
  assert.ok(!isCovered, name);
}

test('the caption, Next and all five logs are in sight', { skip }, async () => {
  for (const screen of [SMALL, ON_ITS_SIDE]) {
    const lab = await browser.open({ ...screen, hash: '#lesson=return' });
    await lab.until('caption-bar', 'data-phase', 'ready');
    for (const target of ['caption', 'next', lab.page.getByTestId('log-row').last()])
      await assertInSight(lab, target);
    await lab.close();
  }
});

/** The writes that the last caption of a scenario speaks of. */
const NAMED_WRITES = {
  arbiter: 'x=1',
  figure8: 'x=old',
  oneWay: 'x=unheard',
  unsynced: 'x=kept',
  shorterLog: 'x=kept',
  hasty: 'x=alone',
  evenSize: 'b=two down',
};

test('a scenario ends with the write that its caption names in the logs', { skip }, async () => {
  const lab = await browser.open(SMALL);
  const hidden: string[] = [];
  for (const [id, write] of Object.entries(NAMED_WRITES)) {
    await lab.page.evaluate(`location.hash = 'gallery=${id}'`);
    await lab.until('caption-bar', 'data-scenario', id);
    await lab.rushScenario();
    if ((await lab.page.getByTestId('log-box').getByText(write).count()) === 0) hidden.push(id);
  }
  assert.deepEqual(hidden, []);
  await lab.close();
});

test('no control is cut off', { skip }, async () => {
  for (const screen of [SMALL, { width: 1280, height: 800 }]) {
    const lab = await browser.open({ ...screen, hash: '#gallery=shorterLog' });
    await lab.rushScenario();
    for (const button of ['more', 'open-lab', ...(screen === SMALL ? ['drawer-time'] : []), 'open-share']) {
      await lab.press(button);
      assert.deepEqual(await cutOffControls(lab), [], `after ${button} at a width of ${screen.width}`);
    }
    await lab.close();
  }
});

test('a tap on a member shows its buttons next to the stage, until another run begins', {
  skip,
}, async () => {
  for (const screen of [UPRIGHT, ON_ITS_SIDE]) {
    const lab = await browser.open(screen);
    await lab.until('member', 'data-role', 'leader');
    await lab.member(3).tap();
    for (const target of ['crash', 'isolate', lab.member(3)]) await assertInSight(lab, target);
    await lab.page.getByTestId('begin-write').tap();
    await lab.until('caption-bar', 'data-phase', 'ready');
    await assertInSight(lab, lab.page.getByTestId('log-row').last());
    await lab.page.getByTestId('more').tap();
    await assertInSight(lab, lab.page.getByTestId('lesson-more').getByRole('heading'));
    await lab.close();
  }
});

// A finger on the stage draws and does not scroll, so the stage must not fill the screen.
test('on its side, the Lab has its controls and sheets next to the stage', { skip }, async () => {
  const lab = await browser.open(ON_ITS_SIDE);
  await lab.until('member', 'data-role', 'leader');
  await lab.page.getByTestId('open-lab').tap();
  for (const target of ['stage', 'put', lab.page.getByTestId('log-row').last()])
    await assertInSight(lab, target);
  await lab.member(3).tap();
  for (const target of ['crash', lab.member(3)]) await assertInSight(lab, target);
  await lab.close();
});

test('the sheet of time leaves the logs in sight, and its buttons have room for a finger', {
  skip,
}, async () => {
  for (const screen of [UPRIGHT, ON_ITS_SIDE]) {
    const lab = await browser.open(screen);
    await lab.until('member', 'data-role', 'leader');
    const assertRoomy = async (button: string): Promise<void> => {
      const { width, height } = (await lab.page.getByTestId(button).boundingBox())!;
      assert.ok(width >= 44 && height >= 44, `${button} has ${width} by ${height}`);
    };
    if (screen === UPRIGHT) await assertRoomy('begin-write');
    for (const button of ['open-lab', 'drawer-time']) await lab.page.getByTestId(button).tap();
    await lab.screenshot(`time-${screen.width}`);
    for (const row of await lab.page.getByTestId('log-row').all()) await assertInSight(lab, row);
    await assertRoomy('step');
    await lab.close();
  }
});

test('no page failed', { skip }, () => assert.deepEqual(browser.errors, []));
