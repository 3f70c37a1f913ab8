import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allocateWithHeadroom, HEADROOM_CONTENT_BYTES_MIN, prependInPlace } from './headroom.ts';

const HEADER = Uint8Array.of(1, 2);

test('a header is put before any view of the start of the content, but only once', () => {
  const content = allocateWithHeadroom(HEADROOM_CONTENT_BYTES_MIN).fill(7);
  assert.equal(prependInPlace(HEADER, content.subarray(1)), undefined);
  const whole = prependInPlace(HEADER, content.subarray(0))!;
  assert.equal(whole.buffer, content.buffer);
  assert.deepEqual([whole.length, ...whole.subarray(0, 3)], [content.length + 2, 1, 2, 7]);
  assert.equal(prependInPlace(HEADER, content), undefined);
});
