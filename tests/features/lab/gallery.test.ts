/** A reader opens every scenario of the gallery by clicks alone, in both languages, and breaks the rules that can be. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { SCENARIOS } from '../../../web/lab/gallery/scenarios.ts';
import { eventTexts as eventsEnglish } from '../../../web/lab/i18n/en/events.ts';
import { galleryTexts as english } from '../../../web/lab/i18n/en/gallery.ts';
import { interfaceTexts as interfaceEnglish } from '../../../web/lab/i18n/en/interface.ts';
import { eventTexts as eventsChinese } from '../../../web/lab/i18n/zh-cn/events.ts';
import { galleryTexts as chinese } from '../../../web/lab/i18n/zh-cn/gallery.ts';
import { interfaceTexts as interfaceChinese } from '../../../web/lab/i18n/zh-cn/interface.ts';
import { eventually, skipUnless, WAIT_TIMEOUT_MS } from '../../support/harness/index.ts';
import { LabBrowser, type LabPage, type Language, labObstacle } from './page.ts';

const obstacle = labObstacle();
const skip = skipUnless(obstacle === undefined, obstacle ?? '');
const TEXTS: Readonly<Record<Language, Record<string, string>>> = { en: english, 'zh-CN': chinese };

/** Where the scenario of the last test would long have stopped. */
const BEYOND_MS = 4000;

let browser: LabBrowser;
before(async () => {
  if (skip === false) browser = await LabBrowser.start();
});
after(() => browser?.stop());

async function playToTheEnd(lab: LabPage, pauses: number, name: string): Promise<void> {
  await lab.fast();
  for (let pause = 1; pause <= pauses; pause++) {
    await lab.until('caption-bar', 'data-paused', 'true');
    await lab.screenshot(`gallery-${name}-pause-${pause}`);
    await lab.page.keyboard.press('ArrowRight');
  }
  await lab.until('caption-bar', 'data-ended', 'true');
}

for (const language of ['en', 'zh-CN'] as const) {
  test(`all scenarios in ${language}: opened, played, broken`, { skip }, async () => {
    const lab = await browser.open({ language });
    const texts = TEXTS[language];
    for (const { id, broken, fails, script, pausesMs = [] } of SCENARIOS) {
      await lab.click('open-gallery');
      await lab.click(`gallery-${id}`);
      await lab.until('caption-bar', 'data-scenario', id);
      assert.ok((await lab.text('caption-topic')).startsWith(texts[`gallery.${id}.title`]!), id);
      assert.equal(await lab.text('caption'), texts[`gallery.${id}.watch`], id);
      await playToTheEnd(lab, pausesMs.length, `${language}-${id}`);
      assert.equal(await lab.text('caption'), texts[`gallery.${id}.end`], id);
      const members = await lab.members();
      assert.ok(members.length >= script.size, id);
      assert.ok(
        members.some(({ role }) => role === 'leader'),
        `${id}: somebody leads in the end`,
      );
      const failed = await lab.violations();
      if (fails === undefined) assert.deepEqual(failed, [], id);
      else
        assert.ok(
          failed.some((name) => fails.some((known) => known === name)),
          `${id}: ${failed}`,
        );
      await lab.screenshot(`gallery-${language}-${id}`);
      if (broken === undefined) continue;
      await lab.click('scenario-break');
      await lab.until('caption-bar', 'data-broken', 'true');
      // It stops where the rule is seen to break, which may be before a pause.
      await lab.fast();
      const bar = lab.page.getByTestId('caption-bar');
      await eventually(async () => {
        if ((await bar.getAttribute('data-ended')) === 'true') return true;
        if ((await bar.getAttribute('data-paused')) === 'true') {
          await lab.page.keyboard.press('ArrowRight');
          await lab.fast();
        }
        return false;
      }, 2 * WAIT_TIMEOUT_MS);
      const seen = await lab.violations();
      assert.ok(
        seen.some((name) => broken.invariants.some((known) => known === name)),
        `${id}: ${seen}`,
      );
      await lab.screenshot(`gallery-${language}-${id}-broken`);
    }
    await lab.close();
  });
}

for (const language of ['en', 'zh-CN'] as const) {
  test(`the failover scenario says in ${language} that the write is proposed again, and why the election is early`, {
    skip,
  }, async () => {
    const lab = await browser.open({ language, hash: '#gallery=failover' });
    await lab.until('caption-bar', 'data-scenario', 'failover');
    await playToTheEnd(lab, 0, 'failover');
    assert.equal(await lab.page.getByTestId('client-state').textContent(), language === 'en' ? 'OK' : '成功');
    await lab.click('open-lab');
    await lab.click('client');
    await lab.page.locator('[data-step="repeated"] button').click();
    const texts = {
      en: { ...eventsEnglish, ...interfaceEnglish },
      'zh-CN': { ...eventsChinese, ...interfaceChinese },
    }[language];
    await lab.page.getByTestId('client-state').getByText(texts['client.repeated']).waitFor();
    const told = (await lab.page.getByTestId('event').allInnerTexts()).join('\n');
    assert.ok(told.includes(texts['trace.election-started-early']), told);
    assert.ok(told.includes(texts['trace.proposal-repeated'].replace('{lostTerm}', '2')), told);
    await lab.screenshot(`failover-${language}`);
    await lab.close();
  });
}

test('the red bar of figure 8 neither calls a held entry lost, nor misses a majority', { skip }, async () => {
  const lab = await browser.open({ hash: '#gallery=figure8!' });
  await lab.rushScenario();
  assert.equal(await lab.page.getByTestId('log-box').getByText('x=old').count(), 4);
  const text = await lab.text('violation');
  assert.match(text, /leader’s own term.*x=old/s);
  assert.doesNotMatch(text, /lost/);
  await lab.close();
});

test('a new cluster ends the scenario', { skip }, async () => {
  const lab = await browser.open({ hash: '#gallery=transfer' });
  await lab.until('caption-bar', 'data-scenario', 'transfer');
  await lab.click('open-lab');
  await lab.page.getByTestId('scenario-text').waitFor();
  await lab.click('open-new');
  await lab.click('start');
  await lab.page.getByTestId('scenario-text').waitFor({ state: 'detached' });
  await lab.fast();
  const timeMs = async (): Promise<number> =>
    Number(await lab.page.evaluate('window.__lab.session.view().timeMs'));
  await eventually(async () => (await timeMs()) >= BEYOND_MS);
  await lab.close();
});

test('no page contacted another origin, and none failed', { skip }, () => {
  assert.deepEqual(browser.foreign, []);
  assert.deepEqual(browser.errors, []);
});
