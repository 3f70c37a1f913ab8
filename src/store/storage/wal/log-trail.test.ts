import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Prng } from '../../../base/stdx/index.ts';
import { EntryKind } from '../../../raft/index.ts';
import { MemoryDisk } from '../memory-disk.ts';
import { CRC32C } from './checksum.ts';
import type { WalCreateOptions } from './create.ts';
import { recoverWal } from './recovery.ts';
import { EMPTY_MARKER } from './replay.ts';
import { Wal } from './wal.ts';

const markerAt = (index: number, term = 2) => ({ ...EMPTY_MARKER, index, term });

/** Logs with one seed have one salt, and are continuations of one copy. Each text is a frame, with an entry for each letter. */
async function logOf(seed: number, frames: string[], more: Partial<WalCreateOptions> = {}, releaseTo = 0) {
  const [disk, prng] = [new MemoryDisk(), new Prng(seed)];
  const random = { float: () => prng.float(), bytes: (length: number) => prng.bytes(length) };
  const options = { checksum: CRC32C, random, segmentBytesFirst: 4096, ...more };
  const wal = await Wal.create(disk, 'wal', { clusterId: 1n, memberId: 2n }, options);
  let index = more.marker?.index ?? 0;
  for (const text of frames) {
    const entries = [...text].map((letter) => ({
      index: ++index,
      term: 2,
      kind: EntryKind.NORMAL,
      data: Uint8Array.of(letter.charCodeAt(0)),
    }));
    await new Promise((resolve) => wal.append(undefined, entries, resolve));
    if (index !== releaseTo) continue;
    wal.beginSegment();
    await new Promise((resolve) => wal.saveSnapshotMarker(markerAt(index), resolve));
    wal.releaseTo(index);
  }
  await wal.close();
  const { replay } = await recoverWal(disk, 'wal', CRC32C);
  const databaseAt = (at: number) => ({ index: at, term: 2, stamp: wal.trail.stampAt(at) });
  return { replay, databaseAt };
}

test('a log continues its own database at any index, also if it has lost later frames', async () => {
  const [whole, shorter] = [await logOf(1, ['a', 'bc', '', 'd']), await logOf(1, ['a', 'bc'])];
  for (const index of [1, 2, 3, 4]) {
    const database = whole.databaseAt(index);
    assert.ok(!whole.replay.isForeignTo(database) && !shorter.replay.isForeignTo(database));
  }
});

test('another log is foreign, and so is another continuation, however its entries are framed', async () => {
  const database = (await logOf(1, ['a', 'b', 'c', 'd'])).databaseAt(4);
  for (const other of [
    await logOf(2, ['a', 'b', 'c', 'd', 'e']),
    await logOf(1, ['a', 'X', 'c', 'd', 'e']),
    await logOf(1, ['a', 'wxyz']),
    await logOf(1, ['a', '', '', '', 'X', 'xyz'], {}, 2),
  ]) {
    assert.ok(other.replay.isForeignTo(database));
    assert.ok(!other.replay.isForeignTo({ ...database, stamp: undefined }));
  }
});

test('a log that has released the frame continues the database', async () => {
  const { replay, databaseAt } = await logOf(1, ['a', 'b', 'c'], {}, 2);
  assert.ok(!replay.isForeignTo(databaseAt(2)));
});

test('a database that the log cannot continue is left to the repair', async () => {
  const { replay } = await logOf(1, ['a', 'b', 'c'], {}, 2);
  const { databaseAt } = await logOf(2, ['a', 'b', 'c', 'd']);
  assert.deepEqual(
    [1, 2, 3, 4].map((index) => replay.isForeignTo(databaseAt(index))),
    [false, true, true, false],
  );
});

test('a log that an earlier release has made for a database continues it, until a member adds an entry', async () => {
  const { databaseAt } = await logOf(1, ['a', 'b']);
  const madeIn = (term: number, more: { salt?: number } = { salt: 7 }) =>
    logOf(2, ['x'], { ...more, marker: markerAt(1), hardState: { term, vote: 0n, commit: 1 } });
  const [truncated, used] = [await madeIn(3), await madeIn(2)];
  assert.ok(!truncated.replay.isForeignTo(databaseAt(1)));
  assert.ok(truncated.replay.isForeignTo({ ...databaseAt(1), term: 1 }));
  assert.ok(used.replay.isForeignTo(databaseAt(1)));
  assert.ok((await madeIn(3, {})).replay.isForeignTo(databaseAt(1)));
  assert.ok(truncated.replay.isForeignTo(databaseAt(2)));
});
