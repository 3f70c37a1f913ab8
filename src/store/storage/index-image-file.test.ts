import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyOf, MalformedError, Prng } from '../../base/stdx/index.ts';
import { IndexImageFile } from './index-image-file.ts';
import { MemoryDisk } from './memory-disk.ts';
import { CRC32C } from './wal/checksum.ts';

async function fileOn(disk: MemoryDisk): Promise<IndexImageFile> {
  await disk.makeDir('member');
  return new IndexImageFile(disk, 'member', CRC32C);
}

function chunksOf(chunks: readonly Uint8Array[]): () => Promise<Uint8Array | undefined> {
  let at = 0;
  return async () => chunks[at++];
}

async function read(file: IndexImageFile): Promise<Uint8Array[] | undefined> {
  const chunks: Uint8Array[] = [];
  return (await file.read((chunk) => chunks.push(copyOf(chunk)))) ? chunks : undefined;
}

test('chunks of all sizes come back, and the last whole file is the one that counts', async () => {
  const disk = new MemoryDisk();
  const file = await fileOn(disk);
  assert.equal(await read(file), undefined);
  const prng = new Prng(1);
  for (const sizes of [[1], [5_000_000, 3], Array.from({ length: 3000 }, () => prng.between(1, 9000))]) {
    const chunks = sizes.map((size) => new Uint8Array(size).fill(prng.below(256)));
    await file.write(chunksOf(chunks));
    assert.deepEqual(await read(file), chunks);
    const failing = async (): Promise<never> => {
      throw new Error('given up');
    };
    await assert.rejects(file.write(failing), /given up/);
    assert.deepEqual(await read(new IndexImageFile(disk.crashClone(prng), 'member', CRC32C)), chunks);
    assert.deepEqual(await disk.list('member'), ['index']);
  }
});

test('a file that is cut off or changed is refused', async () => {
  const disk = new MemoryDisk();
  const file = await fileOn(disk);
  await file.write(chunksOf([new Uint8Array(100).fill(1), new Uint8Array(50).fill(2)]));
  const handle = await disk.open('member/index', 'buffered');
  const size = await handle.size();
  for (let at = 0; at < size; at++) {
    const was = new Uint8Array(1);
    await handle.read(was, at);
    const change = (byte: number): Promise<void> =>
      new Promise((resolve) => handle.write(Uint8Array.of(byte), at, () => resolve()));
    await change(was[0]! ^ 0x55);
    await assert.rejects(read(file), MalformedError, `byte ${at}`);
    await change(was[0]!);
  }
  for (let length = size - 1; length >= 0; length -= 7) {
    await handle.truncate(length);
    await assert.rejects(read(file), MalformedError, `${length} bytes`);
  }
});
