import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RING_BYTES_MIN, SLAB_BYTES } from '../limits.ts';
import { SlabRing } from './slab-ring.ts';

/** Fills the ring with records of half a slab; each gets its number as sequence number. */
function fill(ring: SlabRing, from: number, to: number): void {
  for (let seq = from; seq < to; seq++) {
    ring.reserve(SLAB_BYTES / 2, seq);
    ring.buf[ring.len] = seq;
    ring.len += SLAB_BYTES / 2;
  }
}

test('a slab stays until its last record is committed, however full the ring is', () => {
  const ring = new SlabRing(0);
  fill(ring, 0, 6);
  ring.release(0);
  assert.equal(ring.firstSlab, 1);
  ring.release(1);
  assert.equal(ring.firstSlab, 1, 'record 1 is not committed yet');
  ring.release(2);
  assert.equal(ring.firstSlab, 2);
  ring.release(6);
  assert.equal(ring.firstSlab, 3, 'the slab being filled stays');
  assert.equal(ring.has(2), false);
  assert.equal(ring.bufOf(3)[0], 4);
});

test('committed slabs stay as long as there is room', () => {
  const ring = new SlabRing(3 * SLAB_BYTES);
  fill(ring, 0, 6);
  ring.release(6);
  assert.equal(ring.firstSlab, 1);
  fill(ring, 6, 8);
  ring.release(8);
  assert.equal(ring.firstSlab, 2);
  assert.equal(ring.bytes, 3 * SLAB_BYTES);
});

test('a freed slab is filled again, so a full ring allocates nothing', () => {
  const ring = new SlabRing(2 * SLAB_BYTES);
  const bufs = new Set<Uint8Array>();
  for (let seq = 0; seq < 100; seq++) {
    fill(ring, seq, seq + 1);
    ring.release(seq + 1);
    bufs.add(ring.buf);
  }
  assert.equal(bufs.size <= 4, true);
});

test('a record larger than a slab has one of its own', () => {
  const ring = new SlabRing(SLAB_BYTES);
  ring.reserve(10, 0);
  ring.len += 10;
  ring.reserve(3 * SLAB_BYTES, 1);
  assert.equal(ring.buf.length, 3 * SLAB_BYTES);
  ring.len += 3 * SLAB_BYTES;
  ring.reserve(10, 2);
  assert.equal(ring.buf.length, SLAB_BYTES);
  assert.equal(ring.slab, 3);
  ring.release(2);
  assert.equal(ring.firstSlab, 3);
});

test('the ring grows for frequent misses, and not for the same misses at a low rate', () => {
  const sizeAfter = (msPerSlab: number): number => {
    let now = 0;
    const ring = new SlabRing(32 * SLAB_BYTES, { now: () => now });
    for (let seq = 0; seq < 200; seq += 2) {
      for (let i = 0; i < 200; i++) ring.noteMiss(ring.slab, 4000);
      now += msPerSlab;
      fill(ring, seq, seq + 2);
      ring.release(seq + 2);
    }
    return ring.bytes;
  };
  assert.deepEqual([sizeAfter(50), sizeAfter(1000)], [32 * SLAB_BYTES, RING_BYTES_MIN]);
});

test('a slab is reused unless readers have asked for as many bytes as it has', () => {
  for (const askedBytes of [SLAB_BYTES - 1, SLAB_BYTES]) {
    const ring = new SlabRing(0);
    fill(ring, 0, 4);
    const first = ring.bufOf(1);
    assert.equal(ring.lend(first, 1), false);
    const isLent = ring.lend(first, askedBytes - 1);
    ring.release(2);
    fill(ring, 4, 6);
    assert.deepEqual([isLent, first[0]], askedBytes < SLAB_BYTES ? [false, 4] : [true, 0]);
  }
});
