import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { WAIT_TIMEOUT_MS } from '../../../../tests/support/harness/wait.ts';
import { SharedCheck } from './shared-check.ts';

function open(waitMsMax: number) {
  const ends: (() => void)[] = [];
  return {
    ends,
    check: new SharedCheck(
      () => new Promise((end) => ends.push(end)),
      waitMsMax,
      () => {},
    ),
  };
}

test('those who come during a check share the next one', async () => {
  const { ends, check } = open(WAIT_TIMEOUT_MS);
  let doneCount = 0;
  for (let i = 0; i < 3; i++) void check.run().then(() => doneCount++);
  const seen: number[] = [];
  for (let i = 0; i < 2; i++) {
    ends[i]?.();
    await turn();
    seen.push(doneCount);
  }
  assert.deepEqual([seen, ends.length], [[1, 3], 2]);
});

test('a check that hangs holds nobody up, and is not begun again until it ends', async () => {
  const { ends, check } = open(1);
  await check.run();
  await check.run();
  assert.equal(ends.length, 1);
  ends[0]!();
  await turn();
  await check.run();
  ends[1]!();
});
