/** The Lab's page: its size, accessibility, width, keys and origins. `npm run bench -- lab` measures its speed. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { encodeSimLink } from '../../../src/simulation/lab/index.ts';
import { eventually, REPOSITORY_ROOT } from '../../support/harness/index.ts';
import { LabBrowser, type LabPage, labObstacle } from './page.ts';

/** Most of it is the member's own code. The limit catches a library that gets in by mistake. */
const BUNDLE_BYTES_MAX = 485_000;

const obstacle = labObstacle();
if (obstacle !== undefined && process.env['QUOIN_REQUIRE_ALL'] === '1') throw new Error(obstacle);
const skip = obstacle ?? false;

let browser: LabBrowser;
before(async () => {
  if (obstacle === undefined) browser = await LabBrowser.start();
});
after(async () => {
  if (obstacle === undefined) await browser.stop();
});

/** A cluster with a leader, a crashed member and some entries; made by clicks in the laboratory. */
async function makeTrouble(lab: LabPage): Promise<void> {
  for (let i = 0; i < 40; i++) {
    if ((await lab.members()).some((member) => member.role === 'leader')) break;
    await lab.click('next-mark');
  }
  for (let i = 0; i < 6; i++) await lab.click('next-mark');
  await lab.click('put');
  await lab.click('next-mark');
  await lab.page.locator('[data-testid="log-row"][data-member="2"] .log-member').click();
  await lab.click('crash');
  await lab.until('member', 'data-state', 'down');
}

test('the bundle is small', { skip }, () => {
  const folder = join(REPOSITORY_ROOT, 'dist', 'lab');
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  const sizes = files.map((file) => gzipSync(readFileSync(join(file.parentPath, file.name))).length);
  const bytes = sizes.reduce((sum, size) => sum + size, 0);
  console.log(`the Lab's bundle: ${bytes} bytes gzipped in ${files.length} files`);
  assert.ok(bytes < BUNDLE_BYTES_MAX);
});

test('there are no accessibility violations, on desktop or phone, in light or dark mode', {
  skip,
}, async () => {
  const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
  const problems: string[] = [];
  for (const width of [1440, 390]) {
    for (const theme of ['light', 'dark'] as const) {
      const lab = await browser.open({ width, height: 844, theme });
      const look = async (what: string): Promise<void> => {
        const found = (await lab.page.evaluate(
          `axe.run(document, { runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa'] }).then(({ violations }) =>
            violations.map(({ id, impact, nodes }) => impact + ' ' + id + ': ' + nodes[0].html.slice(0, 200)))`,
        )) as string[];
        problems.push(...found.map((line) => `${width} ${theme} ${what}: ${line}`));
      };
      await lab.page.evaluate(axe);
      await lab.until('caption-bar', 'data-kind', 'first-minute');
      await look('the first minute');
      await lab.click('begin-write');
      await lab.until('caption-bar', 'data-phase', 'ready');
      await lab.page.keyboard.press('ArrowRight');
      await lab.settled();
      await lab.click('more');
      await look('a lesson with more');
      await lab.click('open-share');
      await look('what to take away');
      await lab.page.keyboard.press('Escape');
      await lab.openLab();
      if (width < 800) await lab.click('drawer-time');
      await makeTrouble(lab);
      await look('a member selected');
      await lab.page.keyboard.press('Escape');
      await look('nothing selected');
      await lab.page.keyboard.press('?');
      await lab.page.getByTestId('help').waitFor();
      await look('help');
      await lab.page.keyboard.press('Escape');
      await lab.click('open-new');
      await look('a new cluster');
      await lab.page.keyboard.press('Escape');
      await lab.click('open-gallery');
      await look('the gallery');
      await lab.page.keyboard.press('Escape');
      await lab.close();
    }
  }
  assert.deepEqual(problems, []);
});

