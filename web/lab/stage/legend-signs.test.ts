/** The legend explains what is on the stage, and what it has explained does not move. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LabRun, type LabView, labScript } from '../../../src/simulation/lab/index.ts';
import { columnsOf } from '../log/columns.ts';
import { windowOf } from '../log/window.ts';
import { extended, fewest, type Sign, signsOf } from './legend-signs.ts';

const signsIn = (view: LabView, entry = 0, room = Number.POSITIVE_INFINITY) =>
  signsOf(view, windowOf(columnsOf(view.members), { entry }, room));

const has = (run: LabRun, ...signs: Sign[]): boolean[] => {
  const seen = signsIn(run.view());
  return signs.map((sign) => seen.includes(sign));
};

test('a sign is explained when it can be seen', async () => {
  const run = await LabRun.create(labScript(7, 5));
  assert.deepEqual(signsIn(run.view()), []);
  await run.runUntil({ pauseWhen: (view) => view.members.some(({ role }) => role === 'candidate') });
  await run.runUntil({ pauseWhen: (view) => view.messages.some(({ kind }) => kind === 'vote') });
  assert.deepEqual(has(run, 'term', 'ring', 'votes', 'vote', 'heartbeat'), [true, true, true, true, false]);
  await run.runUntil({ ms: run.timeMs + 1500 });
  const leader = run.view().members.find(({ role }) => role === 'leader')!.id;
  assert.deepEqual(has(run, 'votes', 'vote', 'dashed', 'filled', 'struck'), [
    false,
    false,
    false,
    true,
    false,
  ]);
  const others = run
    .view()
    .members.map(({ id }) => id)
    .filter((id) => id !== leader);
  await run.act({ kind: 'partition', groups: [[leader], others] });
  await run.act({ kind: 'put', via: leader, key: 'x', value: '1' });
  await run.runUntil({ ms: run.timeMs + 100 });
  assert.deepEqual(has(run, 'dashed', 'struck'), [true, false]);
  assert.deepEqual(
    signsIn(run.view(), 1, 1).filter((sign) => sign === 'dashed' || sign === 'hidden'),
    ['hidden'],
  );
  await run.runUntil({
    ms: run.timeMs + 10_000,
    pauseWhen: ({ members }) => members.filter(({ role }) => role === 'leader').length > 1,
  });
  assert.deepEqual(has(run, 'dashed', 'struck'), [true, false], 'it has not heard of the new leader');
  await run.act({ kind: 'heal-all' });
  await run.runUntil({ ms: run.timeMs + 5000, pauseWhen: (view) => signsIn(view).includes('struck') });
  assert.deepEqual(has(run, 'struck'), [true]);
});

test('new signs follow those that were explained before', () => {
  const known: readonly Sign[] = ['term', 'vote'];
  assert.deepEqual(extended(known, ['ring', 'term']), ['term', 'vote', 'ring']);
  assert.equal(extended(known, ['vote']), known);
});

test('a story leaves out the signs that matter least', () => {
  const all: Sign[] = ['term', 'ring', 'tick', 'filled', 'solid', 'dashed', 'struck', 'answer', 'heartbeat'];
  assert.deepEqual(fewest(all), ['term', 'tick', 'filled', 'solid', 'dashed', 'struck']);
  assert.ok(fewest(all, 'heartbeat').includes('heartbeat'));
  assert.deepEqual(fewest(['ring', 'answer']), ['ring', 'answer']);
});
