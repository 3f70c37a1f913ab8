import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StalledLeader, type StalledLeaderParts } from './stalled-leader.ts';

type Disk = 'log' | 'backend';

/** Member 1 leads voters 2 and 3. All logs end at index 10 until a test moves them. */
function setUp(
  more: { isBlocked?: boolean; backlogShare?: number; commitMsMax?: number } = { isBlocked: true },
) {
  const state = {
    lastIndex: 10,
    matches: [10, 10, 10],
    behindAt: new Map<bigint, number>(),
    now: 0,
    hasTold: false,
    ...more,
  };
  const handovers: [at: number, to: bigint][] = [];
  const commit = (): number => state.matches.toSorted((a, b) => a - b)[1]!;
  const status = () => ({
    id: 1n,
    lastIndex: state.lastIndex,
    commit: commit(),
    confState: { voters: [1n, 2n, 3n] },
    progress: state.matches.map((match, at) => ({ id: BigInt(at + 1), match, recentActive: true })),
  });
  const stalls = {};
  const node = { id: 1n, role: 'leader', status };
  const leader = new StalledLeader(1000, {
    node,
    sink: { log() {} },
    stalls,
    maintenance: state,
    isBlocked: () => state.isBlocked === true,
    commitMsMax: () => state.commitMsMax ?? 1000,
    turningAway: { noteHandover: () => Object.assign(state, { hasTold: true }) },
    handovers: {
      successor: (_: string, isEligible: (each: object) => boolean) =>
        status().progress.find(isEligible)?.id ?? 0n,
      begin: (_: string, to: bigint) => handovers.push([state.now, to]),
      mayTakeOver: (id: bigint, since: number) =>
        (state.behindAt.get(id) ?? Number.NEGATIVE_INFINITY) < since,
    },
  } as unknown as StalledLeaderParts);
  /** Ticks until `endMs` of a stall that began at 0, or that begins again after each `periodMs`. */
  const stall = (
    disks: readonly Disk[],
    endMs: number,
    beforeTick = (): unknown => undefined,
    periodMs = Infinity,
  ): void => {
    while (state.now < endMs) {
      state.now += 100;
      beforeTick();
      const ms = state.now % periodMs;
      if (ms === 0) state.matches[0] = state.lastIndex;
      const [logMs = 0, backendMs = 0] = (['log', 'backend'] as const).map((disk) =>
        disks.includes(disk) ? ms : 0,
      );
      const logLagMs = commit() > state.matches[0]! ? logMs : 0;
      Object.assign(stalls, {
        logMs,
        backendMs,
        isLagging: logLagMs >= 50 || backendMs >= 500,
        isLogOverdue: logMs >= 1000,
        isLogStalled: logMs >= 500,
      });
      leader.tick(state.now);
    }
  };
  const write = (...stored: number[]): void => {
    state.lastIndex++;
    for (const member of stored) state.matches[member - 1] = state.lastIndex;
  };
  return { state, node, handovers, stall, write };
}

test('a leader that hides a hang of its log hands over within a minute', () => {
  const { state, handovers, stall, write } = setUp({});
  stall(['log'], 50_000, () => write(2, 3));
  assert.deepEqual(handovers, []);
  stall(['log'], 55_500, () => write(2, 3));
  assert.deepEqual([handovers, state.hasTold], [[[55_000, 2n]], true]);
});

test('it hands over sooner when its budget is nearly used', () => {
  const { state, handovers, stall, write } = setUp({ backlogShare: 0.7 });
  stall(['log'], 5000, () => write(2, 3));
  state.backlogShare = 0.8;
  stall(['log'], 5500, () => write(2, 3));
  assert.deepEqual(handovers, [[5400, 2n]]);
});

test('a defragmentation excuses a slow commit, but not a stalled log', () => {
  for (const disk of ['log', 'backend'] as const) {
    const { handovers, stall, write } = setUp({ backlogShare: 1, commitMsMax: 3500 });
    stall([disk], 3500, () => write(2, 3));
    assert.deepEqual(handovers[0], [disk === 'log' ? 1000 : 3500, 2n], disk);
  }
});

test('a leader whose log is slow for long gives way', () => {
  const { handovers, stall, write } = setUp({});
  stall(['log'], 120_000, () => handovers.length === 0 && write(2, 3), 400);
  assert.equal(handovers.length, 1);
  assert.ok(handovers[0]![0] > 55_000);
});

test('a leader that cannot apply hands over after an election timeout, and tries again after another', () => {
  const { handovers, stall, write } = setUp();
  write(2, 3);
  stall(['log'], 2500);
  assert.deepEqual(handovers, [
    [1000, 2n],
    [2000, 2n],
  ]);
});

test('it stays if the other logs stall a moment later, and resume a moment earlier', () => {
  const { handovers, stall, write } = setUp();
  stall(['log'], 400, () => write(2, 3));
  stall(['log'], 5000, () => write());
  stall(['log'], 5200, () => write(2, 3));
  assert.deepEqual(handovers, []);
  stall(['log'], 5400, () => write(2, 3));
  assert.deepEqual(handovers, [[5400, 2n]]);
});

test('it stays if its successor could not be elected without it', () => {
  const { handovers, stall, write } = setUp();
  stall(['log'], 70_000, () => write(2));
  assert.deepEqual(handovers, []);
});

test('it stays until an entry shows that the other logs work', () => {
  const { handovers, stall, write } = setUp();
  stall(['log'], 3000);
  write(2, 3);
  stall(['log'], 3500);
  assert.deepEqual(handovers, [[3400, 2n]]);
});

test('a leader whose backend is stalled hands over only to a voter whose backend is not', () => {
  const { state, handovers, stall } = setUp({ backlogShare: 1 });
  const report =
    (...ids: bigint[]) =>
    () =>
      ids.map((id) => state.behindAt.set(id, state.now));
  stall(['backend'], 2000, report(2n, 3n));
  stall(['backend'], 4500, report(2n));
  assert.deepEqual(handovers, [[4100, 3n]]);
});

test('if its log is stalled too, those voters must be a majority', () => {
  const { state, handovers, stall } = setUp({ backlogShare: 1 });
  stall(['log', 'backend'], 2000, () => state.behindAt.set(2n, state.now));
  assert.deepEqual(handovers, []);
  stall(['log', 'backend'], 4500);
  assert.deepEqual(handovers, [[4100, 2n]]);
});

test('a new leader waits for the reports of the other backends', () => {
  const { state, node, handovers, stall } = setUp({ backlogShare: 1 });
  node.role = 'follower';
  stall(['backend'], 3000);
  node.role = 'leader';
  stall(['backend'], 3200);
  stall(['backend'], 4000, () => state.behindAt.set(2n, state.now));
  assert.deepEqual(handovers, [[3500, 3n]]);
});
