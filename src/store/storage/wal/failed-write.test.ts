/** A write fails, its bytes stay in the page cache, and the member is restarted without a reboot. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { MemoryDisk } from '../memory-disk.ts';
import { CRC32C } from './checksum.ts';
import { Wal } from './wal.ts';

const OPTIONS = { checksum: CRC32C, segmentBytesFirst: 4096, segmentBytesMax: 4096 };

function append(wal: Wal, index: number, bytes: number): Promise<Error | undefined> {
  const entry = { index, term: 1, kind: 0, data: new Uint8Array(bytes).fill(index) } as const;
  return new Promise((resolve) => wal.append({ term: 1, vote: 0n, commit: 0 }, [entry], resolve));
}

async function logOfOneEntry(bytes = 100): Promise<{ disk: MemoryDisk; wal: Wal }> {
  const disk = new MemoryDisk({ cachesFailedWrites: true });
  const wal = await Wal.create(
    disk,
    'wal',
    { clusterId: 1n, memberId: 2n },
    { ...OPTIONS, random: new Prng(1) },
  );
  await append(wal, 1, bytes);
  // The next segment is prepared in the background.
  await new Promise((resolve) => setImmediate(resolve));
  return { disk, wal };
}

const failNextWrite = (disk: MemoryDisk): void =>
  disk.inject({ operation: 'write', code: 'EIO', path: '.wal', times: 1 });

async function entriesAfterPowerCut(disk: MemoryDisk, seed = 1): Promise<number> {
  return (await Wal.open(disk.crashClone(new Prng(seed)), 'wal', OPTIONS)).recovered.entries.length;
}

for (const [what, bytesBefore, bytes] of [
  ['a frame', 100, 1500],
  ['the first frame of a segment', 3600, 1500],
  ['the extension of a segment', 3600, 9000],
] as const) {
  test(`what is acknowledged after a failed write of ${what} survives a power cut`, async () => {
    const { disk: failing, wal: broken } = await logOfOneEntry(bytesBefore);
    failNextWrite(failing);
    assert.ok(await append(broken, 2, bytes));
    const disk = failing.killClone();
    const { wal, recovered } = await Wal.open(disk, 'wal', OPTIONS);
    const index = recovered.entries.length + 1;
    assert.equal(await append(wal, index, 1000), undefined);
    assert.equal(await entriesAfterPowerCut(disk), index);
  });
}

test('a power cut at any step of the restart leaves a sound log', async () => {
  const { disk: failing, wal } = await logOfOneEntry();
  failNextWrite(failing);
  await append(wal, 2, 1500);
  const steps: MemoryDisk[] = [];
  const disk: MemoryDisk = failing.killClone({
    cachesFailedWrites: true,
    schedule(_operation, _bytes, complete) {
      steps.push(disk.killClone({}));
      void Promise.resolve().then(complete);
    },
  });
  await Wal.open(disk, 'wal', OPTIONS);
  const counts = new Set<number>();
  for (const step of steps)
    for (let seed = 1; seed <= 20; seed++) counts.add(await entriesAfterPowerCut(step, seed));
  assert.deepEqual([...counts].sort(), [1, 2]);
});

test('the remains of a torn frame are erased again if the first attempt has failed', async () => {
  const { disk } = await logOfOneEntry();
  const path = disk.paths()[0]!;
  const erased = disk.contentOf(path);
  disk.setContent(path, erased.slice().fill(7, 1024, 1536));
  disk.inject({ operation: 'write', code: 'EIO', skip: 1, times: 1 });
  await assert.rejects(Wal.open(disk, 'wal', OPTIONS), /EIO/);
  await Wal.open(disk, 'wal', OPTIONS);
  assert.deepEqual(disk.crashClone(new Prng(1)).contentOf(path), erased);
});
