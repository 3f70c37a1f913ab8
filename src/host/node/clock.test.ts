import assert from 'node:assert/strict';
import { test } from 'node:test';
import { serverClock, systemClock } from './clock.ts';

const DAY_MS = 24 * 60 * 60 * 1000;

test('timers fire after their time, however long that is', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  for (const days of [1, 24, 25, 30, 365]) {
    let fired = 0;
    systemClock.setTimer(days * DAY_MS, () => fired++);
    // The mock starts what is set during a tick at its end, so no tick may be longer than the longest time-out.
    let restMs = days * DAY_MS - 1;
    for (; restMs > 2 ** 31 - 1; restMs -= 2 ** 31 - 1) t.mock.timers.tick(2 ** 31 - 1);
    t.mock.timers.tick(restMs);
    assert.equal(fired, 0, `${days} days`);
    t.mock.timers.tick(1);
    assert.equal(fired, 1, `${days} days`);
    t.mock.timers.tick(DAY_MS);
    assert.equal(fired, 1, `${days} days, and a day`);
  }
});

test('a long timer can be cancelled at any time', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  for (const waitedDays of [0, 40]) {
    const timer = systemClock.setTimer(90 * DAY_MS, () => assert.fail('the timer was cancelled'));
    t.mock.timers.tick(waitedDays * DAY_MS);
    timer.cancel();
    t.mock.timers.tick(100 * DAY_MS);
  }
});

test('a long timer waits in real time, too', async () => {
  let fired = false;
  const timer = systemClock.setTimer(30 * DAY_MS, () => {
    fired = true;
  });
  await new Promise((resolve) => setTimeout(resolve, 20));
  timer.cancel();
  assert.equal(fired, false);
});

test('the server runs deferred work in order, and what that defers after the next poll', async () => {
  const steps: string[] = [];
  await new Promise<void>((resolve) => {
    serverClock.defer(() => {
      steps.push('first');
      setImmediate(() => steps.push('poll'));
      serverClock.defer(resolve);
      serverClock.defer(() => steps.push('later'));
    });
    serverClock.defer(() => steps.push('second'));
  });
  assert.deepEqual(steps, ['first', 'second', 'poll', 'later']);
});