test('390 pixels are wide enough: nothing scrolls sideways, and the sheets open', { skip }, async () => {
  const lab = await browser.open({ width: 390, height: 844 });
  const box = async (testId: string) => (await lab.page.getByTestId(testId).boundingBox())!;
  const [drawing, caption, next] = [await box('stage'), await box('caption'), await box('next')];
  assert.ok(drawing.y < caption.y && caption.y < next.y, 'the stage, its caption, and the way on below');
  assert.ok(next.y + next.height <= 844, 'which is in sight');
  const scrollWidth = (): Promise<unknown> => lab.page.evaluate('document.documentElement.scrollWidth');
  assert.equal(await scrollWidth(), 390);
  await lab.openLab();
  assert.equal(await scrollWidth(), 390);
  assert.equal(await lab.page.getByTestId('inspector').isVisible(), false);
  await lab.click('drawer-inspector');
  assert.equal(await lab.page.getByTestId('inspector').isVisible(), true);
  await lab.click('drawer-time');
  assert.equal(await lab.page.getByTestId('lanes').isVisible(), true);
  assert.equal(await lab.page.getByTestId('inspector').isVisible(), false);
  assert.equal(await scrollWidth(), 390);
  const stage = await lab.page.getByTestId('stage').boundingBox();
  const story = await lab.page.getByTestId('story').boundingBox();
  assert.ok(stage !== null && story !== null && stage.y < story.y, 'the stage comes first');
  await lab.close();
});

test('keys step, play, select, crash, restart and cut off', { skip }, async () => {
  const lab = await browser.open();
  await lab.openLab();
  const press = (key: string): Promise<void> => lab.page.keyboard.press(key);
  const { event } = await lab.foot();
  await press('ArrowRight');
  await lab.until('foot', 'data-event', String(event + 1));
  await press('ArrowLeft');
  await lab.until('foot', 'data-event', String(event));
  for (let i = 0; i < 8; i++) await press('Shift+ArrowRight');
  await press('2');
  await press('c');
  await lab.until('member', 'data-state', 'down');
  await press('r');
  await lab.page.locator('[data-testid="member"][data-member="2"][data-state="up"]').waitFor();
  await press('p');
  assert.equal(await lab.page.locator('[data-testid="link"][data-cut="both"]').count(), 4);
  await press('p');
  await lab.page.locator('[data-testid="link"][data-cut="both"]').first().waitFor({ state: 'detached' });
  const before = (await lab.foot()).event;
  await press(' ');
  await lab.page.locator(`[data-testid="foot"]:not([data-event="${before}"])`).waitFor();
  await press(' ');
  await lab.page.locator('[data-testid="play"][data-action="play"]').waitFor();
  await lab.close();
});

test('a click cuts a link, the inspector cuts one direction, and a lasso partitions the cluster', {
  skip,
}, async () => {
  const lab = await browser.open();
  await lab.openLab();
  const link = lab.page.locator('[data-testid="link"][data-from="1"][data-to="2"]');
  const isCut = (cut: string): Promise<void> =>
    lab.page.locator(`[data-testid="link"][data-from="1"][data-to="2"][data-cut="${cut}"]`).waitFor();
  await link.click();
  await isCut('both');
  await lab.click('heal-link');
  await isCut('none');
  await lab.click('cut-backward');
  await isCut('backward');
  await lab.click('heal');
  await isCut('none');
  const member = (await lab.page.locator('[data-testid="member"][data-member="1"]').boundingBox())!;
  const [left, right] = [member.x - 15, member.x + member.width + 15];
  const [top, bottom] = [Math.max(member.y - 2, 52), member.y + member.height + 15];
  const { mouse } = lab.page;
  await mouse.move(left, top);
  await mouse.down();
  for (const [x, y] of [
    [right, top],
    [right, bottom],
    [left, bottom],
    [left, top],
  ] as const) {
    await mouse.move(x, y, { steps: 4 });
  }
  await mouse.up();
  await isCut('both');
  assert.equal(await lab.page.locator('[data-testid="link"][data-cut="both"]').count(), 4);
  await lab.close();
});

