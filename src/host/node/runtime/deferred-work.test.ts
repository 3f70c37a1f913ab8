import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextIteration } from 'node:timers/promises';
import { DeferredWork, LONE_ITERATIONS, UNCHECKED_EVENTS } from './deferred-work.ts';

/** Handles an event that defers work, and returns whether that work has run at the end of the event. */
function runsAtOnce(work: DeferredWork): boolean {
  let hasRun = false;
  work.handleEvent(() => {
    work.defer(() => (hasRun = true));
    assert.equal(hasRun, false, 'deferred work never runs inside the handler');
  }, undefined);
  return hasRun;
}

async function afterLoneEvents(): Promise<DeferredWork> {
  const work = new DeferredWork();
  for (let i = 0; i < LONE_ITERATIONS; i++) {
    assert.equal(runsAtOnce(work), false);
    await nextIteration();
  }
  return work;
}

test('the work of a lone event runs at its end', async () => {
  const work = await afterLoneEvents();
  let atOnce = 0;
  for (let i = 0; i < 4 * (UNCHECKED_EVENTS + 1); i++) {
    if (runsAtOnce(work)) atOnce++;
    await nextIteration();
  }
  assert.equal(atOnce, 4 * UNCHECKED_EVENTS);
});

test('a flood is noticed within its first iteration, and then runs in batches', async () => {
  const work = await afterLoneEvents();
  const countAtOnce = (events: number): number =>
    Array.from({ length: events }, () => runsAtOnce(work)).filter(Boolean).length;
  assert.equal(countAtOnce(100), UNCHECKED_EVENTS);
  for (let i = 0; i < 20; i++) {
    await nextIteration();
    assert.equal(countAtOnce(2), 0);
  }
});

test('work that is deferred by deferred work waits for the next poll, also after a single event', async () => {
  const work = await afterLoneEvents();
  const steps: string[] = [];
  const first = (): void => {
    steps.push('first');
    work.defer(() => steps.push('second'));
  };
  work.handleEvent(() => work.defer(first), undefined);
  work.handleEvent(() => work.defer(() => steps.push('third')), undefined);
  assert.deepEqual(steps, ['first']);
  await nextIteration();
  assert.deepEqual(steps, ['first', 'second', 'third']);
});

test('a handler that throws does not hold back later work', async () => {
  const work = await afterLoneEvents();
  assert.throws(() => work.handleEvent(() => assert.fail('broken'), undefined), /broken/);
  assert.equal(runsAtOnce(work), true);
});

test('what the work of a lone event sends leaves with it, but a stream of output lets input in', async () => {
  const work = await afterLoneEvents();
  let sent = 0;
  const send = (): void => {
    if (++sent < 2) work.deferOutput(send);
  };
  work.handleEvent(() => work.defer(() => work.deferOutput(send)), undefined);
  assert.equal(sent, 1);
  await nextIteration();
  assert.equal(sent, 2);
});
