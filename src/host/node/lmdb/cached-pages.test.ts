import assert from 'node:assert/strict';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { eventually } from '../../../../tests/support/harness/index.ts';
import { attempt, EMPTY_BYTES, whenLoaded } from '../../../base/stdx/index.ts';
import { TableScan } from '../../../store/mvcc/index.ts';
import { loadLibc } from '../runtime/libc.ts';
import { LmdbBackend } from './backend.ts';
import { CorruptBackendError } from './check.ts';

const MADV_DONTNEED = 4;
const POSIX_FADV_DONTNEED = 4;

/** Most values fit into a leaf, and one spans several loads. */
const RECORDS = Array.from({ length: 1000 }, (_, i) => ({
  key: Uint8Array.of(i >> 8, i & 255),
  value: new Uint8Array(i === 500 ? 3_000_000 : i % 10 === 0 ? 9000 : 1000).fill(i),
}));

/** Takes the file's pages from this process's maps, and then from the page cache. */
function evict(path: string): void {
  const libc = loadLibc();
  for (const line of readFileSync('/proc/self/maps', 'utf8').split('\n')) {
    const [start = 0, end = 0] = line.split(/[- ]/, 2).map((hex) => Number.parseInt(hex, 16));
    if (line.endsWith(path))
      libc.func('int madvise(intptr_t, size_t, int)')(start, end - start, MADV_DONTNEED);
  }
  const fd = openSync(path, 'r');
  libc.func('int posix_fadvise(int, int64_t, int64_t, int)')(fd, 0, 0, POSIX_FADV_DONTNEED);
  closeSync(fd);
  // Recent answers of the kernel are still believed.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
}

/** Runs the test only where pages can be evicted, which excludes a file system in memory. */
function coldTest(name: string, run: (backend: LmdbBackend) => Promise<void>): void {
  test(name, async (t: TestContext) => {
    if (process.platform !== 'linux') return t.skip('needs a page cache that can be emptied');
    const dir = mkdtempSync(join(tmpdir(), 'quoin-lmdb-'));
    const backend = await LmdbBackend.open(join(dir, 'db'));
    t.after(() => backend.close().then(() => rmSync(dir, { recursive: true })));
    await backend.commit((tx) => {
      for (const { key, value } of RECORDS) tx.put('key', key, value);
    });
    evict(backend.path);
    const probe = attempt(() => backend.get('key', RECORDS[0]!.key));
    if (probe === undefined) return t.skip('needs a page cache that can be emptied');
    await probe;
    evict(backend.path);
    const faults = process.resourceUsage().majorPageFault;
    await run(backend);
    assert.ok(process.resourceUsage().majorPageFault - faults < 20, 'the map is not read from the disk');
  });
}

coldTest('a get is interrupted until its pages are loaded', async (backend) => {
  for (const { key, value } of [RECORDS[999]!, RECORDS[10]!, RECORDS[500]!]) {
    evict(backend.path);
    assert.notEqual(
      attempt(() => backend.get('key', key)),
      undefined,
    );
    assert.ok(backend.disk.loadingMs() > 0);
    assert.deepEqual(await whenLoaded(() => backend.get('key', key)!.slice()), value);
    // The kernel's read-ahead may have overtaken a load.
    await eventually(() => backend.disk.loadingMs() === 0);
  }
});

coldTest('a touch loads all that the get needs', async (backend) => {
  const { key } = RECORDS[500]!;
  await whenLoaded(() => backend.disk.touch('key', key, 0));
  assert.equal(
    attempt(() => backend.get('key', key)),
    undefined,
  );
});

coldTest(
  'a view is scanned whole however often it is interrupted, and the size needs no page',
  async (backend) => {
    assert.equal(
      attempt(() => assert.ok(backend.size().inUseBytes > 4_000_000)),
      undefined,
    );
    assert.notEqual(
      attempt(() => backend.snapshot()),
      undefined,
    );
    const view = await whenLoaded(() => backend.snapshot());
    const [scan, seen] = [new TableScan('key'), [] as typeof RECORDS];
    await whenLoaded(() =>
      scan.resume(view, (key, value) => seen.push({ key: key.slice(), value: value.slice() }) > 0),
    );
    view.close();
    assert.deepEqual([seen, backend.snapshotCount], [RECORDS, 0]);
  },
);

coldTest('commits that wait for the root pages keep their order', async (backend) => {
  const key = Uint8Array.of(1);
  await Promise.all([1, 2, 3].map((n) => backend.commit((tx) => tx.put('meta', key, Uint8Array.of(n)))));
  assert.deepEqual(backend.get('meta', key)!.slice(), Uint8Array.of(3));
});

coldTest('a defragmentation copies a cold file whole', async (backend) => {
  assert.equal(await backend.defragment(), false);
  await backend.commit((tx) => tx.put('key', RECORDS[500]!.key, RECORDS[500]!.value));
  evict(backend.path);
  assert.equal(await backend.defragment(), true);
  let count = 0;
  backend.scan(
    'key',
    EMPTY_BYTES,
    undefined,
    (_, value) => Buffer.compare(value, RECORDS[count++]!.value) === 0,
  );
  assert.equal(count, RECORDS.length);
});

coldTest('a page that cannot be loaded is reported as damage', async (backend) => {
  truncateSync(backend.path, 2_000_000);
  await assert.rejects(
    whenLoaded(() => backend.get('key', RECORDS[999]!.key)),
    CorruptBackendError,
  );
});

coldTest('loads end if the database is replaced meanwhile', async (backend) => {
  const staged = await backend.stage();
  const loads = RECORDS.map(({ key }) => attempt(() => backend.get('key', key)));
  staged.promote();
  await Promise.all(loads);
  assert.equal(backend.get('key', RECORDS[0]!.key), undefined);
});

coldTest('the file is locked piece by piece, and unlocked', async (backend) => {
  const lockedKib = (): number =>
    Number(/VmLck:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))![1]);
  // An unprivileged process may lock 8 MiB.
  while (await whenLoaded(() => backend.disk.lockMore!()));
  assert.equal(lockedKib() * 1024, backend.size().allocatedBytes);
  backend.disk.unlock!();
  assert.equal(lockedKib(), 0);
});
