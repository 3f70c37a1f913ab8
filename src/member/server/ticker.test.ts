import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../../tests/support/fixtures/manual-clock.ts';
import { Ticker } from './ticker.ts';

/** `elapsed` follows Raft's election timer. */
function follower(isQuiet: boolean, electionMs = 1000) {
  const clock = new ManualClock();
  const state = { wakes: 0, elapsed: 0, most: 0, lateMs: 0 };
  const tick = (count: number): void => {
    state.wakes++;
    state.elapsed += count;
    state.most = Math.max(state.most, state.elapsed);
  };
  const abandoned = { noteTick: (_now: number, lateMs: number) => void (state.lateMs = lateMs) };
  const parts = { clock, isQuietAndAlone: () => false, isQuietFollower: () => isQuiet, tick, abandoned };
  const ticker = new Ticker({ heartbeatMs: 100, electionMs }, parts);
  ticker.start();
  clock.advance(30);
  const hear = (heartbeats: number): void => {
    for (let i = 0; i < heartbeats; i++) {
      clock.advance(100);
      state.elapsed = 0;
      ticker.noteHeartbeat();
    }
  };
  return { clock, state, ticker, hear };
}

test('a quiet follower wakes twice a second while heartbeats come, and a busy one ten times', () => {
  for (const [isQuiet, wakes] of [
    [true, 20],
    [false, 100],
  ] as const) {
    const { state, hear } = follower(isQuiet);
    hear(10);
    state.wakes = 0;
    hear(100);
    assert.equal(state.wakes, wakes);
    assert.equal(state.most, 1);
  }
});

test('a rest does not change when the election timeout passes', () => {
  for (const electionMs of [500, 1000, 5000]) {
    for (let heartbeats = 1; heartbeats < 15; heartbeats++) {
      const [quiet, busy] = [true, false].map((isQuiet) => {
        const { clock, state, hear } = follower(isQuiet, electionMs);
        hear(heartbeats);
        const since = clock.now();
        while (state.elapsed < electionMs / 100) clock.advance(10);
        return clock.now() - since;
      });
      assert.equal(quiet, busy, `${electionMs} ms, after ${heartbeats} heartbeats`);
    }
  }
});

test('work ends a rest, but does not start a stopped ticker', () => {
  const { clock, state, ticker, hear } = follower(true);
  hear(2);
  ticker.endRest();
  state.wakes = 0;
  clock.advance(100);
  assert.equal(state.wakes, 1);
  ticker.stop();
  ticker.endRest();
  assert.equal(clock.timerCount, 0);
});

test('a pause is reported also if input ends the rest before the late tick', (t) => {
  const { clock, state, ticker, hear } = follower(true);
  hear(2);
  const now = clock.now();
  t.mock.method(clock, 'now', () => now + 3000);
  ticker.endRest();
  assert.ok(state.lateMs >= 2500, `${state.lateMs} ms`);
});
