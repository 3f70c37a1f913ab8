import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UnpackedRevisions } from './unpacked-revisions.ts';

test('a revision is known as unpacked only if it was written, and none of its records is in a pack', () => {
  for (const first of [0, 2 ** 20 - 40, 2 ** 32 - 40, 2 ** 47]) {
    const revisions = new UnpackedRevisions();
    const writes = [[], [false], [true], [false, true], [true, false]];
    for (let i = 0; i < 2000; i++) for (const isPacked of writes[i % 5]!) revisions.note(first + i, isPacked);
    for (let i = 0; i < 2000; i++) assert.equal(revisions.has(first + i), i % 5 === 1, `${first} + ${i}`);
  }
});

test('revisions that share a slot are not confused', () => {
  for (const distance of [2 ** 20, 2 ** 37]) {
    const revisions = new UnpackedRevisions();
    revisions.note(7, true);
    revisions.note(8, false);
    revisions.note(7 + distance, false);
    const known = [7, 7 + distance, 8 + distance].map((main) => revisions.has(main));
    assert.deepEqual(known, [false, true, false]);
  }
});
