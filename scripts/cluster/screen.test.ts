import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Screen } from './screen.ts';

test('the footer fits the width, and is erased and drawn again below each line', () => {
  const written: string[] = [];
  const screen = new Screen({ columns: 18, write: (text) => written.push(text) });
  screen.write('first\n');
  screen.setFooter(() => [['m1 leader'], ['k kill', 'p pause', 'q quit']]);
  screen.write('second\n');
  screen.setFooter(() => []);
  const footer = `${'─'.repeat(17)}\nm1 leader\nk kill   p pause\nq quit\n`;
  const erase = '\r\x1b[4A\x1b[J';
  assert.deepEqual(written, ['first\n', footer, `${erase}second\n${footer}`, erase]);
});
