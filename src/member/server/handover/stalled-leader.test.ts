import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StalledLeader, type StalledLeaderParts, type Stalls } from './stalled-leader.js';

/** Member 1 leads voters 2 and 3. All logs end at index 10 until a test moves them. */
function setUp() {
  const state = { lastIndex: 10, matches: [10, 10, 10], behindAt: new Map<bigint, number>(), now: 0 };
  const handovers: [at: number, to: bigint][] = [];
  const status = () => ({
    id: 1n,
    lastIndex: state.lastIndex,
    commit: state.matches.toSorted((a, b) => a - b)[1],
    confState: { voters: [1n, 2n, 3n] },
    progress: state.matches.map((match, at) => ({ id: BigInt(at + 1), match, recentActive: true })),
  });
  const leader = new StalledLeader(1000, {
    node: { id: 1n, role: 'leader', status },
    sink: { log() {} },
    handovers: {
      successor: (_: string, isEligible: (each: object) => boolean) =>
        status().progress.find(isEligible)?.id ?? 0n,
      begin: (_: string, to: bigint) => handovers.push([state.now, to]),
      lastBehindAt: (id: bigint) => state.behindAt.get(id) ?? Number.NEGATIVE_INFINITY,
    },
  } as unknown as StalledLeaderParts);
  /** Ticks until `endMs` of a stall that began at 0. */
  const stall = (
    what: readonly (keyof Stalls)[],
    endMs: number,
    beforeTick = (): unknown => undefined,
  ): void => {
    while (state.now < endMs) {
      state.now += 100;
      beforeTick();
      leader.tick(state.now, {
        logMs: 0,
        backendMs: 0,
        ...Object.fromEntries(what.map((key) => [key, state.now])),
      });
    }
  };
  const write = (...stored: number[]): void => {
    state.lastIndex++;
    for (const member of stored) state.matches[member - 1] = state.lastIndex;
  };
  return { state, handovers, stall, write };
}

test('a leader whose log alone hangs hands over after an election timeout, and tries again after another', () => {
  const { handovers, stall, write } = setUp();
  write(2, 3);
  stall(['logMs'], 2500);
  assert.deepEqual(handovers, [
    [1000, 2n],
    [2000, 2n],
  ]);
});

test('it stays if the other logs stall a moment later, and resume a moment earlier', () => {
  const { handovers, stall, write } = setUp();
  stall(['logMs'], 400, () => write(2, 3));
  stall(['logMs'], 5000, () => write());
  stall(['logMs'], 5200, () => write(2, 3));
  assert.deepEqual(handovers, []);
  stall(['logMs'], 5400, () => write(2, 3));
  assert.deepEqual(handovers, [[5400, 2n]]);
});

test('it stays if its successor could not be elected without it', () => {
  const { handovers, stall, write } = setUp();
  stall(['logMs'], 5000, () => write(2));
  assert.deepEqual(handovers, []);
});

test('it stays until an entry shows that the other logs work', () => {
  const { handovers, stall, write } = setUp();
  stall(['logMs'], 3000);
  write(2, 3);
  stall(['logMs'], 3500);
  assert.deepEqual(handovers, [[3400, 2n]]);
});

test('a leader whose backend is stalled hands over only to a voter whose backend is not', () => {
  const { state, handovers, stall } = setUp();
  const report =
    (...ids: bigint[]) =>
    () =>
      ids.map((id) => state.behindAt.set(id, state.now));
  stall(['backendMs'], 2000, report(2n, 3n));
  stall(['backendMs'], 4500, report(2n));
  assert.deepEqual(handovers, [[4100, 3n]]);
});

test('if its log is stalled too, those voters must be a majority', () => {
  const { state, handovers, stall } = setUp();
  stall(['logMs', 'backendMs'], 2000, () => state.behindAt.set(2n, state.now));
  assert.deepEqual(handovers, []);
  stall(['logMs', 'backendMs'], 4500);
  assert.deepEqual(handovers, [[4100, 2n]]);
});
