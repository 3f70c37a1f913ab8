/** Links of other releases, on the page that a real member serves. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { encodeSimLink } from '../../../src/simulation/lab/index.js';
import { simulate } from '../../../src/simulation/sim/index.js';
import { environment } from '../../simulated/sim/environment.js';
import { fragmentOf, payloadOf, RELEASED_LINKS } from '../../support/fixtures/lab-links.js';
import { eventually, MemberProcess, skipUnless } from '../../support/harness/index.js';
import { LabBrowser, type LabPage, type Language, labObstacle } from './page.js';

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

const hasLoadedFrozen = (lab: LabPage): Promise<boolean> =>
  lab.page.evaluate(
    `performance.getEntriesByType('resource').some(({ name }) => name.includes('release-0.5'))`,
  );

async function closeWithoutNotice(lab: LabPage): Promise<void> {
  assert.equal(await lab.page.getByTestId('story-notice').count(), 0);
  assert.deepEqual([browser.foreign, browser.errors], [[], []]);
  await lab.close();
}

for (const name of ['gallery=hasty', 'shared-2=1', 'gallery=failover', 'gallery=arbiter']) {
  const fragment = RELEASED_LINKS.get(name)!;
  const version = fragment.split('.')[0]!;
  test(`#${version} plays to its event and fingerprint`, { skip }, async () => {
    const lab = await open(fragment);
    await lab.until('caption-bar', 'data-kind', 'shared');
    await lab.fast();
    await lab.until('caption-bar', 'data-ended', 'true');
    const [event, hash] = payloadOf(fragment).e;
    assert.deepEqual(await lab.foot(), { event, hash });
    await lab.screenshot(version);
    await closeWithoutNotice(lab);
  });
}

test('an old and a new #sim= end with their fingerprints', { skip }, async () => {
  const { hash } = await simulate({ seed: 7, minutes: 0.02, ...environment });
  for (const [fragment, expected] of [
    ['sim=1,0.1,f4694fac', '3931d803ea6c895d'],
    [encodeSimLink(7, 0.02, 'test', { hash }), hash],
  ] as const) {
    const lab = await open(fragment);
    const isOver = `__lab.session.run().result !== undefined && !__lab.session.busy()`;
    await eventually(async () => assert.ok(await lab.page.evaluate(isOver)), 300_000);
    assert.equal(await lab.page.evaluate('__lab.session.run().hash'), expected);
    await closeWithoutNotice(lab);
  }
});

test('only an old link loads the frozen build, and a lesson leaves it', { skip }, async () => {
  const lab = await open('lesson=write');
  assert.equal(await hasLoadedFrozen(lab), false);
  for (const leave of [() => lab.page.evaluate('history.back()'), () => lab.click('begin-election')]) {
    await lab.until('caption-bar', 'data-phase', 'ready');
    await lab.page.evaluate(`location.hash = '${RELEASED_LINKS.get('gallery=failover')}'`);
    await lab.until('caption-bar', 'data-kind', 'shared');
    assert.equal(await hasLoadedFrozen(lab), true);
    await Promise.all([lab.page.waitForEvent('load'), leave()]);
    await lab.until('caption-bar', 'data-phase', 'ready');
    assert.equal(await hasLoadedFrozen(lab), false);
  }
  await lab.until('caption-bar', 'data-lesson', 'election');
  await closeWithoutNotice(lab);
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
