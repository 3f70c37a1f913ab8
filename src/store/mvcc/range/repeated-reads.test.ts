import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MapBackend } from '../../../../tests/support/fixtures/mvcc/map-backend.ts';
import {
  ByteWriter,
  encodeUtf8,
  joinPieces,
  type MemoryPiece,
  PieceWriter,
  Prng,
} from '../../../base/stdx/index.ts';
import { LENT_BYTES_MIN, SLAB_BYTES } from '../limits.ts';
import { Store } from '../store.ts';
import { RangePage } from './range-page.ts';
import { RangeQuery } from './range-query.ts';

const RING_BYTES = 4 * SLAB_BYTES;
const VALUE_BYTES = 1000;

class Fixture {
  readonly backend = new MapBackend();
  readonly store = new Store(this.backend, { ringBytes: RING_BYTES });
  readonly #prng = new Prng(1);

  /** Puts the keys in random order. */
  async put(prefix: string, count: number): Promise<void> {
    for (let i = 0; i < count; i++) {
      const key = encodeUtf8(`${prefix}/${this.#prng.below(1e9)}`);
      this.store.begin();
      this.store.put(key, 0, key.length, new Uint8Array(VALUE_BYTES).fill(i), 0, VALUE_BYTES, 0n);
      this.store.end();
    }
    const flushed = this.store.flush(() => {});
    this.backend.settle(1);
    await flushed;
  }

  pushOutAll(): Promise<void> {
    return this.put('other', (RING_BYTES + 2 * SLAB_BYTES) / VALUE_BYTES);
  }

  /** Returns the response and how many records came from the backend. */
  list(prefix: string): { pieces: readonly MemoryPiece[]; reads: number } {
    const [keyBuf, rangeEndBuf] = [encodeUtf8(`${prefix}/`), encodeUtf8(`${prefix}0`)];
    const bounds = { keyBuf, keyEnd: keyBuf.length, rangeEndBuf, rangeEndEnd: rangeEndBuf.length };
    const before = this.backend.reads;
    const page = new RangePage(100_000, 500);
    const first = new ByteWriter();
    const run = this.store.beginRange(Object.assign(new RangeQuery(), bounds), page, first)!;
    const pieces = new PieceWriter();
    pieces.refer(first.buf, 0, first.len);
    while (!run.step(page, pieces.out, pieces));
    return { pieces: pieces.finish() as MemoryPiece[], reads: this.backend.reads - before };
  }
}

test('a list that is read again comes into memory, and soon leaves by reference', async () => {
  const fixture = new Fixture();
  await fixture.put('pods', 800);
  await fixture.pushOutAll();
  const lists = Array.from({ length: 6 }, () => fixture.list('pods'));
  assert.deepEqual(
    lists.map(({ reads }) => reads),
    [800, 800, 0, 0, 0, 0],
  );
  const referred = lists[5]!.pieces.filter(({ bytes }) => bytes.buffer.byteLength === SLAB_BYTES);
  assert.ok(referred.length >= 6 && referred.every(({ bytes }) => bytes.length >= LENT_BYTES_MIN));
  // Lent bytes do not change when the ring moves on.
  await fixture.pushOutAll();
  await fixture.pushOutAll();
  for (const { pieces } of lists)
    assert.deepEqual(joinPieces(pieces), joinPieces(fixture.list('pods').pieces));
});

test('a list that takes much of the ring pushes nothing out of it', async () => {
  const fixture = new Fixture();
  await fixture.put('all', 3000);
  await fixture.pushOutAll();
  await fixture.put('new', 300);
  for (let i = 0; i < 3; i++) assert.equal(fixture.list('all').reads, 3000);
  assert.equal(fixture.list('new').reads, 0);
});
