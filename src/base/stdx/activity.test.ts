import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listenToActivity } from './activity.ts';
import { ByteWriter } from './byte-writer.ts';
import { copyOf } from './bytes.ts';

const MIB = 2 ** 20;

test('the listener runs while one response is built and copied, but not for small buffers', () => {
  let checks = 0;
  listenToActivity(() => {
    checks++;
    return 0;
  });
  const out = new ByteWriter(16);
  out.raw(copyOf(new Uint8Array(1000)));
  assert.equal(checks, 0);
  out.raw(new Uint8Array(MIB));
  assert.equal(checks, 1);
  copyOf(out.buf);
  assert.equal(checks, 2);
});
