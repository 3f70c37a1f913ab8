import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { BACKGROUND_BYTES_MIN, BackgroundSha256, newSha256 } from './background-sha256.ts';

const skip = process.platform !== 'linux' && 'elsewhere Node.js may not export OpenSSL';

test('hashes side by side are those of Node.js, also of a buffer that is used again', { skip }, async () => {
  const hashPieces = async (step: number): Promise<void> => {
    const [actual, expected] = [newSha256(BACKGROUND_BYTES_MIN), createHash('sha256')];
    assert.ok(actual instanceof BackgroundSha256);
    const buffer = new Uint8Array(100 * step);
    for (let i = 0; i < 100; i++) {
      const piece = buffer.subarray(i, i * step).fill(i);
      actual.update(piece);
      expected.update(piece);
      if (i % 7 === 0) await nextTurn();
    }
    assert.throws(() => actual.digest(), /all is hashed/);
    while (actual.backlogBytes > 0) {
      const before: number = actual.backlogBytes;
      await new Promise<void>((resolve) => actual.whenAdvanced(resolve));
      assert.ok(actual.backlogBytes < before);
    }
    assert.deepEqual(actual.digest(), new Uint8Array(expected.digest()));
  };
  await Promise.all([2, 65, 1000, 4099].map(hashPieces));
});

test('little is hashed at once', () => {
  assert.ok(!(newSha256(BACKGROUND_BYTES_MIN - 1) instanceof BackgroundSha256));
});
