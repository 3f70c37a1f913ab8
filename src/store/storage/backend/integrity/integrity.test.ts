import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DamageError, EMPTY_BYTES, encodeUtf8, Prng, successorOf } from '../../../../base/stdx/index.ts';
import { type BackendReader, Store, TABLES, type Table } from '../../../mvcc/index.ts';
import { CRC32C } from '../../wal/checksum.ts';
import { MemoryBackend } from '../memory-backend.ts';
import { VerifiedBackend } from '../verified-backend.ts';
import { MANIFEST_KEY } from './manifest.ts';

type Stored = readonly [Table, Uint8Array, Uint8Array];

function open(inner: MemoryBackend, more = {}): VerifiedBackend {
  return new VerifiedBackend(inner, { checksum: CRC32C, path: 'db', ...more }, true);
}

function recordsOf(reader: BackendReader): Stored[] {
  const records: Stored[] = [];
  for (const table of TABLES) {
    reader.scan(
      table,
      EMPTY_BYTES,
      undefined,
      (key, value) => records.push([table, key.slice(), value.slice()]) > 0,
    );
  }
  return records;
}

const linesOf = (reader: BackendReader): string[] =>
  recordsOf(reader).map(([table, key, value]) => `${table} ${key.toHex()} ${value.toHex()}`);

function storeOn(backend: VerifiedBackend): Store {
  const store = new Store(backend, { ringBytes: 0 });
  store.restore();
  return store;
}

/** Puts, compacts, and changes the other tables, all in one commit. */
function change(store: Store, prng: Prng): Promise<void> {
  for (let i = prng.between(1, 40); i > 0; i--) {
    const [key, value] = [encodeUtf8(`k${prng.below(50)}`), prng.bytes(prng.pick([5, 5, 5, 2100]))];
    store.begin();
    store.put(key, 0, key.length, value, 0, value.length, 0n);
    store.end();
  }
  if (prng.chance(0.7)) store.compact(store.revision - 10);
  for (let i = 0; i < 5; i++) store.compactSome(1000);
  const changes = TABLES.slice(1).map(
    (table) => [table, Uint8Array.of(prng.below(6)), prng.bytes(prng.below(4))] as const,
  );
  return store.flush((tx) => {
    for (const [table, key, value] of changes) {
      if (value.length === 1) tx.delete(table, key);
      else tx.put(table, key, value);
    }
  });
}

/** Returns a backend with a history, and the records that it had halfway. */
async function aged(seed: number): Promise<{ inner: MemoryBackend; earlier: Stored[] }> {
  const prng = new Prng(seed);
  const inner = new MemoryBackend();
  const store = storeOn(open(inner));
  let earlier: Stored[] = [];
  for (let round = 0; round < 8; round++) {
    await Promise.all([change(store, prng), change(store, prng)]);
    if (round === 4) earlier = recordsOf(inner);
  }
  return { inner, earlier };
}

function damaged(
  inner: MemoryBackend,
  table: Table,
  key: Uint8Array,
  value: Uint8Array | undefined,
): MemoryBackend {
  const copy = inner.crashClone(new Prng(1));
  copy.tamper(table, key, value);
  return copy;
}

test('every changed, missing, misplaced or outdated record is found by a scan, and reported once', async () => {
  const { inner, earlier } = await aged(1);
  const prng = new Prng(2);
  const now = new Set(linesOf(inner));
  const damages: [Table, Uint8Array, Uint8Array | undefined][] = recordsOf(inner).flatMap(
    ([table, key, value]) => {
      const at = prng.below(value.length);
      const flipped = value.map((byte, i) => (i === at ? byte ^ 1 : byte));
      return [
        [table, key, flipped],
        [table, key, undefined],
        [table, successorOf(key), value],
      ];
    },
  );
  const outdated = earlier.filter(
    ([table, key, value]) => !now.has(`${table} ${key.toHex()} ${value.toHex()}`),
  );
  assert.ok(outdated.some(([table]) => table === 'key') && outdated.some(([table]) => table === 'auth'));
  for (const [table, key, value] of [...damages, ...outdated]) {
    let reports = 0;
    const read = (): unknown =>
      recordsOf(open(damaged(inner, table, key, value), { onDamage: () => reports++ }));
    assert.throws(read, /^CorruptStoreError: database is damaged: db: /, `${table} ${key.toHex()}`);
    assert.equal(reports, 1);
  }
});

test('an old version of a meta record is found even if it returns after the table was verified', async () => {
  const inner = new MemoryBackend();
  const backend = open(inner);
  const key = encodeUtf8('applied');
  await backend.commit((tx) => tx.put('meta', key, Uint8Array.of(1)));
  const old = inner.get('meta', key)!.slice();
  await backend.commit((tx) => tx.put('meta', key, Uint8Array.of(2)));
  const reopened = open(inner);
  assert.deepEqual(reopened.get('meta', key), Uint8Array.of(2));
  inner.tamper('meta', key, old);
  assert.throws(() => reopened.get('meta', key), DamageError);
});

