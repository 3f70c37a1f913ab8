/** The lessons run on the engine itself: what each card waits for comes, and the texts have what they speak of. */
import assert from 'node:assert/strict';
import { LabRun, type LabView } from '../../../src/simulation/lab/index.ts';
import { test } from '../../../tests/support/fixtures/unhooked-test.ts';
import { lessonTexts as english } from '../i18n/en/lessons.ts';
import { lessonTexts as chinese } from '../i18n/zh-cn/lessons.ts';
import { neighbour } from '../session/places.ts';
import type { Card, Notes } from './card.ts';
import { COURSES, LESSON_IDS } from './courses.ts';
import { entryOf, leaderOf, leadersOf, memberOf, operationOf } from './observe.ts';
import { rehearse, rehearseCard } from './rehearse.ts';

/** Other seeds elect others, after other times: the lessons must cope with those as well. */
const SEEDS = [1, 2, 3, 4];
const WORDS_A_MINUTE = 200;
/** Read and played through. */
const LESSON_SECONDS_MAX = 60;

function assertTold(lesson: string, card: string, part: string, notes: Notes): void {
  for (const texts of [english, chinese] as readonly Record<string, string>[]) {
    const text = texts[`lesson.${lesson}.${card}.${part}`];
    assert.ok(text !== undefined && text.length > 0, `no text for ${lesson}.${card}.${part}`);
    for (const [, name] of text.matchAll(/\{(\w+)\}/g)) {
      assert.ok(
        notes[name!] !== undefined && notes[name!] !== 0,
        `${lesson}.${card}.${part} speaks of ${name}`,
      );
    }
  }
}

/** A text that says who leads which term says so of the present leader, and a member that is said to lag does. */
function assertTrue(lesson: string, card: string, notes: Notes, view: LabView): void {
  if (card === 'stale' && lesson === 'serializable') assert.equal(notes['value'], 'old');
  if (card === 'index' && lesson === 'linearizable') assert.ok(notes['applied']! < notes['readIndex']!);
  const text = english[`lesson.${lesson}.${card}.why` as keyof typeof english];
  const leader = leaderOf(view);
  if (text.includes('{leader}'))
    assert.equal(notes['leader'], leader?.id, `${lesson}.${card} names the leader`);
  if (text.includes('{leader}') && text.includes('{term}')) assert.equal(notes['term'], leader?.term);
}

for (const course of COURSES) {
  for (const seed of [course.script.seed, ...SEEDS]) {
    test(`course ${course.id}, seed ${seed}: every card happens, in order, and nothing breaks`, async () => {
      const run = await LabRun.create({ ...course.script, seed });
      let notes: Notes = {};
      for (const lesson of course.lessons) {
        assert.ok(english[`lesson.${lesson.id}.panel` as keyof typeof english] !== undefined);
        for (const card of lesson.cards) {
          const entered = { ...notes, ...card.enter(run.view(), notes) };
          assertTold(lesson.id, card.id, 'caption', entered);
          const event = run.eventCount;
          const behind = await rehearseCard(run, card, notes);
          assert.ok(behind !== null, `${lesson.id}.${card.id} is overdue at event ${run.eventCount}`);
          assertTold(lesson.id, card.id, 'why', behind);
          assertTrue(lesson.id, card.id, behind, run.view());
          if (seed === course.script.seed) {
            console.log(
              `${lesson.id}.${card.id}: ${run.eventCount - event} events, at ${run.timeMs.toFixed(0)} ms`,
            );
          }
          notes = behind;
        }
      }
      assert.deepEqual(run.view().violations, []);
    });
  }
}

/** A reader's picture of a run, without what moves all the time: timers, and where messages are. */
function picture(view: LabView): unknown {
  return {
    members: view.members.map(({ id, state, role, term, vote, log, commit, applied, durableIndex, kv }) => {
      const boxes = log.map(({ index, term: of }) => [index, of, index <= applied, index <= commit]);
      return [id, state, role, term, vote, boxes, durableIndex, kv.map(({ key, value }) => [key, value])];
    }),
    messages: view.messages.map(({ from, to, kind, sentMs }) => [from, to, kind, sentMs < view.timeMs]),
    clients: view.operations.map(({ status, result }) => [status, result]),
    cuts: view.cuts,
  };
}

