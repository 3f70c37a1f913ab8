import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../../tests/support/fixtures/manual-clock.ts';
import type { ServerCall } from '../../../../rpc/transport/index.ts';
import { SNAPSHOT_WAIT_MS } from '../limits.ts';
import { SnapshotTurns } from './snapshot-turns.ts';

function setUp() {
  const clock = new ManualClock();
  const turns = new SnapshotTurns(clock, () => 1);
  const started: number[] = [];
  const calls = [0, 1, 2, 3].map((n) => {
    const call = { finished: false } as ServerCall;
    turns.wait(call, () => void started.push(n));
    return call;
  });
  return { clock, turns, started, calls };
}

test('snapshots run one at a time, and one that is cancelled while it waits never starts', () => {
  const { clock, turns, started, calls } = setUp();
  calls[1]!.onCancel!();
  assert.deepEqual(started, [0]);
  turns.end();
  assert.deepEqual(started, [0, 2]);
  calls[3]!.onCancel!();
  assert.equal(clock.timerCount, 0);
});

test('one more snapshot runs beside a slow one', () => {
  const { clock, turns, started } = setUp();
  clock.advance(10 * SNAPSHOT_WAIT_MS);
  assert.deepEqual(started, [0, 1]);
  turns.end();
  assert.deepEqual(started, [0, 1, 2]);
});
