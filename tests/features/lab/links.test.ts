/** Links of other releases, on the page that a real member serves. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { encodeSimLink } from '../../../src/simulation/lab/index.ts';
import { simulate } from '../../../src/simulation/sim/index.ts';
import { environment } from '../../simulated/sim/environment.ts';
import { fragmentOf, linksOf } from '../../support/fixtures/lab-links.ts';
import { eventually, MemberProcess, skipUnless } from '../../support/harness/index.ts';
import { LabBrowser, type LabPage, type Language, labObstacle } from './page.ts';

const obstacle = labObstacle();
const skip = skipUnless(obstacle === undefined, obstacle ?? '');

let browser: LabBrowser;
let member: MemberProcess;
before(async () => {
  if (skip !== false) return;
  member = await MemberProcess.launch('quoin');
  browser = await LabBrowser.start();
});
after(async () => {
  await browser?.stop();
  await member?.stop();
});

const open = (fragment: string, language: Language = 'en'): Promise<LabPage> =>
  browser.open({ base: `${member.clientUrl}/lab`, hash: `#${fragment}`, language });

test('a link of the last release plays to its end', { skip }, async () => {
  const lab = await open(linksOf('0.9')[0]![1]);
  await lab.until('caption-bar', 'data-kind', 'shared');
  await lab.fast();
  await lab.until('caption-bar', 'data-ended', 'true');
  assert.deepEqual([browser.foreign, browser.errors], [[], []]);
  await lab.close();
});

test('#sim= ends with its fingerprint', { skip }, async () => {
  const { hash } = await simulate({ seed: 7, minutes: 0.02, ...environment });
  const lab = await open(encodeSimLink(7, 0.02, 'test', { hash }));
  const isOver = `__lab.session.run().result !== undefined && !__lab.session.busy()`;
  await eventually(async () => assert.ok(await lab.page.evaluate(isOver)), 300_000);
  assert.equal(await lab.page.evaluate('__lab.session.run().hash'), hash);
  assert.equal(await lab.page.getByTestId('story-notice').count(), 0);
  assert.deepEqual([browser.foreign, browser.errors], [[], []]);
  await lab.close();
});

test('a link that can no longer be played says so in each language', { skip }, async () => {
  for (const [language, text] of [
    ['en', /earlier release.*can no longer be played/],
    ['zh-CN', /较早版本.*已无法播放/],
  ] as const) {
    const lab = await open('lab=4.00000000.abc', language);
    assert.match(await lab.text('story-notice'), text);
    await lab.screenshot(`outdated-${language}`);
    await lab.close();
  }
});

test('a link of another release plays to its end, under a notice in each language', { skip }, async () => {
  const fragment = fragmentOf({ r: '9.1.0', s: 1, n: 3, e: [10, '0123456789abcdef', 3000] });
  for (const [language, text] of [
    ['en', /made by Quoin 9\.1\.0.*may differ/],
    ['zh-CN', /由 Quoin 9\.1\.0 生成.*可能不同/],
  ] as const) {
    const lab = await open(fragment, language);
    assert.match(await lab.text('story-notice'), text);
    await lab.fast();
    await lab.until('caption-bar', 'data-ended', 'true');
    assert.ok((await lab.foot()).event > 10);
    await lab.screenshot(`other-release-${language}`);
    await lab.close();
  }
});