/** Plays a card step by step, as the page does: it may end in the middle of an event. */
async function perform(run: LabRun, card: Card, notes: Notes, from: LabView): Promise<[LabView, Notes]> {
  const entered = { ...notes, ...card.enter(from, notes) };
  let shown = from;
  for (const action of card.actions(from, entered)) {
    await run.act(action);
    shown = run.view();
  }
  for (;;) {
    const reached = card.reached(shown, entered);
    if (reached !== null) return [shown, { ...entered, ...reached }];
    assert.ok(shown.timeMs - from.timeMs < card.limitMs, card.id);
    if (neighbour(run, shown, 1) === undefined) await run.step();
    shown = neighbour(run, shown, 1)!;
  }
}

for (const course of COURSES) {
  test(`course ${course.id}: every key press changes something visible`, async () => {
    const run = await LabRun.create(course.script);
    let notes: Notes = {};
    let shown = run.view();
    for (const lesson of course.lessons) {
      let motionMs = 0;
      let words = 0;
      for (const card of lesson.cards) {
        const before = shown;
        [shown, notes] = await perform(run, card, notes, before);
        assert.notDeepEqual(picture(shown), picture(before), `${lesson.id}.${card.id} changes nothing`);
        motionMs += (shown.timeMs - before.timeMs) / card.speed;
        const caption: string = english[`lesson.${lesson.id}.${card.id}.caption` as keyof typeof english];
        words += caption.split(' ').length;
      }
      const seconds = motionMs / 1000 + (words * 60) / WORDS_A_MINUTE;
      console.log(`${lesson.id}: ${words} words, ${(motionMs / 1000).toFixed(0)} s of motion`);
      assert.ok(seconds < LESSON_SECONDS_MAX, `${lesson.id} takes ${seconds.toFixed(0)} s`);
    }
  });
}

test('a write is dashed on a majority before it is solid on its leader, then applied, then acknowledged', async () => {
  const course = COURSES[0]!;
  const { bookmark, notes: before } = await rehearse(course, 1);
  const run = await LabRun.create(bookmark.script);
  await run.runUntil({ event: bookmark.event });
  let notes: Notes = before;
  let shown = run.view();
  for (const card of course.lessons[1]!.cards) {
    [shown, notes] = await perform(run, card, notes, shown);
    const index = notes['index'] as number;
    const { members, operations } = shown;
    const committed = members.filter(({ commit }) => commit >= index).length;
    const applied = members.filter((member) => member.applied >= index).length;
    const durable = members.filter((one) => one.durableIndex >= index && entryOf(one, index) !== undefined);
    const { status } = operations[0]!;
    if (card.id === 'copy') assert.deepEqual([durable.length >= 3, committed], [true, 0]);
    if (card.id === 'majority') assert.deepEqual([committed, applied, status], [1, 0, 'open']);
    if (card.id === 'apply') assert.deepEqual([committed, applied, status], [1, 1, 'open']);
    if (card.id === 'answer') assert.deepEqual([applied, status], [1, 'answered']);
    if (card.id === 'learn') assert.equal(applied, 5);
  }
});

test('two leaders of different terms are there at once, and only the newer one commits', async () => {
  const course = COURSES[0]!;
  const { bookmark, notes: before } = await rehearse(course, 5);
  const run = await LabRun.create(bookmark.script);
  await run.runUntil({ event: bookmark.event });
  let notes: Notes = before;
  for (const card of course.lessons[5]!.cards.slice(0, 3)) {
    const behind = await rehearseCard(run, card, notes);
    assert.ok(behind !== null);
    notes = behind;
  }
  const view = run.view();
  const leaders = leadersOf(view);
  assert.equal(leaders.length, 2);
  assert.notEqual(leaders[0]!.term, leaders[1]!.term);
  const former = memberOf(view, notes['oldLeader'] as number)!;
  assert.ok(former.commit < (notes['minorityIndex'] as number));
  assert.equal(operationOf(view, notes['operation'] as number)?.status, 'answered');
});

test('a course begins at any lesson with the event at which the lesson before it ended', async () => {
  for (const course of COURSES) {
    const walked = await LabRun.create(course.script);
    await walked.runUntil({ event: (await rehearse(course, 0)).bookmark.event });
    let notes: Notes = {};
    for (const [index, lesson] of course.lessons.entries()) {
      const { bookmark, notes: told } = await rehearse(course, index);
      assert.equal(bookmark.event, walked.eventCount);
      assert.deepEqual(told, notes);
      const opened = await LabRun.create(bookmark.script);
      await opened.runUntil({ event: bookmark.event });
      assert.equal(opened.hash, walked.hash, `${lesson.id} begins elsewhere`);
      for (const card of lesson.cards) notes = (await rehearseCard(walked, card, notes)) ?? {};
    }
  }
  assert.equal(new Set(LESSON_IDS).size, 8);
});
