import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { crc32c, Prng, useNativeCrc32c } from '../../base/stdx/index.ts';
import { loadNativeChecksums, NODE_CRC32 } from './checksum.ts';

const BYTES = new Prng(1).bytes(1_100_000).subarray(3);
const LENGTHS = [...Array.from({ length: 1100 }, (_, i) => i), 24_575, 24_576, 65_537, 1_048_577];
const SEEDS = [0, 1, 0x8000_0000, 0xffff_ffff];

/** The checksums of every length at several alignments. */
function checksums(of: typeof NODE_CRC32.update): number[] {
  return LENGTHS.flatMap((length) => SEEDS.map((seed, i) => of(BYTES, seed, 5 * i, 5 * i + length)));
}

useNativeCrc32c(undefined);
const PORTABLE = [
  checksums(crc32c),
  checksums((bytes, seed, start, end) => crc32(bytes.subarray(start, end), seed)),
];
const current = (): number[][] => [checksums(crc32c), checksums(NODE_CRC32.update)];

test('a binary that is missing or wrong is not used', () => {
  assert.match(loadNativeChecksums(() => assert.fail('no binary'))!, /not installed/);
  assert.match(loadNativeChecksums(() => ({ crc32, crc32c: crc32 }))!, /wrong checksums/);
  assert.match(loadNativeChecksums(() => ({ crc32: crc32c, crc32c }))!, /wrong checksums/);
  assert.deepEqual(current(), PORTABLE);
});

test('the native checksums equal the portable ones', (t) => {
  const problem = loadNativeChecksums();
  if (problem?.includes('not installed')) return t.skip(problem);
  assert.deepEqual([problem, current()], [undefined, PORTABLE]);
});
