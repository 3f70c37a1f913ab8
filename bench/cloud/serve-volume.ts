/** A program that serves one cloud volume from memory over FUSE. Its arguments are the milliseconds of a flush, and a seed. */
import { Prng } from '../../src/base/stdx/prng.ts';
import { serveFiles } from '../../tests/faults/power/machine/fuse.ts';

/** Only the pages that are written take memory. */
const VOLUME_BYTES = 2 ** 32;
const [SLOW_FLUSH_SHARE, SLOW_FLUSH_FACTOR] = [0.01, 20];
/** The baseline of Amazon's gp3 volumes, which count a larger write as several. */
const [WRITES_PER_SECOND, WRITE_BYTES] = [3000, 256 * 1024];

const [flushMs, seed] = process.argv.slice(2).map(Number) as [number, number];
const contents = Buffer.alloc(VOLUME_BYTES);
const random = new Prng(seed);
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const block = (ms: number): void => void Atomics.wait(neverNotified, 0, 0, ms);

/** A token bucket that holds the writes of one second. */
const bucket = { tokens: WRITES_PER_SECOND, filledAtMs: performance.now() };

function takeTokens(count: number): void {
  const nowMs = performance.now();
  const added = ((nowMs - bucket.filledAtMs) / 1000) * WRITES_PER_SECOND;
  bucket.tokens = Math.min(WRITES_PER_SECOND, bucket.tokens + added) - count;
  bucket.filledAtMs = nowMs;
  if (bucket.tokens < 0) block((-bucket.tokens / WRITES_PER_SECOND) * 1000);
}

serveFiles({
  sizeBytes: VOLUME_BYTES,
  read: (_file, offset, length) => [contents.subarray(offset, offset + length)],
  write(_file, offset, bytes) {
    takeTokens(Math.ceil(bytes.length / WRITE_BYTES));
    contents.set(bytes, offset);
    return true;
  },
  flush: () => block(random.chance(SLOW_FLUSH_SHARE) ? flushMs * SLOW_FLUSH_FACTOR : flushMs),
});
