/** Every scenario of the gallery comes out as its text says, and every broken rule is noticed. */
import assert from 'node:assert/strict';
import {
  decodeFragment,
  encodeScript,
  LabRun,
  type LabScript,
  type LabView,
} from '../../../src/simulation/lab/index.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { galleryTexts } from '../i18n/en/gallery.ts';
import { setLanguageOnce } from '../i18n/index.ts';
import { actionText, traceText } from '../timeline/event-text.ts';
import { SCENARIOS } from './scenarios.ts';
import { sketchOf } from './sketch.ts';
import { SKETCHES } from './sketches.ts';

/** So long before its end a scenario has not shown everything. */
const BEFORE_MS = 700;

async function play(script: LabScript, endMs: number): Promise<LabRun> {
  const run = await LabRun.create(script);
  await run.runUntil({ ms: endMs });
  return run;
}

/** The same from the link that is shared at its end. */
async function replay(run: LabRun): Promise<LabRun> {
  const link = decodeFragment(
    encodeScript(run.script(), { event: run.eventCount, hash: run.hash, timeMs: run.view().timeMs }),
  );
  assert.ok(link.kind === 'script' && link.end !== undefined);
  const again = await LabRun.create(link.script);
  await again.runUntil({ event: link.end.event });
  return again;
}

/** The texts of the event list that have an English word or an unfilled placeholder in Chinese. */
function untranslated(run: LabRun): string[] {
  setLanguageOnce('zh-CN');
  const texts: string[] = [];
  for (let event = 1; event <= run.eventCount; event++) {
    const { action, lines } = run.event(event);
    // Keys and values are the user's.
    texts.push(actionText(action.replace(/ (key|value)="[^"]*"/g, ' $1=1')), ...lines.map(traceText));
  }
  setLanguageOnce('en');
  return texts.filter((text) => /[a-z]{2}/i.test(text));
}

for (const scenario of SCENARIOS) {
  test(`${scenario.id}: it comes out as the text says, also from its link`, async () => {
    const run = await play(scenario.script, scenario.endMs);
    const at = (ms: number): LabView => run.viewAt(run.eventAt(ms));
    assert.deepEqual(scenario.missing({ view: run.view(), history: run.history(), at }), []);
    const { atMs, ...picture } = SKETCHES[scenario.id]!;
    assert.deepEqual(picture, sketchOf(at(atMs)), 'the picture in the gallery shows this run');
    assert.deepEqual(untranslated(run), []);
    assert.equal(run.view().refusedChange, '');
    const failed = [...new Set(run.view().violations.map(({ invariant }) => invariant))];
    if (scenario.fails === undefined) assert.deepEqual(failed, []);
    else
      assert.ok(
        scenario.fails.some((name) => failed.includes(name)),
        `nothing fails: ${failed}`,
      );
    assert.equal((await replay(run)).hash, run.hash);
    // It does not run on behind what it shows.
    const early = await play(scenario.script, scenario.endMs - BEFORE_MS);
    const seen = {
      view: early.view(),
      history: early.history(),
      at: (ms: number) => early.viewAt(early.eventAt(ms)),
    };
    assert.notDeepEqual(scenario.missing(seen), [], 'all was shown long before the end');
  });

  if (scenario.broken !== undefined) {
    const { script, endMs, invariants } = scenario.broken;
    test(`${scenario.id}: with its rule broken, an invariant fails`, async () => {
      assert.ok(script.options.mutants.length > 0);
      const run = await play(script, endMs);
      const failed = [...new Set(run.view().violations.map(({ invariant }) => invariant))];
      assert.ok(
        invariants.some((name) => failed.includes(name)),
        `none of ${invariants.join(', ')} fails, but: ${failed.join(', ') || 'nothing'}`,
      );
    });
  }

  test(`${scenario.id}: it has its texts`, () => {
    const texts: Record<string, string> = galleryTexts;
    const parts =
      scenario.broken === undefined ? ['title', 'text', 'watch'] : ['title', 'text', 'watch', 'rule'];
    for (const part of parts) assert.ok(texts[`gallery.${scenario.id}.${part}`], part);
  });
}

test('there are at least fifteen scenarios, each with a name of its own', () => {
  assert.ok(SCENARIOS.length >= 15);
  assert.equal(new Set(SCENARIOS.map(({ id }) => id)).size, SCENARIOS.length);
});
