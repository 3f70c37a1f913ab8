import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Focus, windowOf } from './window.ts';

/** Each is ten letters wide with its frame. */
const COLUMNS = [1, 2, 3, 4, 5].map((index) => ({ from: index, to: index, letters: 7.6 }));

function shown(focus: Focus, room: number): string {
  const { columns, hidesEarlier, hidesLater } = windowOf(COLUMNS, focus, room);
  return `${hidesEarlier ? '<' : ''}${columns.map(({ to }) => to).join('')}${hidesLater ? '>' : ''}`;
}

test('the window has the entry that is spoken of, and room for a mark on each side that it cuts', () => {
  assert.equal(shown({ entry: 0 }, 51), '12345');
  assert.equal(shown({ entry: 0 }, 23), '<45');
  assert.equal(shown({ entry: 0 }, 21), '<5');
  assert.equal(shown({ entry: 1 }, 23), '12>');
  assert.equal(shown({ entry: 3 }, 25), '<34>');
  assert.equal(shown({ entry: 3, withPrevious: true }, 25), '<23>');
  assert.equal(shown({ entry: 3, withPrevious: true }, 1), '<3>');
  assert.deepEqual(windowOf([], { entry: 0 }, 10), { columns: [], hidesEarlier: false, hidesLater: false });
});
