/** What a lecturer relies on: the picture shows what the caption says, and keys and addresses keep working. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { COURSES } from '../../../web/lab/lessons/courses.ts';
import { skipUnless } from '../../support/harness/index.ts';
import { illegibleTexts, signsWithoutPicture, unmarkedWrites } from './legibility.ts';
import { LabBrowser, type LabPage, labObstacle } from './page.ts';

const obstacle = labObstacle();
const options = { skip: skipUnless(obstacle === undefined, obstacle ?? '') };

let browser: LabBrowser;
before(async () => {
  if (options.skip === false) browser = await LabBrowser.start();
});
after(() => browser?.stop());

/** Goes on by some cards without waiting for their animations. */
async function advance(lab: LabPage, presses: number, card: string): Promise<void> {
  for (let press = 0; press < presses; press++) await lab.page.keyboard.press('PageDown');
  await lab.until('caption-bar', 'data-card', card);
  await lab.page.evaluate('__lab.session.rush()');
  await lab.settled();
}

async function begin(lab: LabPage, lesson: string): Promise<void> {
  await lab.click(`begin-${lesson}`);
  await lab.until('caption-bar', 'data-lesson', lesson);
  await lab.until('caption-bar', 'data-phase', 'ready');
}

test('on a phone, the logs are in sight, copies differ, and hidden keys are counted', options, async () => {
  const lab = await browser.open({ hash: '#lesson=write', width: 390, height: 664, reducedMotion: true });
  await lab.until('caption-bar', 'data-phase', 'ready');
  await advance(lab, 4, 'copy');
  const last = (await lab.page.getByTestId('log-row').last().boundingBox())!;
  assert.ok(last.y + last.height <= (await lab.page.locator('.caption-controls').boundingBox())!.y);
  assert.equal(await lab.page.locator('.logs .in-memory').count(), 2);
  assert.match(await lab.text('logs'), /✓ 3\/5/);
  await begin(lab, 'partition');
  const row = lab.page.getByTestId('log-row').first();
  assert.equal(await row.getByTestId('key-value').locator('visible=true').count(), 1);
  assert.equal(await row.getByTestId('more-keys').innerText(), '+2');
  assert.match(await lab.text('legend'), /announces its address/);
  const legend = (await lab.page.getByTestId('legend').locator('span').last().boundingBox())!;
  assert.ok(legend.y + legend.height <= (await lab.page.locator('.caption-controls').boundingBox())!.y);
  await lab.close();
});

async function resize(lab: LabPage, width: number, height: number): Promise<void> {
  await lab.page.setViewportSize({ width, height });
  await lab.page.evaluate(
    'new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))',
  );
}

/** The highest term and index, where a caption names them. */
const NAMED: Readonly<Record<string, readonly [term: number, index: number]>> = {
  'election.ask': [2, 5],
  'election.win': [2, 6],
  'election.heartbeat': [2, 11],
  'write.request': [2, 11],
  'crash.down': [3, 13],
  'crash.elected': [3, 13],
};

for (const course of COURSES) {
  test(
    `no card of the ${course.id} hides a write without a mark, or has a label that cannot be read`,
    options,
    async () => {
      const lab = await browser.open({ hash: `#lesson=${course.lessons[0]!.id}`, reducedMotion: true });
      for (const lesson of course.lessons) {
        if (lesson !== course.lessons[0]) await lab.page.keyboard.press('PageDown');
        await lab.until('caption-bar', 'data-phase', 'ready');
        for (const width of [1280, 390]) {
          await resize(lab, width, 800);
          assert.deepEqual(await unmarkedWrites(lab), [], `${lesson.id} at a width of ${width}`);
        }
        for (const card of lesson.cards) {
          const name = `${lesson.id}.${card.id}`;
          await advance(lab, 1, card.id);
          for (const [width, height] of [
            [1280, 800],
            [320, 568],
            [390, 664],
          ] as const) {
            await resize(lab, width, height);
            const place = `${name} in ${width} by ${height}`;
            await lab.screenshot(`${name}-${width}`);
            assert.deepEqual(await unmarkedWrites(lab), [], place);
            assert.deepEqual(await signsWithoutPicture(lab), [], place);
            if (width < 1280) assert.deepEqual(await illegibleTexts(lab), [], place);
            if (card.sign) assert.equal(await lab.page.locator(`[data-sign=${card.sign}]`).count(), 1, place);
            if (name === 'return.restart' && width > 320)
              assert.match(
                await lab.page.getByTestId('log-row').last().innerText(),
                /hello=world\s+hello=lost/,
                place,
              );
          }
          const members = await lab.members();
          const highest = (['term', 'last'] as const).map((field) =>
            Math.max(...members.map((one) => one[field])),
          );
          if (name in NAMED) assert.deepEqual(highest, NAMED[name], name);
        }
      }
      await lab.close();
    },
  );
}

