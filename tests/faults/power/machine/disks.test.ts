import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Disks } from './disks.ts';

const textAt = (disks: Disks, disk: number, offset: number, length: number): string =>
  Buffer.concat(disks.read(disk, offset, length)).toString();

test('a cut keeps only what the same disk has flushed', () => {
  const disks = new Disks();
  for (const disk of [0, 1]) disks.write(disk, 4095, Buffer.from('old'));
  disks.flush(0);
  disks.flush(0);
  disks.write(0, 4095, Buffer.from('new'));
  const { flushes, end } = disks.keep('run');
  assert.equal(flushes.length, 1);
  disks.rebuild(end);
  assert.deepEqual([textAt(disks, 0, 4095, 3), textAt(disks, 1, 4095, 3)], ['old', '\0\0\0']);
  disks.rebuild({ ...end, ...flushes[0] });
  assert.equal(textAt(disks, 0, 4095, 3), '\0\0\0');
});

test('a torn write keeps some of its sectors, each whole', () => {
  const disks = new Disks();
  disks.write(0, 4096, Buffer.alloc(4096, 'x'));
  disks.rebuild({ ...disks.keep('run').end, torn: { share: 0.5, sectorBytes: 512, seed: 1 } });
  const sectors = new Set(textAt(disks, 0, 4096, 4096).match(/.{512}/g));
  assert.deepEqual(sectors, new Set(['x'.repeat(512), '\0'.repeat(512)]));
});
