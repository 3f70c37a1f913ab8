import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LabRun, labScript, type MessageView } from '../../../src/simulation/lab/index.ts';
import { flightOf, isAside, isResponse, shapeOf } from './message-look.ts';

const message = (lost: boolean): MessageView => ({
  id: 1,
  from: 1,
  to: 2,
  kind: 'append',
  term: 1,
  sentMs: 100,
  sentEvent: 3,
  arrivesMs: 120,
  lost,
  fields: [],
});

test('a message flies at constant speed from its sender to its receiver', () => {
  assert.deepEqual(
    [90, 100, 105, 110, 120, 500].map((ms) => flightOf(message(false), ms).part),
    [0, 0, 0.25, 0.5, 1, 1],
  );
});

test('a lost message stops half-way and fades there', () => {
  assert.deepEqual(flightOf(message(true), 105), { part: 0.25, opacity: 1 });
  const fading = flightOf(message(true), 112);
  assert.equal(fading.part, 0.5);
  assert.ok(fading.opacity < 1 && fading.opacity > 0);
  assert.equal(flightOf(message(true), 120).opacity, 0);
  assert.equal(flightOf(message(true), 112, 0.2).part, 0.2, 'or where the network is cut');
});

test('requests and their responses share a shape', () => {
  assert.equal(shapeOf('vote'), shapeOf('vote-response'));
  assert.ok(isResponse('vote-response') && !isResponse('vote'));
});

test('messages that carry an awaited write are emphasized, and others are dimmed', async () => {
  const run = await LabRun.create(labScript(7, 5));
  await run.runUntil({ ms: 3000 });
  assert.ok(
    run.view().messages.every((one) => !isAside(one, run.view())),
    'without a write nothing is',
  );
  const leader = run.view().members.find(({ role }) => role === 'leader')!.id;
  await run.act({ kind: 'put', via: leader, key: 'x', value: '1' });
  const seen = new Set<string>();
  await run.runUntil({
    ms: run.timeMs + 1000,
    pauseWhen: (view) => {
      for (const one of view.messages) seen.add(`${one.kind} ${isAside(one, view)}`);
      return view.operations[0]!.status !== 'open';
    },
  });
  assert.ok(seen.has('append false') && seen.has('append-response false'), [...seen].join(', '));
});
