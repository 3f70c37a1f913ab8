import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskStalls, type DiskStallsParts } from './disk-stalls.ts';

/** Returns the judge after a write to the log has hung for `ms`. With `isOvertaken`, the others have committed its entry. */
function after(ms: number, isOvertaken = false, recentSeconds = 0): DiskStalls {
  const stalls = new DiskStalls({ heartbeatMs: 100, electionMs: 1000 }, {
    node: { commitIndex: isOvertaken ? 2 : 1, stableIndex: 1 },
    clock: { now: () => ms },
    writer: { stalledMs: () => ms },
    maintenance: { stalledMs: () => 0 },
    counters: { logWriteSeconds: { recentSeconds } },
  } as unknown as DiskStallsParts);
  stalls.tick(0);
  return stalls;
}

test('each verdict on a hung write changes at its own time', () => {
  for (const [verdict, ms, isOvertaken] of [
    ['isLagging', 50, true],
    ['canSaveVote', 200, false],
    ['isLogStalled', 500, false],
    ['holdsUpWrites', 801, false],
    ['isLogOverdue', 1000, false],
    ['isLogHung', 7000, false],
    ['isLogFarBehind', 7000, true],
  ] as const) {
    const isBad = verdict !== 'canSaveVote';
    assert.deepEqual(
      [after(ms - 1, isOvertaken)[verdict], after(ms, isOvertaken)[verdict]],
      [!isBad, isBad],
      verdict,
    );
  }
});

test('a slow log holds up writes unless the others have overtaken it', () => {
  assert.deepEqual(
    [after(1, false, 0.25), after(1, false, 0.3), after(1, true, 0.3)].map((each) => each.holdsUpWrites),
    [false, true, false],
  );
});

test("a follower's log is much slower only if it is slow, and takes twice as long", () => {
  assert.deepEqual(
    [after(0).isMuchSlower(100), after(0).isMuchSlower(101), after(60).isMuchSlower(120)],
    [false, true, false],
  );
});
