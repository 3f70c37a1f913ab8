import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BLOCK_BYTES, giveBlockBack, takeBlock } from './block-pool.ts';
import { concatBytes } from './bytes.ts';
import { joinPieces, type MemoryPiece } from './piece.ts';
import { PieceWriter } from './piece-writer.ts';
import { Prng } from './prng.ts';

test('the pieces add up to the written bytes, whether copied or referenced', () => {
  const seed = Number(process.env['SEED'] ?? 3);
  console.log(`SEED=${seed}`);
  const prng = new Prng(seed);
  for (let round = 0; round < 100; round++) {
    const writer = new PieceWriter();
    const parts: Uint8Array[] = [];
    for (let i = prng.below(60); i > 0; i--) {
      const part = prng.bytes(prng.below(prng.chance(0.1) ? 2 * BLOCK_BYTES : 5000));
      parts.push(part);
      if (prng.chance(0.3)) {
        const lent = concatBytes([prng.bytes(7), part, prng.bytes(3)]);
        writer.refer(lent, 7, lent.length - 3);
      } else {
        // A writer that does not ask for room makes a block grow; nothing is lost.
        if (prng.chance(0.9)) writer.makeRoom(part.length);
        writer.out.raw(part);
      }
    }
    const expected = concatBytes(parts);
    assert.equal(writer.bytes, expected.length);
    assert.deepEqual(joinPieces(writer.finish()), expected);
  }
});

test('each block comes with the last piece that lies in it', () => {
  const writer = new PieceWriter();
  const lent = new Uint8Array(10);
  for (let i = 0; i < 5; i++) {
    writer.makeRoom(BLOCK_BYTES / 2);
    writer.out.len += BLOCK_BYTES / 2;
    if (i === 2) writer.refer(lent, 0, 10);
  }
  const pieces = writer.finish() as MemoryPiece[];
  assert.deepEqual(
    pieces.map(({ bytes, block }) => [bytes.length / BLOCK_BYTES, block?.length]),
    [
      [1, BLOCK_BYTES],
      [0.5, undefined],
      [10 / BLOCK_BYTES, undefined],
      [0.5, BLOCK_BYTES],
      [0.5, BLOCK_BYTES],
    ],
  );
});

test('a block that was given back is the next one taken; others are not', () => {
  const block = takeBlock();
  giveBlockBack(new Uint8Array(10));
  giveBlockBack(block);
  assert.equal(takeBlock(), block);
});

test('taken pieces do not change while the same block is written further', () => {
  const writer = new PieceWriter();
  writer.makeRoom(8);
  writer.out.varint(1);
  const first = writer.take();
  writer.makeRoom(8);
  writer.out.varint(2);
  writer.refer(Uint8Array.of(9, 3, 9), 1, 2);
  assert.equal(writer.bytes, 2);
  const second = writer.take();
  assert.deepEqual([first, second], [[Uint8Array.of(1)], [Uint8Array.of(2), Uint8Array.of(3)]]);
  assert.equal(first[0]!.buffer, second[0]!.buffer);
  assert.deepEqual(writer.take(), []);
});

test('taken pieces do not change until the writer is reset', () => {
  const writer = new PieceWriter();
  const write = (byte: number): Uint8Array => {
    const part = new Uint8Array(BLOCK_BYTES / 2 + 1).fill(byte);
    writer.makeRoom(part.length);
    writer.out.raw(part);
    return part;
  };
  const first = write(1);
  const early = writer.take();
  const parts = [write(2), write(3)];
  const taken = writer.take();
  assert.deepEqual([early, taken], [[first], parts]);
  writer.reuseTaken();
  assert.equal(takeBlock().buffer, taken[0]!.buffer, 'a full block is given back');
  const next = write(4);
  assert.throws(() => writer.reuseTaken(), /nothing was written since/);
  const [again] = writer.take();
  assert.deepEqual(again, next);
  assert.equal(again!.buffer, taken[1]!.buffer, 'the open one is filled from its beginning');
});

test('a short message keeps no block, so that its length is what it holds', () => {
  const writer = new PieceWriter();
  writer.makeRoom(100);
  const block = writer.out.buf;
  writer.out.raw(Uint8Array.of(1, 2, 3));
  const pieces = writer.finish();
  assert.ok(takeBlock().fill(0) === block);
  assert.deepEqual(pieces, [{ bytes: Uint8Array.of(1, 2, 3), block: undefined }]);
});
