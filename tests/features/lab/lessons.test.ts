/** A lecturer walks through all guided steps with one key, in both languages, and the room sees what the captions say. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { lessonTexts as english } from '../../../web/lab/i18n/en/lessons.ts';
import { lessonTexts as chinese } from '../../../web/lab/i18n/zh-cn/lessons.ts';
import { COURSES } from '../../../web/lab/lessons/courses.ts';
import { skipUnless } from '../../support/harness/index.ts';
import { EXPECTATIONS, type Memory } from './expectations.ts';
import { LabBrowser, type LabPage, type Language, labObstacle } from './page.ts';

const PRESSES_MAX = 32;
const obstacle = labObstacle();
const skip = skipUnless(obstacle === undefined, obstacle ?? '');
const TEXTS: Readonly<Record<Language, Record<string, string>>> = { en: english, 'zh-CN': chinese };

let browser: LabBrowser;
before(async () => {
  if (skip === false) browser = await LabBrowser.start();
});
after(() => browser?.stop());

/** True if a text with placeholders may have become this one. */
function isTold(shown: string, text: string): boolean {
  const pattern = text.replace(/[.*+?^$()|[\]\\]/g, '\\$&').replace(/\{\w+\}/g, '\\S+');
  return new RegExp(`^${pattern}$`, 'su').test(shown.trim());
}

/** One press, and what it has changed on the picture. */
async function press(lab: LabPage, key: string, name: string): Promise<void> {
  const before = await lab.picture();
  await lab.page.keyboard.press(key);
  await lab.settled();
  assert.notDeepEqual(await lab.picture(), before, `${name}: something visible differs`);
}

const KEYS: Readonly<Record<Language, string>> = { en: 'ArrowRight', 'zh-CN': 'PageDown' };

for (const language of ['en', 'zh-CN'] as const) {
  for (const course of COURSES) {
    test(`the ${course.id} in ${language}, with one key`, { skip }, async () => {
      const lab = await browser.open({ language, hash: `#lesson=${course.lessons[0]!.id}` });
      const memory: Memory = {
        leader: 0,
        term: 0,
        index: 0,
        crashed: 0,
        lost: 0,
        formerLeader: 0,
        companion: 0,
      };
      const texts = TEXTS[language];
      let presses = 0;
      await lab.until('caption-bar', 'data-phase', 'ready');
      for (const lesson of course.lessons) {
        if (lesson !== course.lessons[0]) {
          await lab.page.keyboard.press(KEYS[language]);
          presses++;
          await lab.until('caption-bar', 'data-phase', 'ready');
        }
        assert.equal(await lab.text('caption'), texts[`lesson.${lesson.id}.intro`]);
        for (const card of lesson.cards) {
          const name = `${lesson.id}.${card.id}`;
          await press(lab, KEYS[language], name);
          presses++;
          await lab.until('caption-bar', 'data-card', card.id);
          const caption = await lab.text('caption');
          assert.ok(
            isTold(caption, texts[`lesson.${name}.caption`]!.replaceAll('*', '')),
            `${name} says: ${caption}`,
          );
          const seen = { members: await lab.members(), boxes: await lab.boxes(), page: lab };
          await EXPECTATIONS[name]?.(seen, memory);
          assert.deepEqual(await lab.violations(), []);
          await lab.screenshot(`lesson-${language}-${name}`);
        }
      }
      assert.ok(presses <= PRESSES_MAX, `${presses} presses`);
      await lab.close();
    });
  }
}

test('the focus stays on Next, and so does the button', { skip }, async () => {
  const lab = await browser.open();
  await lab.click('begin-write');
  await lab.until('caption-bar', 'data-phase', 'ready');
  const next = lab.page.getByTestId('next');
  const place = await next.boundingBox();
  for (const card of ['request', 'append', 'send']) {
    await lab.page.keyboard.press('Space');
    await lab.until('caption-bar', 'data-card', card);
    await lab.settled();
    assert.equal(await lab.page.evaluate('document.activeElement.dataset.testid'), 'next');
    assert.deepEqual(await next.boundingBox(), place);
  }
  await lab.page.keyboard.press('PageUp');
  await lab.until('caption-bar', 'data-card', 'append');
  await lab.close();
});

test('a lesson plays by itself, as fast as one likes', { skip }, async () => {
  const lab = await browser.open({ hash: '#lesson=write' });
  await lab.until('caption-bar', 'data-phase', 'ready');
  await lab.page.getByTestId('pace').selectOption('2');
  await lab.click('auto-play');
  await lab.until('caption-bar', 'data-card', 'copy');
  await lab.click('auto-play');
  await lab.close();
});

test('"more" has the explanation, and free play leaves a card and comes back to it', { skip }, async () => {
  const lab = await browser.open({ hash: '#lesson=write' });
  await lab.until('caption-bar', 'data-phase', 'ready');
  await lab.click('more');
  assert.equal(await lab.text('lesson-panel'), english['lesson.write.panel']);
  await lab.click('next');
  await lab.settled();
  assert.equal(await lab.text('lesson-because'), english['lesson.write.request.why']);
  assert.equal(await lab.page.getByTestId('inspector').getAttribute('data-selected'), 'member');
  const before = await lab.foot();
  await lab.click('lesson-free-play');
  await lab.click('play');
  await lab.fast();
  await lab.page.locator(`[data-testid="foot"]:not([data-event="${before.event}"])`).waitFor();
  await lab.click('play');
  await lab.click('lesson-return');
  await lab.until('caption-bar', 'data-phase', 'explained');
  assert.deepEqual(await lab.foot(), before);
  await lab.close();
});

test('no page contacted another origin, and none failed', { skip }, () => {
  assert.deepEqual(browser.foreign, []);
  assert.deepEqual(browser.errors, []);
});