test('acting in the past forks, and the old branch stays', { skip }, async () => {
  const lab = await browser.open();
  await lab.openLab();
  for (let i = 0; i < 10; i++) await lab.click('next-mark');
  const old = await lab.foot();
  for (let i = 0; i < 4; i++) await lab.click('last-mark');
  assert.equal(await lab.page.getByTestId('past').isVisible(), true);
  await lab.page.keyboard.press('1');
  await lab.click('crash');
  await lab.page.getByTestId('branch').waitFor();
  await lab.page.locator('[data-testid="member"][data-member="1"][data-state="down"]').waitFor();
  await lab.page.getByTestId('branch').selectOption('1');
  assert.deepEqual(await lab.foot(), old);
  await lab.page.getByTestId('branch').selectOption('2');
  await lab.page.locator('[data-testid="member"][data-member="1"][data-state="down"]').waitFor();
  await lab.close();
});

test('a new cluster follows a replayed simulation', { skip }, async () => {
  const lab = await browser.open({ hash: `#${encodeSimLink(7, 0.02, 'test')}` });
  await eventually(() => lab.page.evaluate<boolean>('!__lab.session.run().canAct'));
  await lab.click('open-new');
  await lab.page.getByTestId('new-cluster').locator('button[type="submit"]').click();
  await eventually(() => lab.page.evaluate<boolean>('__lab.session.run().canAct'));
  await lab.close();
});

test('the page starts playing by itself', { skip }, async () => {
  const lab = await browser.open();
  await lab.page.getByTestId('message').first().waitFor({ state: 'attached' });
  await lab.click('next');
  await lab.page.locator('[data-testid="member"][data-state="down"]').waitFor();
  await lab.close();
});

test('in another page there are stage, caption and Next', { skip }, async () => {
  const lab = await browser.open({ hash: '?embed&lang=zh-CN#lesson=write', width: 740, height: 360 });
  await lab.until('caption-bar', 'data-phase', 'ready');
  for (const testId of ['stage', 'caption', 'next', 'auto-play']) {
    const box = (await lab.page.getByTestId(testId).boundingBox())!;
    assert.ok(box.x >= 0 && box.y >= 0 && box.x + box.width <= 740 && box.y + box.height <= 360, testId);
  }
  assert.equal(await lab.page.locator('.top-bar, .logs, .foot:visible').count(), 0);
  assert.equal(await lab.text('next'), '下一步');
  for (let press = 0; press < 5; press++) {
    await lab.click('next');
    await lab.settled();
  }
  const writes = lab.page.locator('[data-testid="stage-write"][data-box="solid"]');
  assert.equal(await writes.count(), 1, 'the leader has committed');
  await lab.close();
});

test('a recording is a video that plays', { skip }, async () => {
  const lab = await browser.open({ hash: '#lesson=write' });
  await lab.until('caption-bar', 'data-phase', 'ready');
  await lab.click('open-share');
  await lab.click('record');
  await lab.click('next');
  await lab.settled();
  await lab.page.waitForTimeout(2_000);
  const saved = lab.page.waitForEvent('download');
  await lab.click('record-stop');
  const download = await saved;
  assert.equal(download.suggestedFilename(), 'raft-lab.webm');
  const video = readFileSync(await download.path()).toString('base64');
  // A page without a content policy may show data.
  const blank = await browser.blank();
  const seen = (await blank.evaluate(`(async () => {
    const video = document.createElement('video');
    video.muted = true;
    video.src = 'data:video/webm;base64,${video}';
    await video.play();
    await new Promise((played) => video.addEventListener('timeupdate', () => video.currentTime > 0.5 && played()));
    const canvas = document.createElement('canvas');
    [canvas.width, canvas.height] = [video.videoWidth, video.videoHeight];
    const context = canvas.getContext('2d');
    context.drawImage(video, 0, 0);
    const { data } = context.getImageData(0, 0, canvas.width, canvas.height);
    const colours = new Set();
    for (let i = 0; i < data.length; i += 4) colours.add((data[i] >> 4) + ' ' + (data[i + 1] >> 4) + ' ' + (data[i + 2] >> 4));
    return { width: canvas.width, colours: colours.size };
  })()`)) as { width: number; colours: number };
  assert.equal(seen.width, 1280);
  assert.ok(seen.colours > 20, 'there is a picture');
  await lab.close();
});

test('no request left the origin, and no page failed', { skip }, () => {
  assert.deepEqual(browser.foreign, []);
  assert.deepEqual(browser.errors, []);
});
