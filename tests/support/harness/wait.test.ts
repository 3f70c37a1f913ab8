import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from './wait.ts';

test('a wait repeats after false and after an error, and resolves with any other result', async () => {
  const attempts = [() => false, () => assert.fail('not yet'), () => 0];
  assert.equal(await eventually(() => attempts.shift()!()), 0);
});

test('a wait throws when the time is up', async () => {
  await assert.rejects(
    eventually(() => false, { timeoutMs: 0, details: () => 'the log' }),
    /still false.*the log/s,
  );
  await assert.rejects(
    eventually(() => assert.fail('the last error'), 0),
    /the last error/,
  );
});

test('an error in a condition ends the wait', async () => {
  const attempts = [() => assert.fail('broken'), () => true];
  await assert.rejects(
    eventually(() => attempts.shift()!(), { details: () => '' }),
    /broken/,
  );
});
