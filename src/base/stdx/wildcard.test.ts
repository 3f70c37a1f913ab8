import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from './prng.ts';
import { encodeUtf8 } from './utf8.ts';
import { Wildcard } from './wildcard.ts';

const find = (pattern: string, text: string, matchCase = false): number =>
  new Wildcard(encodeUtf8(pattern), matchCase).find(encodeUtf8(text));

test('a pattern finds what the equivalent regular expression finds', () => {
  const prng = new Prng(1);
  const text = (alphabet: string, length: number): string =>
    Array.from({ length: prng.below(length) }, () => alphabet[prng.below(alphabet.length)]).join('');
  for (let round = 0; round < 5000; round++) {
    const [pattern, subject, matchCase] = [text('aabA*', 7), text('aabA', 20), round % 2 === 0];
    const expected = new RegExp(pattern.replace(/^\*+/, '').replaceAll('*', '.*'), matchCase ? '' : 'i');
    assert.equal(find(pattern, subject, matchCase), subject.search(expected), `${pattern} in ${subject}`);
  }
});

test('a backslash escapes a star, and stands for itself at the end', () => {
  assert.deepEqual([find('a\\*b', 'axb a*b'), find('b\\', 'b b\\')], [4, 2]);
});

test('a pattern that makes backtracking explode reads each byte at most twice', () => {
  let reads = 0;
  const subject = new Proxy(encodeUtf8('a'.repeat(2000)), {
    get: (bytes, at) => ++reads && bytes[Number(at)],
  });
  const pattern = new Wildcard(encodeUtf8(`${'a*'.repeat(60)}${'a'.repeat(100)}b`), false);
  assert.equal(pattern.find(subject, 0, 2000), -1);
  assert.ok(reads <= 4000, `${reads} reads`);
});
