import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../base/stdx/index.ts';
import { type FileEntry, KeyFileError, KeyFileWriter, readKeyFile, streamKeyFile } from './index.ts';
import { PieceCutter } from './pieces.ts';

const ENTRIES: FileEntry[] = Array.from({ length: 12 }, (_, i) => ({
  key: `/名字/${i}`,
  value: ['', '"},{"\\', '],[\\"', '😀\r\n'][i % 4]!,
  ...(i === 7 && { lease: 'a1' }),
}));

function written(format: 'text' | 'base64'): string {
  const writer = new KeyFileWriter(format);
  return writer.page(7, ENTRIES) + writer.end();
}

const FILES = [written('text'), written('base64')].flatMap((text) => [
  text,
  `\ufeff${text.replaceAll('\n', '\r\n')}`,
  JSON.stringify({ other: [1, {}], ...JSON.parse(text), more: true }),
  JSON.stringify(JSON.parse(text), undefined, 2),
]);

async function inPieces(bytes: Uint8Array, chunkBytes: number, pieceBytes: number) {
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
    bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes),
  );
  const pieces: (readonly FileEntry[])[] = [];
  const facts = await streamKeyFile(
    chunks,
    false,
    (piece) => pieces.push(piece),
    new PieceCutter(pieceBytes),
  );
  return { count: pieces.length, file: { entries: pieces.flat(), ...facts } };
}

test('a file is read in pieces, wherever its chunks end', async () => {
  for (const bytes of FILES.map((text) => Buffer.from(text))) {
    for (const chunkBytes of [1, 7, 100_000]) {
      const { count, file } = await inPieces(bytes, chunkBytes, 1);
      assert.deepEqual([count, file], [ENTRIES.length, readKeyFile(bytes)]);
    }
  }
});

test('a file in UTF-16 is read whole', async () => {
  const { count, file } = await inPieces(Buffer.from(`\ufeff${written('text')}`, 'utf16le'), 5, 1);
  assert.deepEqual([count, file.entries], [1, ENTRIES]);
});

test('a repeated key is found across pieces, with its place in the file', async () => {
  for (const text of FILES.slice(0, 4)) {
    const bytes = Buffer.from(text.replace('/名字/9', '/名字/2'));
    const whole = await Promise.try(() => readKeyFile(bytes)).catch((error) => error);
    assert.equal(whole.problem, 'repeated-key');
    await assert.rejects(inPieces(bytes, 9, 100), { message: whole.message });
  }
});

test('a damaged file is refused in pieces exactly if it is refused whole', async () => {
  const prng = new Prng(1);
  const refused = (error: unknown) => (error instanceof KeyFileError ? 'refused' : Promise.reject(error));
  for (let round = 0; round < 3000; round++) {
    const text = prng.pick(FILES);
    const at = prng.below(text.length);
    const added = prng.pick(['', ...'",{}[]\\1']);
    const bytes = Buffer.from(text.slice(0, at) + added + text.slice(at + prng.below(2)));
    const whole = await Promise.try(() => readKeyFile(bytes, true).entries).catch(refused);
    const entries: FileEntry[] = [];
    const cutter = new PieceCutter(1 + prng.below(200));
    const streamed = streamKeyFile([bytes], true, (piece) => entries.push(...piece), cutter);
    assert.deepEqual(await streamed.then(() => entries, refused), whole, bytes.toString());
  }
});
