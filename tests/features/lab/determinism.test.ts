/** Shared links replay to the same event hash in Node.js and in Chromium: 200 random runs of random actions. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { decodeFragment, encodeScript, LabRun, randomScript } from '../../../src/simulation/lab/index.ts';
import { skipUnless } from '../../support/harness/index.ts';
import { LabBrowser, type LabPage, labObstacle } from './page.ts';

const RUNS = Number(process.env['QUOIN_LAB_RUNS'] ?? 200);
const FIRST_SEED = Number(process.env['QUOIN_LAB_SEED'] ?? 1);
const SHARED_MS = 3000;
/** Readers' input stays text. */
const TITLE = 'Two writes <b>at one index</b> & "one" 条目';
const obstacle = labObstacle();
const skip = skipUnless(obstacle === undefined, obstacle ?? '');

let browser: LabBrowser;
before(async () => {
  if (skip === false) browser = await LabBrowser.start();
});
after(() => browser?.stop());

/** The link of a run of random actions, shared after three seconds. */
async function share(seed: number): Promise<string> {
  const run = await LabRun.create(randomScript(seed));
  await run.runUntil({ ms: SHARED_MS });
  return encodeScript(run.script(), { event: run.eventCount, hash: run.hash, timeMs: run.view().timeMs });
}

/** In the page, from the link alone: the bundle's own decoder and engine. */
function replayInPage(lab: LabPage, link: string): Promise<unknown> {
  return lab.page.evaluate(`(async () => {
    const { LabRun, decodeFragment } = window.__lab;
    const link = decodeFragment(${JSON.stringify(link)});
    const run = await LabRun.create(link.script);
    await run.runUntil({ event: link.end.event });
    return { event: run.eventCount, hash: run.hash, timeMs: run.view().timeMs };
  })()`);
}

const name = `${RUNS} shared links end alike in Node.js and in Chromium, seeds from ${FIRST_SEED}`;
test(name, { skip }, async () => {
  const lab = await browser.open();
  // The page replays a run while Node.js makes the next one.
  let replayed: Promise<unknown> = Promise.resolve();
  let check: (seen: unknown) => void = () => {};
  for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++) {
    const link = await share(seed);
    check(await replayed);
    const told = decodeFragment(link);
    assert.ok(told.kind === 'script' && told.end !== undefined);
    const { end } = told;
    check = (seen) => assert.deepEqual(seen, end, `seed ${seed}: #${link}`);
    replayed = replayInPage(lab, link);
  }
  check(await replayed);
  await lab.close();
});

test('a link plays from its moment to the event at which it was made, under its title; a damaged one says so', {
  skip,
}, async () => {
  const lab = await browser.open({ hash: '#gallery=hasty' });
  await lab.fast();
  await lab.until('caption-bar', 'data-ended', 'true');
  const shown = await lab.foot();
  await lab.click('open-share');
  await lab.page.getByTestId('share-what').selectOption('run');
  await lab.page.getByTestId('share-title').fill(TITLE);
  await lab.page.getByTestId('share-from').selectOption({ index: 2 });
  const from = Number(await lab.page.getByTestId('share-from').inputValue());
  const { hash } = new URL(await lab.page.getByTestId('share-link').inputValue());
  assert.match(hash, /^#lab=/);
  const again = await browser.open({ hash });
  await again.until('caption-bar', 'data-kind', 'shared');
  assert.equal(await again.text('caption'), TITLE);
  const { event } = await again.foot();
  assert.ok(event >= from && event < shown.event, `it plays at event ${event} from ${from}`);
  await again.fast();
  await again.until('caption-bar', 'data-ended', 'true');
  assert.deepEqual(await again.foot(), shown);
  const damaged = await browser.open({ hash: `${hash.slice(0, -7)}zzzzzzz` });
  await damaged.page.getByTestId('story-notice').waitFor();
  for (const page of [lab, again, damaged]) await page.close();
});