test('a mark leads to the writes that it stands for', options, async () => {
  const lab = await browser.open({ hash: '#lesson=return', width: 390, height: 664, reducedMotion: true });
  await lab.until('caption-bar', 'data-phase', 'ready');
  const row = lab.page.getByTestId('log-row').first();
  for (const [side, write] of [
    ['earlier', 'hello=world'],
    ['later', 'shape=round'],
  ] as const) {
    for (let turns = 0; (await row.getByTestId('log-box').getByText(write).count()) === 0; turns++) {
      assert.ok(turns < 4, write);
      await row.getByTestId(`hidden-${side}`).click();
    }
  }
  await lab.close();
});

test('free play says why a leader holds a write, and what became of it', options, async () => {
  const lab = await browser.open({ width: 1280, height: 800, reducedMotion: true });
  await lab.until('member', 'data-role', 'leader');
  await lab.click('open-lab');
  const actions = [
    { atMs: 1100, action: { kind: 'campaign', member: 1 } },
    {
      atMs: 2000,
      action: {
        kind: 'partition',
        groups: [
          [1, 2],
          [3, 4, 5],
        ],
      },
    },
    { atMs: 5000, action: { kind: 'put', via: 1, key: 'x', value: '1' } },
    { atMs: 5100, action: { kind: 'put', via: 3, key: 'x', value: '2' } },
    { atMs: 5600, action: { kind: 'read', via: 2, key: 'x', serializable: true } },
    { atMs: 6000, action: { kind: 'heal-all' } },
  ];
  const script = `{ ...__lab.labScript(1, 5, { preVote: false, checkQuorum: false }), actions: ${JSON.stringify(actions)} }`;
  await lab.page.evaluate(`__lab.session.load(${script}, { untilMs: 5900 })`);
  assert.match(await lab.text('held'), /^Leader 1 has not heard from a majority.*x = 1.*can overwrite/);
  const stale = lab.page.locator('.operation-status.status-stale');
  assert.ok(
    await stale.evaluate((status) => status.scrollWidth <= status.clientWidth),
    'the word "stale" is whole',
  );
  await lab.screenshot('held');
  const path = async (): Promise<string> => {
    await lab.page.evaluate('__lab.session.select({ kind: "operation", id: 1 })');
    return lab.page.locator('.path').innerText();
  };
  assert.doesNotMatch(await path(), /forwarded/);
  await lab.page.evaluate(`__lab.session.load(${script}, { untilMs: 7000 })`);
  assert.match(await path(), /held back: this leader had not heard from a majority.*forwarded/s);
  assert.equal(await lab.page.getByTestId('held').count(), 0);
  await lab.close();
});

test(
  'the keyboard gets from Put to Play, and keeps its place on the way back to the step',
  options,
  async () => {
    const lab = await browser.open({ hash: '#lesson=return', reducedMotion: true });
    await lab.until('caption-bar', 'data-phase', 'ready');
    await lab.click('open-lab');
    await lab.page.getByTestId('put').focus();
    for (
      let presses = 0;
      (await lab.page.evaluate('document.activeElement.dataset.testid')) !== 'play';
      presses++
    ) {
      assert.ok(presses < 20);
      await lab.page.keyboard.press('Tab');
    }
    await lab.page.getByTestId('lesson-return').press('Enter');
    await lab.page.locator('[data-testid="next"]:focus').waitFor();
    await lab.click('language-zh-CN');
    await lab.click('open-share');
    assert.match(await lab.page.getByTestId('share-link').inputValue(), /\?lang=zh-CN#lesson=return$/);
    await lab.close();
  },
);

test('a linearizable read is drawn, after a reload and a choice of pace', options, async () => {
  const lab = await browser.open({ hash: '#lesson=election', reducedMotion: true });
  await begin(lab, 'linearizable');
  await lab.page.reload();
  await lab.until('caption-bar', 'data-phase', 'ready');
  await lab.page.getByTestId('pace').focus();
  const steps = (): Promise<string[]> => lab.page.locator('.read-steps strong').allInnerTexts();
  await advance(lab, 1, 'ask');
  assert.equal(await lab.page.getByTestId('pace').inputValue(), '1');
  assert.deepEqual(await steps(), ['entry 9', '1 of 3', '8']);
  assert.equal(await lab.page.locator('.log-cell.read-index').count(), 3);
  await advance(lab, 1, 'round');
  assert.equal(await lab.page.locator('.read-round[data-confirmed="true"]').count(), 1);
  await advance(lab, 1, 'index');
  assert.equal((await steps())[2], '8 < 9: waits');
  await advance(lab, 1, 'wait');
  assert.equal((await steps())[2], '9 ≥ 9');
  await advance(lab, 1, 'answer');
  await lab.page.keyboard.press('PageDown');
  await lab.until('caption-bar', 'data-kind', 'free');
  assert.equal(new URL(lab.page.url()).hash, '');
  assert.deepEqual(browser.errors, []);
  await lab.close();
});
