import assert from 'node:assert/strict';
import { test } from 'node:test';
import { InputTurns } from './input-turns.js';

test('input is served out of turn in order, and only for a part of each period', () => {
  let now = 0;
  const turns = new InputTurns(() => now);
  const served: number[] = [];
  for (let i = 0; i < 5; i++) {
    const takeTurn = (): void => {
      served.push(i);
      now += 100;
    };
    turns.wait({ takeTurn });
  }
  while (turns.serveEarly());
  assert.deepEqual(served, [0, 1, 2]);
  now += 10_000;
  while (turns.serveEarly());
  assert.deepEqual(served, [0, 1, 2, 3, 4]);
});
