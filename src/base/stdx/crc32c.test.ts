import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes } from './bytes.ts';
import { crc32c, RunningCrc32c } from './crc32c.ts';
import { Prng } from './prng.ts';

test('a running checksum is that of its pieces, whatever their sizes and whenever it is read', () => {
  const prng = new Prng(1);
  const running = new RunningCrc32c();
  const pieces: Uint8Array[] = [];
  for (let i = 0; i < 600; i++) {
    const piece = prng.bytes(prng.pick([2, 19, 300, 2050, 2051, i % 100 === 0 ? 40_000 : 2]));
    running.add(piece, 1, piece.length - 1);
    pieces.push(piece.subarray(1, -1));
    if (i % 150 === 149) assert.equal(running.value, crc32c(concatBytes(pieces)), `piece ${i}`);
  }
});
