import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LogSink } from '../../base/platform/index.ts';
import { Prng } from '../../base/stdx/index.ts';
import { DataDirError, openDataDir } from './data-dir.ts';
import { MemoryDisk } from './memory-disk.ts';
import { CRC32C } from './wal/checksum.ts';
import { Wal } from './wal/wal.ts';

class Lines implements LogSink {
  readonly lines: string[] = [];

  log(level: string, message: string, fields?: Readonly<Record<string, unknown>>): void {
    this.lines.push(`${level} ${message} ${JSON.stringify(fields)}`);
  }
}

test('a new directory gets its layout, and is recognized once it has a log', async () => {
  const disk = new MemoryDisk();
  const dir = await openDataDir(disk, 'd/data');
  assert.deepEqual(dir, {
    path: 'd/data',
    memberDir: 'd/data/member',
    walDir: 'd/data/member/wal',
    backendPath: 'd/data/member/snap/db',
    hasWal: false,
  });
  const prng = new Prng(1);
  const random = { float: () => prng.float(), bytes: (length: number) => prng.bytes(length) };
  const metadata = { clusterId: 1n, memberId: 2n };
  await (
    await Wal.create(disk, dir.walDir, metadata, { checksum: CRC32C, random, segmentBytesFirst: 4096 })
  ).close();
  assert.equal((await openDataDir(disk, 'd/data')).hasWal, true);
});

test('the log may live elsewhere', async () => {
  const disk = new MemoryDisk();
  const dir = await openDataDir(disk, 'data', { walDir: 'fast/wal' });
  assert.equal(dir.walDir, 'fast/wal');
  assert.deepEqual(await disk.list('fast'), ['wal']);
  assert.deepEqual(await disk.list('data'), ['member']);
});

test('unknown names are warned about', async () => {
  const disk = new MemoryDisk();
  await disk.makeDir('data/other');
  await disk.makeDir('data/member');
  const log = new Lines();
  await openDataDir(disk, 'data', { log });
  assert.deepEqual(log.lines, [
    'warn found invalid file under data directory {"filename":"other","data-dir":"data"}',
  ]);
});

test('the directory of a proxy is refused', async () => {
  const proxy = new MemoryDisk();
  await proxy.makeDir('data/proxy');
  await assert.rejects(openDataDir(proxy, 'data'), DataDirError);
  await proxy.makeDir('data/member');
  await assert.rejects(openDataDir(proxy, 'data'), /both member and proxy directories exist/);
});
