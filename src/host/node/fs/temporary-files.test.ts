import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { NodeTemporaryFiles } from './temporary-files.ts';

test('a temporary file has no name, may be closed during a flush, and reports failures once', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'quoin-temporary-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const lines: string[] = [];
  const files = new NodeTemporaryFiles(join(folder, 'response'), { log: (level) => void lines.push(level) });
  const file = files.open()!;
  const target = new Uint8Array(2);
  assert.ok(file.write(Uint8Array.of(1, 2, 3), 0) && file.read(target, 1));
  assert.deepEqual([[...target], readdirSync(folder)], [[2, 3], []]);
  assert.deepEqual([file.read(target, 2), file.read(target, 2), lines], [false, false, ['warn']]);
  const flushed = new Promise((resolve) => file.flush(resolve));
  file.close();
  assert.equal(await flushed, true);
  rmSync(folder, { recursive: true });
  assert.deepEqual([files.open(), files.freeBytes()], [undefined, 0]);
});

test('the files know whether the log is on another file system', () => {
  const isApartFrom = (walDir: string): boolean =>
    new NodeTemporaryFiles(join(tmpdir(), 'response'), { log() {} }, walDir).isApartFromLog;
  assert.deepEqual([isApartFrom(tmpdir()), isApartFrom('/dev')], [false, true]);
});
