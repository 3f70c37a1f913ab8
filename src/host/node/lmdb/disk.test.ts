import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { LmdbBackend } from './backend.js';
import { CorruptBackendError } from './check.js';

const RECORDS = Array.from({ length: 1000 }, (_, i) => ({
  key: Uint8Array.of(i >> 8, i & 255),
  valueBytes: 1000,
}));
const FIRST = RECORDS[0]!.key;

async function filled(t: TestContext): Promise<LmdbBackend> {
  const dir = mkdtempSync(join(tmpdir(), 'quoin-lmdb-'));
  const backend = await LmdbBackend.open(join(dir, 'db'));
  t.after(() => backend.close().then(() => rmSync(dir, { recursive: true })));
  await backend.commit((tx) => {
    for (const { key, valueBytes } of RECORDS) tx.put('key', key, new Uint8Array(valueBytes).fill(0xa7));
  });
  return backend;
}

test('the map has no read-ahead, and a scan of all records does not use it', async (t) => {
  const backend = await filled(t);
  if (process.platform !== 'linux') return;
  const mapped = (field: string): string[] =>
    readFileSync('/proc/self/smaps', 'utf8')
      .split(`${backend.path}\n`)
      .slice(1)
      .map((rest) => new RegExp(`^${field}:(.*)$`, 'm').exec(rest)![1]!);
  const residentKib = (): number => mapped('Rss').reduce((sum, each) => sum + Number.parseInt(each, 10), 0);
  assert.ok(mapped('VmFlags').every((flags) => flags.includes(' rr')));
  backend.snapshot().close();
  backend.scan('key', FIRST, undefined, () => false);
  const before = residentKib();
  backend.scan('key', FIRST, undefined, () => true);
  assert.equal(residentKib(), before);
  await backend.disk.prefetch(RECORDS);
  assert.ok(residentKib() >= RECORDS.length, 'a prefetch maps the pages');
});

test('a scan of all records sees the same state as the get before it, while a commit lands', async (t) => {
  const backend = await filled(t);
  for (let i = 0; i < 3; i++) {
    const key = Uint8Array.of(9, i);
    const committed = backend.commit((tx) => tx.put('key', key, key));
    for (let isThere = false; !isThere; ) {
      await new Promise((resolve) => setImmediate(resolve));
      isThere = backend.get('key', key) !== undefined;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
      let count = 0;
      backend.scan('key', key, undefined, () => ++count > 0);
      assert.equal(count, Number(isThere));
    }
    await committed;
  }
});

test('prefetches end if the database is replaced or closed meanwhile', async (t) => {
  const backend = await filled(t);
  const staged = await backend.stage();
  const many = Array.from({ length: 20 }, () => RECORDS).flat();
  const first = backend.disk.prefetch(many);
  await new Promise((resolve) => setImmediate(resolve));
  staged.promote();
  await Promise.all([first, backend.disk.prefetch(many), backend.close()]);
});

test('reading ahead stops at a damaged page, and leaves no view open', async (t) => {
  const backend = await filled(t);
  const fd = openSync(backend.path, 'r+');
  const leaf = readFileSync(fd).indexOf(new Uint8Array(1000).fill(0xa7));
  writeSync(fd, new Uint8Array(8), 0, 8, leaf - (leaf % 4096));
  closeSync(fd);
  assert.throws(() => backend.scan('key', FIRST, undefined, () => true), CorruptBackendError);
  assert.ok(backend.disk.readAhead(FIRST) < 10_000);
  assert.equal(backend.snapshotCount, 0);
});
