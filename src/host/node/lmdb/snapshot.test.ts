import assert from 'node:assert/strict';
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { tempDir } from '../../../../tests/support/harness/index.ts';
import { crc32c, EMPTY_BYTES, encodeUtf8, Prng } from '../../../base/stdx/index.ts';
import { type BackendReader, OUTLINED_BYTES_MAX } from '../../../store/mvcc/index.ts';
import { LmdbBackend } from './backend.ts';
import { CorruptBackendError } from './check.ts';

async function opened(t: TestContext): Promise<LmdbBackend> {
  const backend = await LmdbBackend.open(join(tempDir('lmdb'), 'db'));
  t.after(() => backend.close());
  return backend;
}

const keyOf = (i: number): Uint8Array =>
  encodeUtf8(
    String(i)
      .padStart(6, '0')
      .padEnd(6 + (i % 40), '.'),
  );

function shown(reader: BackendReader, from = EMPTY_BYTES, to?: Uint8Array, bytesMax = Infinity): string[] {
  const lines: string[] = [];
  reader.scan('key', from, to, (key, value) => {
    lines.push(`${key.toHex()} ${value.length} ${value.length <= bytesMax ? crc32c(value) : ''}`);
    return true;
  });
  return lines;
}

test('a view reads the same data as the library, while later commits reuse pages', async (t) => {
  const backend = await opened(t);
  const prng = new Prng(1);
  const source = prng.bytes(30_000);
  let next = 0;
  const commit = (): Promise<void> =>
    backend.commit((tx) => {
      for (let i = 0; i < 1500; i++) {
        const start = prng.below(10_000);
        tx.put(
          'key',
          keyOf(next++),
          source.subarray(start, start + prng.below(prng.chance(0.02) ? 20_000 : 900)),
        );
        if (prng.chance(0.6)) tx.delete('key', keyOf(prng.below(next)));
      }
    });
  for (let round = 0; round < 4; round++) {
    await commit();
    const view = backend.snapshot();
    const bounds = Array.from(
      { length: 10 },
      () => [keyOf(prng.below(next)), keyOf(prng.below(next))] as const,
    );
    const keys = Array.from({ length: 200 }, () => keyOf(prng.below(next + 10)));
    const all = (reader: BackendReader): unknown => [
      shown(reader),
      bounds.map(([from, to]) => shown(reader, from, to)),
      keys.map((key) => reader.get('key', key)?.slice()),
    ];
    const expected = all(backend);
    const outline = shown(backend, EMPTY_BYTES, undefined, OUTLINED_BYTES_MAX);
    for (let i = 0; i < 3; i++) await commit();
    assert.deepEqual(all(view), expected);
    assert.deepEqual(shown(view.outline!, EMPTY_BYTES, undefined, OUTLINED_BYTES_MAX), outline);
    view.close();
  }
});

test("a visitor's record stays as it is while it reads others", async (t) => {
  const backend = await opened(t);
  await backend.commit((tx) => {
    for (let i = 0; i < 500; i++) tx.put('key', keyOf(i), new Uint8Array(i % 7 === 0 ? 5000 : 500).fill(i));
  });
  const view = backend.snapshot();
  let i = 0;
  view.scan('key', EMPTY_BYTES, undefined, (key, value) => {
    assert.equal(view.get('key', keyOf((i + 280) % 500))![0], ((i + 280) % 500) % 256);
    assert.deepEqual([key, value[0]], [keyOf(i), i++ % 256]);
    return true;
  });
  view.close();
  assert.equal(i, 500);
});

test('a page that does not match its tree is named in the error', async (t) => {
  const backend = await opened(t);
  await backend.commit((tx) => {
    for (let i = 0; i < 500; i++) tx.put('key', keyOf(i), encodeUtf8(`value ${i}.`.repeat(20)));
  });
  const found = readFileSync(backend.path).indexOf('value 250.');
  const fd = openSync(backend.path, 'r+');
  // One of these is the beginning of its page, whatever their size.
  for (const bytes of [4096, 16_384, 32_768, 65_536])
    writeSync(fd, new Uint8Array(8), 0, 8, found - (found % bytes));
  closeSync(fd);
  const view = backend.snapshot();
  assert.throws(() => shown(view), CorruptBackendError);
  view.close();
});
