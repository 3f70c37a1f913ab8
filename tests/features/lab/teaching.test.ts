/** What a lecturer relies on: the picture shows what the caption says, and keys and addresses keep working. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { COURSES } from '../../../web/lab/lessons/courses.js';
import { skipUnless } from '../../support/harness/index.js';
import { illegibleTexts } from './legibility.js';
import { LabBrowser, type LabPage, labObstacle } from './page.js';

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
  test(`on phones, every label of the ${course.id} can be read`, options, async () => {
    const lab = await browser.open({ hash: `#lesson=${course.lessons[0]!.id}`, reducedMotion: true });
    for (const lesson of course.lessons) {
      if (lesson !== course.lessons[0]) await lab.page.keyboard.press('PageDown');
      await lab.until('caption-bar', 'data-phase', 'ready');
      for (const card of lesson.cards) {
        const name = `${lesson.id}.${card.id}`;
        await advance(lab, 1, card.id);
        for (const [width, height] of [
          [320, 568],
          [390, 664],
        ] as const) {
          await lab.page.setViewportSize({ width, height });
          await lab.page.evaluate(
            'new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))',
          );
          assert.deepEqual(await illegibleTexts(lab), [], `${name} in ${width} by ${height}`);
        }
        const members = await lab.members();
        const highest = (['term', 'last'] as const).map((field) =>
          Math.max(...members.map((one) => one[field])),
        );
        if (name in NAMED) assert.deepEqual(highest, NAMED[name], name);
      }
    }
    await lab.close();
  });
}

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
