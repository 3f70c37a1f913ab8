import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { SCRUB_FIRST_MS, SCRUB_POLL_MS } from '../limits.ts';
import { Scrubber, type ScrubberParts } from './scrubber.ts';

test('a scrub waits while it is suspended unless it has a view, and can be stopped meanwhile', async () => {
  const clock = new ManualClock();
  const state = { isSuspended: true, steps: 0, isClosed: false };
  const scrub = { hasView: false, step: () => ++state.steps < 0, close: () => (state.isClosed = true) };
  const scrubber = new Scrubber({
    clock,
    store: { scrub: () => scrub },
    pace: () => 1,
    isSuspended: () => state.isSuspended,
    fail: assert.fail,
  } as unknown as ScrubberParts);
  const stepsIn = async (ms: number): Promise<number> => {
    const before = state.steps;
    for (let left = ms; left > 0; left -= SCRUB_POLL_MS) {
      clock.advance(SCRUB_POLL_MS);
      await nextTurn();
    }
    return state.steps - before;
  };
  scrubber.start();
  assert.equal(await stepsIn(2 * SCRUB_FIRST_MS), 1);
  state.isSuspended = false;
  assert.equal(await stepsIn(3 * SCRUB_POLL_MS), 3);
  scrub.hasView = true;
  await stepsIn(SCRUB_POLL_MS);
  state.isSuspended = true;
  assert.equal(await stepsIn(3 * SCRUB_POLL_MS), 3);
  scrub.hasView = false;
  assert.equal(await stepsIn(3 * SCRUB_POLL_MS), 1);
  await scrubber.stop();
  assert.ok(state.isClosed);
});