test('a database without its manifest is not taken for an old one, even if each first record is damaged', async () => {
  const { inner } = await aged(1);
  inner.tamper('meta', MANIFEST_KEY, undefined);
  for (const table of TABLES) {
    const first = recordsOf(inner).find(([each]) => each === table);
    if (first !== undefined)
      inner.tamper(
        table,
        first[1],
        first[2].map((byte) => byte ^ 1),
      );
  }
  assert.throws(() => recordsOf(open(inner)), /the manifest is missing/);
});

test('a view that is read in slices notices a missing record at the end', async () => {
  const { inner } = await aged(3);
  const readInSlices = (backend: MemoryBackend): void => {
    const view = open(backend).snapshot();
    for (let from: Uint8Array | undefined = EMPTY_BYTES; from !== undefined;) {
      const start: Uint8Array = from;
      from = undefined;
      view.scan('key', start, undefined, (key) => {
        from = successorOf(key);
        return false;
      });
    }
  };
  readInSlices(inner);
  const [table, key] = recordsOf(inner)[7]!;
  assert.throws(
    () => readInSlices(damaged(inner, table, key, undefined)),
    /the key table has \d+ records, but/,
  );
});

test('the scrub of a running store finds each changed or missing record', async () => {
  const { inner } = await aged(4);
  const store = storeOn(open(inner));
  while (store.compactSome(1000)) await store.flush(() => {});
  await store.flush(() => {});
  const scrub = (): void => {
    const pass = store.scrub();
    try {
      while (!pass.step(3000));
    } finally {
      pass.close();
    }
  };
  for (const [table, key, value] of recordsOf(inner)) {
    for (const wrong of [undefined, value.map((byte, i) => (i === 0 ? byte ^ 1 : byte))]) {
      inner.tamper(table, key, wrong);
      assert.throws(scrub, DamageError, `${table} ${key.toHex()}`);
    }
    inner.tamper(table, key, value);
  }
  scrub();
  assert.equal(inner.snapshotCount, 0);
});

test('an index image does not hide that a later record is missing', async () => {
  const { inner } = await aged(5);
  const store = storeOn(open(inner));
  while (store.compactSome(1000)) await store.flush(() => {});
  await store.flush(() => {});
  const writer = store.images.begin()!;
  const chunks: Uint8Array[] = [];
  for (let chunk = writer.next(100); chunk !== undefined; chunk = writer.next(100))
    chunks.push(chunk.slice());
  store.begin();
  store.put(Uint8Array.of(1), 0, 1, EMPTY_BYTES, 0, 0, 0n);
  store.end();
  await store.flush(() => {});
  const restore = (backend: MemoryBackend): void => {
    const restored = new Store(open(backend));
    const builder = restored.builder();
    for (const chunk of chunks) builder.addImage(chunk);
    restored.restore(builder);
  };
  restore(inner);
  const [table, key] = recordsOf(inner).findLast(([each]) => each === 'key')!;
  assert.throws(() => restore(damaged(inner, table, key, undefined)), /does not match the database/);
});

test('an old database is converted between other commits, and the conversion resumes after crashes', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const prng = new Prng(seed);
    let inner = new MemoryBackend();
    let backend = open(inner, { keepsOldFormat: true });
    let store = storeOn(backend);
    for (let i = 0; i < 10; i++) await change(store, prng);
    assert.equal(backend.conversion, 'not-begun');
    let slices = 0;
    for (; backend.conversion !== 'complete'; slices++) {
      const before = linesOf(backend);
      const converting = backend.convert(prng.pick([1, 3000, 30_000]));
      assert.deepEqual(linesOf(backend), before, `seed ${seed}`);
      if (prng.chance(0.2)) {
        inner = inner.crashClone(prng);
        backend = open(inner);
        assert.deepEqual(linesOf(backend), before, `seed ${seed}`);
        store = storeOn(backend);
      }
      await Promise.all([converting, prng.chance(0.3) && change(store, prng)]);
    }
    assert.ok(slices > 5);
    storeOn(open(inner)).validate();
    const [table, key] = prng.pick(recordsOf(inner));
    assert.throws(() => recordsOf(open(damaged(inner, table, key, undefined))), DamageError, `seed ${seed}`);
  }
});

test('a snapshot completes a conversion that has not begun', async () => {
  const inner = new MemoryBackend();
  await inner.commit((tx) => tx.put('members', Uint8Array.of(1), Uint8Array.of(1)));
  const backend = open(inner);
  assert.equal(backend.conversion, 'not-begun');
  const staged = await backend.stage();
  await staged.commit((tx) => tx.put('members', Uint8Array.of(1), Uint8Array.of(2)));
  staged.promote();
  assert.equal(backend.conversion, 'complete');
});
