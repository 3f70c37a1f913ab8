import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concatBytes, copyOf, encodeUtf8, Prng } from '../../base/stdx/index.ts';
import { BoltWriter } from './bolt-writer.ts';
import { ArrivingFile, BoltFile, BoltLayout, bytesSource, CorruptBoltError } from './index.ts';

const PAGE_BYTES = 512;
const NAMES = ['before', 'key', 'later'].map(encodeUtf8);
const KEY = NAMES[1]!;

function fileOf(
  prng: Prng,
  keyCount: number,
  announced: Uint8Array | 'none' = KEY,
  sizes = [0, 10, 10, 100, 480, 2000],
): Uint8Array {
  const newValue = () => new Uint8Array(prng.pick(sizes)).fill(prng.pick([1, 2, 3]));
  const buckets = [prng.pick([0, 30]), keyCount, 30].map((count) =>
    Array.from({ length: count }, (_, i) => [encodeUtf8(String(i).padStart(8, '0')), newValue()] as const),
  );
  const layout = new BoltLayout(PAGE_BYTES);
  buckets.forEach((records, i) => {
    layout.beginBucket(NAMES[i]!);
    for (const [key, value] of records) layout.add(key, value.length);
    layout.endBucket();
  });
  layout.finish();
  const pages: Uint8Array[] = [];
  const span = announced === 'none' ? undefined : layout.spanOf(announced);
  const writer = new BoltWriter(layout, (page) => pages.push(page.slice()), span);
  buckets.forEach((records, i) => {
    writer.beginBucket(NAMES[i]!);
    for (const [key, value] of records) writer.add(key, value);
    writer.endBucket();
  });
  writer.finish();
  return concatBytes(pages);
}

/** Checks a file, and returns the records of all buckets. `arrived` are those of the bucket `key` that it no longer has. */
function contentOf(file: BoltFile, arrived: string[] = []): string[][] {
  for (const _ of file.check());
  return NAMES.map((name) => {
    const records = name === KEY ? arrived : [];
    for (const at = file.bucket(name); at?.next();)
      records.push(
        `${copyOf(at.buf, at.keyStart, at.keyEnd).toHex()}=${copyOf(at.buf, at.keyEnd, at.valueEnd).toHex()}`,
      );
    return records;
  });
}

function receive(bytes: Uint8Array, chunkBytes: () => number) {
  const arrived: string[] = [];
  const arriving = new ArrivingFile((key, value) => arrived.push(`${key.toHex()}=${value.toHex()}`));
  const parts: Uint8Array[] = [];
  for (let at = 0, end = 0; at < bytes.length; at = end) {
    end = at + chunkBytes();
    parts.push(...arriving.push(bytes.subarray(at, end)));
  }
  const stored = concatBytes(parts);
  const arrivedCount = arrived.length;
  return { arrivedCount, stored, content: contentOf(arriving.open(bytesSource(stored), KEY), arrived) };
}

test('in chunks of any size, the announced tree is read and not stored', () => {
  for (let seed = 1; seed <= 40; seed++) {
    const prng = new Prng(seed);
    const count = prng.pick([20, 21, 100, 1500]);
    // With the second sizes, the elements of a leaf fill more than a page.
    const sizes = prng.pick([undefined, [0, 0, 0, 0, 0, 0, 0, 300]]);
    const bytes = fileOf(prng, count, KEY, sizes);
    const { arrivedCount, stored, content } = receive(bytes, () => prng.pick([1, 7, 15, 16, 500, 512, 5000]));
    assert.deepEqual(content, contentOf(new BoltFile(bytesSource(bytes))), `seed ${seed}`);
    assert.equal(arrivedCount, count, `seed ${seed}`);
    assert.ok(stored.length < bytes.length && stored.length < 100_000, `seed ${seed}`);
  }
});

test('a file that announces nothing, or whose keys are inline, is stored whole', () => {
  for (const bytes of [fileOf(new Prng(1), 100, 'none'), fileOf(new Prng(1), 0)]) {
    const { arrivedCount, stored } = receive(bytes, () => 100);
    assert.deepEqual([arrivedCount, stored], [0, bytes]);
  }
});

test("a file that announces another bucket's tree is refused", () => {
  assert.throws(() => receive(fileOf(new Prng(1), 100, NAMES[2]), () => 100), /not the root of the bucket/);
});

test('a damaged overflow count is refused before the pages that it claims have arrived', () => {
  const bytes = fileOf(new Prng(2), 1500);
  let page = 3 * PAGE_BYTES;
  const middle = Buffer.from(bytes).indexOf('00000700');
  while (page < middle || bytes[page + 12] === 0) page += (1 + bytes[page + 12]!) * PAGE_BYTES;
  bytes[page + 12] = 200;
  assert.throws(
    () => receive(bytes.subarray(0, page + 2 * PAGE_BYTES), () => 100),
    /overflow does not match/,
  );
});

test('a truncated file is refused', () => {
  const bytes = fileOf(new Prng(2), 100);
  for (let length = 0; length < bytes.length; length += 256)
    assert.throws(() => receive(bytes.subarray(0, length), () => 1000), CorruptBoltError, `${length}`);
});

test('a damaged file is accepted only if the reader of whole files accepts it, with the same records', () => {
  const prng = new Prng(3);
  const bytes = fileOf(prng, 60);
  let refused = 0;
  for (let page = 0; page < bytes.length; page += PAGE_BYTES) {
    for (let offset = 0; offset < (page === 0 ? 104 : 48); offset += page === 0 ? 1 : 4) {
      const damaged = bytes.slice();
      damaged[page + offset]! ^= prng.pick([1, 2, 16]);
      let content: string[][];
      try {
        content = receive(damaged, () => 3000).content;
      } catch (error) {
        if (!(error instanceof CorruptBoltError)) throw error;
        refused++;
        continue;
      }
      assert.deepEqual(content, contentOf(new BoltFile(bytesSource(damaged))), `offset ${page + offset}`);
    }
  }
  assert.ok(refused > 100, `${refused} were refused`);
});
