import assert from 'node:assert/strict';
import fs, { readdirSync, statfsSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { observing } from '../../../../tests/etcd/takeover/file-operations.ts';
import { tempDir } from '../../../../tests/support/harness/temp-dir.ts';
import { Prng } from '../../../base/stdx/index.ts';
import type {
  BackendSnapshot,
  BackendTransaction,
  DefragmentationControl,
  RunningDefragmentation,
  Table,
} from '../../../store/mvcc/index.ts';
import { LmdbBackend } from './backend.ts';

const MIB = 1024 * 1024;
const keyOf = (n: number): Uint8Array => Uint8Array.of(n >> 16, (n >> 8) & 255, n & 255);

/** A backend with `count` records of 3 kB and free pages, and a model of its content. */
async function open(t: TestContext, count: number) {
  const dir = tempDir('copy');
  const backend = await LmdbBackend.open(join(dir, 'db'));
  t.after(() => backend.close());
  const model = new Map<string, number>();
  let last = 0;
  const put = (tx: BackendTransaction, table: Table, n: number, fill: number, bytes = 3000): void => {
    tx.put(table, keyOf(n), new Uint8Array(bytes).fill(fill));
    model.set(`${table} ${n}`, fill);
  };
  const remove = (tx: BackendTransaction, table: Table, n: number): void => {
    tx.delete(table, keyOf(n));
    model.delete(`${table} ${n}`);
  };
  const append = (tx: BackendTransaction, bytes?: number): void => put(tx, 'key', ++last, last & 255, bytes);
  await backend.commit((tx) => {
    for (let i = 0; i < count; i++) append(tx);
    put(tx, 'auth', 1, 1, 2 * MIB);
  });
  await backend.commit((tx) => remove(tx, 'auth', 1));
  const assertWhole = (): void => {
    const stored = new Map<string, number>();
    for (const table of ['key', 'lease', 'meta'] as const) {
      backend.scan(table, new Uint8Array(0), undefined, (key, value) => {
        stored.set(`${table} ${(key[0]! << 16) | (key[1]! << 8) | key[2]!}`, value.at(-1)!);
        return true;
      });
    }
    assert.deepEqual(stored, model);
    assert.deepEqual(readdirSync(dir), ['db', 'db-lock']);
  };
  let copy: RunningDefragmentation;
  const defragment = (control: Partial<DefragmentationControl> = {}) =>
    backend.defragment({
      memoryBytes: 128 * 1024,
      roomBytes: 0,
      spareBytes: 0,
      onBegin: (running) => {
        copy = running;
      },
      rest: async () => {},
      ...control,
    });
  return { backend, put, remove, append, assertWhole, defragment, copy: () => copy, last: () => last };
}

for (const seed of [1, 2, 3]) {
  test(`a copy has every change that was committed beside it (seed ${seed})`, async (t) => {
    const { backend, put, remove, append, assertWhole, defragment, copy, last } = await open(t, 1500);
    const random = new Prng(seed);
    const change = (tx: BackendTransaction): void => {
      append(tx, random.pick([1, 500, 40_000]));
      for (let i = 0; i < 20; i++) {
        const table = random.pick(['key', 'key', 'lease', 'meta'] as const);
        const n = 1 + random.below(table === 'key' ? last() : 50);
        if (random.chance(0.5)) remove(tx, table, n);
        else put(tx, table, n, random.below(256), 100);
      }
    };
    let isDone = false;
    const work = defragment().finally(() => {
      isDone = true;
    });
    let heldCount = 0;
    while (!isDone) {
      if (copy().holdsCommits) heldCount++;
      let parts = 3;
      if (random.chance(0.8)) await Promise.all([backend.commit(change), backend.commit(change)]);
      else await backend.commitInParts((tx) => (--parts === 0 ? change(tx) : append(tx)) ?? parts > 0);
    }
    assert.equal(await work, true);
    assert.ok(heldCount > 0);
    assertWhole();
  });
}

test('a copy says when appends or deletions outpace it, and ends once they wait', async (t) => {
  for (const isDeleting of [false, true]) {
    const { backend, remove, append, assertWhole, defragment, copy } = await open(t, 300);
    let outpacedCount = 0;
    const flood = (tx: BackendTransaction): void => {
      if (isDeleting) for (let n = 1; n < 10_000; n++) remove(tx, 'key', n);
      else append(tx, 6 * MIB);
    };
    const rest = async (): Promise<void> => {
      if (outpacedCount === 0) await backend.commit(flood);
      if (copy().isOutpaced) outpacedCount++;
    };
    assert.equal(await defragment({ rest }), true);
    assert.ok(outpacedCount > 0);
    assertWhole();
  }
});

test('a copy that is abandoned in its last step lets the waiting commits go on, and changes nothing', async (t) => {
  const { backend, append, assertWhole, defragment, copy } = await open(t, 100);
  const before = backend.size().allocatedBytes;
  const work = assert.rejects(defragment(), /enough/);
  while (!copy().holdsCommits) await new Promise((resolve) => setImmediate(resolve));
  const held = backend.commit(append);
  copy().abandon('enough');
  await Promise.all([held, work]);
  assertWhole();
  assert.ok(backend.size().allocatedBytes >= before);
});

test('if the copy cannot get its name, the waiting commits go to the original', async (t) => {
  const { backend, append, assertWhole, defragment, copy } = await open(t, 100);
  const refuseRename = ({ kind }: { kind: string }): void => {
    if (kind === 'rename') throw Object.assign(new Error('EBUSY'), { code: 'EBUSY' });
  };
  await observing(refuseRename, async () => {
    const work = assert.rejects(defragment(), /EBUSY/);
    while (!copy().holdsCommits) await new Promise((resolve) => setImmediate(resolve));
    await Promise.all([backend.commit(append), work]);
  });
  assertWhole();
});

test('leaves that are mostly empty are worth a copy, even without free pages', async (t) => {
  const backend = await LmdbBackend.open(join(tempDir('copy'), 'db'));
  t.after(() => backend.close());
  for (let from = 0; from < 3000; from += 150) {
    const numbers = Array.from({ length: 150 }, (_, i) => from + i);
    await backend.commit((tx) => numbers.forEach((n) => void tx.put('key', keyOf(n), new Uint8Array(1200))));
    await backend.commit((tx) => numbers.forEach((n) => void (n % 3 && tx.delete('key', keyOf(n)))));
  }
  const { allocatedBytes, inUseBytes } = backend.size();
  assert.ok(allocatedBytes - inUseBytes < MIB);
  await backend.defragment();
  assert.ok(backend.size().allocatedBytes < inUseBytes / 2);
});

test('a copy gives up when the disk lacks its spare room, at the start or later', async (t) => {
  const { backend, assertWhole, defragment } = await open(t, 100);
  await assert.rejects(
    defragment({ roomBytes: 2 ** 60, spareBytes: 1 }),
    /too little free space for the new database file/,
  );
  const control = {
    ...{ memoryBytes: 65_536, roomBytes: 0, spareBytes: 1, onBegin() {} },
    async rest() {
      control.spareBytes = 2 ** 60;
    },
  };
  await assert.rejects(backend.defragment(control), /too little free space for the new database file/);
  assertWhole();
});

test("beside a view, an automatic copy also needs room for the old file's free pages", async (t) => {
  const { backend, assertWhole } = await open(t, 100);
  const { bsize } = statfsSync(backend.path);
  const statfs = t.mock.method(fs, 'statfsSync', () => ({ frsize: bsize, bavail: MIB / bsize }));
  syncBuiltinESMExports();
  t.after(() => {
    statfs.mock.restore();
    syncBuiltinESMExports();
  });
  let view: BackendSnapshot | undefined;
  const control = {
    ...{ memoryBytes: 65_536, roomBytes: 0, spareBytes: 1, keepsRoom: true, onBegin() {} },
    async rest() {
      view ??= backend.snapshot();
    },
  };
  await assert.rejects(backend.defragment(control), /while a snapshot or a backup keeps the old file/);
  assert.equal(await backend.defragment({ ...control, keepsRoom: false }), true);
  view!.close();
  assertWhole();
});

test('a copy is synced after its last record and before it gets its name, and rarely before', async (t) => {
  const { backend, append, defragment, copy } = await open(t, 12_000);
  const { open: openFile } = await import('node:fs/promises');
  const handle = await openFile(backend.path);
  await handle.close();
  const seen: string[] = [];
  t.mock.method(Object.getPrototypeOf(handle), 'datasync', async () => {
    seen.push(copy().holdsCommits ? 'last sync' : 'sync');
    if (!copy().holdsCommits) await backend.commit(append);
  });
  await observing(
    ({ kind, to }) => void (kind === 'rename' && to === backend.path && seen.push('rename')),
    () => defragment({ memoryBytes: 4 * MIB }),
  );
  assert.deepEqual(seen, ['sync', 'sync', 'sync', 'last sync', 'rename']);
});
