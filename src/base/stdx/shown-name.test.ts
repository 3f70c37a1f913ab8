import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeLossless } from './lossless-text.ts';
import { nameOfShown, patternOfShown, shownName } from './shown-name.ts';
import { Wildcard } from './wildcard.ts';

test('every name has a unique display form, by which it can be found', () => {
  const parts = ['', 'a', ' ', '\\', 'x0a', '\n', '*', '\u00a0', '\udcff', '\u200d', '👩'];
  for (const name of parts.flatMap((a) => parts.flatMap((b) => parts.map((c) => a + b + c)))) {
    const shown = shownName(name);
    assert.deepEqual([nameOfShown(shown), shown.trim()], [name, shown]);
    assert.ok(
      new Wildcard(encodeLossless(patternOfShown(shown)), true).find(encodeLossless(name)) >= 0,
      shown,
    );
  }
});

test('joined emoji and ordinary backslashes are shown as they are', () => {
  for (const name of ['👨‍👩‍👧', '👩🏽‍💻', '🏳️‍🌈', 'C:\\dir a']) assert.equal(shownName(name), name);
  assert.equal(shownName('a\u200db '), 'a\\xe2\\x80\\x8db\\x20');
});
