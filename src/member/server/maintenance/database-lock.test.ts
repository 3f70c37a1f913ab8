import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../../tests/support/fixtures/manual-clock.ts';
import { UNLIMITED_PLAN } from '../../../base/memory/index.ts';
import { DATABASE_LOCK_POLL_MS } from '../limits.ts';
import { DatabaseLock } from './database-lock.ts';

const LOCKED = 'locked the database in memory';

function setUp(systemLimit = Number.POSITIVE_INFINITY) {
  const clock = new ManualClock();
  const file = { bytes: 50, locked: 0 };
  const memory = {
    plan: { ...UNLIMITED_PLAN, memoryBytes: 2 ** 28, dataBytes: 100 },
    usedBytes: 0,
    lockedBytes: 0,
  };
  const lines: unknown[] = [];
  const disk = {
    now: () => 0,
    touch() {},
    loadingMs: () => 0,
    lockMore(): boolean {
      if (file.locked >= file.bytes) return false;
      if (file.locked >= systemLimit) throw new Error('mlock: ENOMEM');
      file.locked += 10;
      return true;
    },
    unlock() {
      file.locked = 0;
    },
  };
  const backend = { disk, size: () => ({ allocatedBytes: file.bytes, inUseBytes: 0 }) };
  new DatabaseLock({
    backend,
    memory,
    clock,
    sink: { log: (_, message, fields) => lines.push(fields?.['reason'] ?? message) },
  }).start();
  /** Returns what is locked, what the plan counts for it, and the new lines of the log. */
  const next = async () => {
    clock.advance(DATABASE_LOCK_POLL_MS);
    do await new Promise(setImmediate);
    while (clock.runDeferred());
    return [file.locked, memory.lockedBytes, ...lines.splice(0)];
  };
  return { file, memory, next };
}

test('the lock follows the growth of the database while that fits beside the data', async () => {
  const { file, memory, next } = setUp();
  assert.deepEqual(await next(), [50, 50, LOCKED]);
  file.bytes = 80;
  assert.deepEqual(await next(), [80, 80]);
  memory.usedBytes = 30;
  assert.deepEqual(await next(), [0, 0, 'it has 80 B, and 70 B of the memory of 256 MiB are left for it']);
  file.bytes = 70;
  assert.deepEqual(await next(), [0, 0]);
  file.bytes = 40;
  assert.deepEqual(await next(), [40, 40, LOCKED]);
});

test('a refusal of the system unlocks everything, and is logged once', async () => {
  const { file, next } = setUp(30);
  assert.deepEqual(await next(), [0, 0, 'the system refuses (mlock: ENOMEM)']);
  assert.deepEqual(await next(), [0, 0]);
  file.bytes = 30;
  assert.deepEqual(await next(), [30, 30, LOCKED]);
});
