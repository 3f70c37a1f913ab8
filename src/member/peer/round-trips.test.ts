import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RoundTrips } from './round-trips.ts';

/** Probes for five minutes, and returns how many samples there are, and how many are above the alert's bucket. */
function samples(tookMs: (probe: number) => number | undefined): [all: number, slow: number] {
  const trips = new RoundTrips();
  for (let probe = 0; probe < 75; probe++) {
    const ms = tookMs(probe);
    if (ms === undefined) trips.noteFailure(probe * 4000);
    else trips.noteResponse(ms, probe * 4000);
  }
  const { bounds, counts, count } = trips.seconds;
  return [count, counts.slice(bounds.findIndex((bound) => bound > 0.1) + 1).reduce((a, b) => a + b)];
}

test('one late probe is no slow sample, whenever it comes', () => {
  for (let late = 1; late < 75; late++)
    assert.deepEqual(
      samples((probe) => (probe === late ? 400 : 1)),
      [10, 0],
    );
});

test('a link that becomes slow shows in the next sample', () => {
  assert.deepEqual(
    samples((probe) => (probe < 4 ? 1 : 300)),
    [10, 9],
  );
});

test('a peer that does not respond keeps its average, which is recorded every five seconds', () => {
  assert.deepEqual(
    samples((probe) => (probe === 0 ? 300 : undefined)),
    [55, 55],
  );
  assert.deepEqual(
    samples(() => undefined),
    [59, 0],
  );
});

test('a slow start does not linger, and a link that is slow from the start shows at once', () => {
  assert.deepEqual(
    samples((probe) => (probe < 3 ? 2000 : 1)),
    [10, 1],
  );
  assert.deepEqual(
    samples(() => 300),
    [10, 10],
  );
});
