import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MemoryDisk } from '../../store/storage/memory-disk.ts';
import { PresenceFile } from './presence-file.ts';

test('a presence file that cannot be written is reported once', async () => {
  const disk = new MemoryDisk();
  const lines: string[] = [];
  const sink = { log: (level: string, message: string) => void lines.push(`${level} ${message}`) };
  const file = new PresenceFile(disk, 'missing', { clusterId: 1n, memberId: 2n }, sink);
  for (const index of [1, 2]) {
    file.save({ index, wallTime: 0 });
    await file.writing;
  }
  assert.equal(lines.length, 1);
  assert.match(lines[0]!, /^warn .* log in again/);
});
