import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SegmentName } from '../format/names.ts';
import { noteListed } from './verify.ts';

/** Returns the missing ranges of a listing, such as `1-7 18-18`. */
function missingIn(listing: string): string {
  const holes: [number, number][] = [];
  let listedIndex = 0;
  for (const range of listing.split(' ')) {
    const [firstIndex, index] = range.split('-').map(Number);
    noteListed(holes, listedIndex, { firstIndex, index } as SegmentName);
    listedIndex = index!;
  }
  return holes.map(([afterIndex, index]) => `${afterIndex + 1}-${index}`).join(' ');
}

test('entries are missing only if no segment has them, whatever the order of the listing', () => {
  assert.equal(missingIn('1-7 18-18 19-30'), '8-17');
  assert.equal(missingIn('1-7 18-18 8-18 19-30'), '');
  assert.equal(missingIn('1-2 5-7 12-13 18-18 10-20'), '3-4 8-9');
});
