import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeUtf8 } from '../../base/stdx/index.ts';
import { RevisionAuthors } from './revision-authors.ts';

const by = (name: string) => ({ buf: encodeUtf8(name), usernameStart: 0, usernameEnd: name.length });

test('a revision has the user whose request made it, or none', () => {
  const authors = new RevisionAuthors();
  authors.restart(5);
  authors.note(5, by('reader'));
  authors.note(6, by('ann'));
  authors.note(7, by('ann'));
  authors.note(9);
  authors.note(10, by('bob'));
  assert.deepEqual(
    [5, 6, 7, 8, 9, 10, 11].map((at) => authors.userOf(at)),
    ['', 'ann', 'ann', '', '', 'bob', ''],
  );
  authors.restart(20);
  authors.note(21, by('bob'));
  assert.deepEqual(
    [10, 20, 21].map((at) => authors.userOf(at)),
    ['', '', 'bob'],
  );
});

test('old rows are forgotten', () => {
  const authors = new RevisionAuthors();
  for (let revision = 1; revision <= 70_000; revision++) authors.note(revision, by(`u${revision % 3}`));
  assert.deepEqual(
    [1, 40_001, 70_000].map((at) => authors.userOf(at)),
    ['', 'u2', 'u1'],
  );
});
