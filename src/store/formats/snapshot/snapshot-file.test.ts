import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ByteWriter,
  concatBytes,
  copyOf,
  crc32c,
  decodeUtf8,
  EMPTY_BYTES,
  encodeUtf8,
  Prng,
} from '../../../base/stdx/index.ts';
import { User } from '../../../rpc/wire/index.ts';
import { BoltFile, bytesSource } from '../../bolt/index.ts';
import { Cluster, type Member } from '../../membership/index.ts';
import { type Backend, Store, TABLES } from '../../mvcc/index.ts';
import { LONG_USERS_KEY, Persisted, packRecords } from '../../state-machine/index.ts';
import { MemoryBackend } from '../../storage/index.ts';
import { hashOfFile } from './file-hash.ts';
import { compactionMark } from './key-records.ts';
import { SnapshotError } from './snapshot-error.ts';
import { copyRecords, importSnapshot, raiseRevision } from './snapshot-import.ts';
import { readSnapshotStatus } from './snapshot-status.ts';
import { SnapshotFileWriter } from './snapshot-writer.ts';

const IDENTITY = { clusterId: 7n, memberId: 0xffff_ffff_ffff_fff1n };
const member = (id: bigint, name: string): Member => ({
  id,
  name,
  peerUrls: [`http://${name}:2380`],
  clientUrls: [],
  isLearner: false,
});
const MEMBERS = [member(3n, 'a'), member(IDENTITY.memberId, 'b')];
const OPTIONS = { identity: IDENTITY, members: MEMBERS, bumpRevision: 0 };

/** A file of what the backend holds, written in slices of the given size. */
function fileOf(backend: Pick<Backend, 'snapshot'>, records: number, bytes: number): Uint8Array {
  const view = backend.snapshot();
  const writer = new SnapshotFileWriter(view);
  while (!writer.measure(records));
  const pages: Uint8Array[] = [];
  while (!writer.write(records, bytes, (page) => pages.push(copyOf(page))));
  view.close();
  const file = concatBytes(pages);
  assert.equal(file.length, writer.fileBytes);
  return file;
}

function open(file: Uint8Array): BoltFile {
  const bolt = new BoltFile(bytesSource(file));
  for (const _ of bolt.check());
  return bolt;
}

/** The records of all tables but those that say where the state is from. */
function content(backend: Backend): string[] {
  const lines: string[] = [];
  for (const table of TABLES) {
    if (table === 'members') continue;
    backend.scan(table, EMPTY_BYTES, undefined, (key, value) => {
      const isOwn = table === 'meta' && !new TextDecoder().decode(key).endsWith('CompactRev');
      if (!isOwn) lines.push(`${table}/${key.toHex()}=${value.toHex()}`);
      return true;
    });
  }
  return lines;
}

async function filled(prng: Prng, deletes = true): Promise<{ backend: MemoryBackend; store: Store }> {
  const backend = new MemoryBackend();
  const store = new Store(backend, { hashSeed: 1 });
  store.restore();
  for (let n = prng.between(1, 400); n > 0; n--) {
    const key = encodeUtf8(`key ${prng.below(60)}`);
    const value = prng.bytes(prng.chance(0.05) ? prng.below(9000) : prng.below(40));
    store.begin();
    if (deletes && prng.chance(0.3)) store.deleteRange(key, 0, key.length, EMPTY_BYTES, 0, 0);
    else store.put(key, 0, key.length, value, 0, value.length, BigInt(prng.below(3)));
    store.end();
  }
  if (store.revision > 2 && prng.chance(0.7)) {
    store.compact(prng.between(2, store.revision));
    for (;;) {
      const goesOn = store.compactSome(1000);
      await store.flush(() => {});
      if (!goesOn) break;
    }
  }
  const cluster = new Cluster();
  for (const each of MEMBERS) cluster.add(each);
  const persisted = new Persisted(cluster);
  persisted.identity = IDENTITY;
  await store.flush((tx) => {
    persisted.write(tx, 9, 2);
    tx.put('auth', encodeUtf8('eauthEnabled'), Uint8Array.of(0));
    tx.put('auth', encodeUtf8('rrole'), encodeUtf8('a role'));
    tx.put('auth', encodeUtf8('uuser'), encodeUtf8('a user'));
    tx.put('alarm', Uint8Array.of(8, 3, 16, 1), EMPTY_BYTES);
    tx.put('lease', Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1), Uint8Array.of(8, 1, 16, 60));
  });
  return { backend, store };
}

function hashOf(store: Store): number {
  const run = store.hashKv(0);
  while (!run.step(1000));
  assert.equal(run.status, 'ok');
  return run.hash;
}

function opened(backend: Backend): Store {
  const store = new Store(backend, { hashSeed: 2 });
  store.restore();
  return store;
}

test('users with long names are stored in order, and are read back', async () => {
  const { backend } = await filled(new Prng(1));
  const userOf = (name: string): Uint8Array => User.toBytes(User.create({ name: encodeUtf8(name) }));
  const names = ['a', `b${'b'.repeat(3000)}`, `b${'b'.repeat(4000)}`, 'c', `d${'d'.repeat(2000)}`, 'user'];
  await backend.commit((tx) => {
    for (const name of names) if (name.length === 1) tx.put('auth', encodeUtf8(`u${name}`), userOf(name));
    const long = names.filter((name) => name.length > 1000).map(userOf);
    tx.put('auth', LONG_USERS_KEY, packRecords(long));
  });
  const file = open(fileOf(backend, 100, 10_000));
  const found: string[] = [];
  for (const cursor = file.bucket(encodeUtf8('authUsers'))!; cursor.next();) {
    found.push(decodeUtf8(cursor.buf, cursor.keyStart, cursor.keyEnd));
  }
  assert.deepEqual(found, names);
  const copy = new MemoryBackend();
  await importSnapshot(file, copy, OPTIONS);
  assert.deepEqual(content(copy), content(backend));
});

test('a state in which auth was never used has its first revision in the file', () => {
  const cursor = open(fileOf(new MemoryBackend(), 100, 1e6)).bucket(encodeUtf8('auth'))!;
  assert.ok(cursor.next());
  assert.deepEqual(
    [...cursor.buf.subarray(cursor.keyStart, cursor.valueEnd)],
    [...encodeUtf8('authRevision'), 0, 0, 0, 0, 0, 0, 0, 1],
  );
});

test('a snapshot is read back from its file, with any slice size', async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const prng = new Prng(seed);
    const { backend, store } = await filled(prng);
    const file = fileOf(backend, prng.between(1, 50), prng.between(1, 5000));
    assert.deepEqual(file, fileOf(backend, 1e6, Infinity), `seed ${seed}`);
    assert.deepEqual(file, fileOf(store, 7, 900), `seed ${seed}: by the lengths that the store knows`);
    const copy = new MemoryBackend();
    const imported = await importSnapshot(open(file), copy, OPTIONS);
    assert.deepEqual([imported.unknownBuckets, imported.revision], [[], store.revision], `seed ${seed}`);
    assert.deepEqual(content(copy), content(backend), `seed ${seed}`);
    assert.equal(hashOf(opened(copy)), hashOf(store), `seed ${seed}`);
    const steps = readSnapshotStatus(open(file));
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    assert.ok(step.value.revision <= store.revision, `seed ${seed}`);
    assert.equal(step.value.totalKeys, store.keyCount, `seed ${seed}`);
    for (let revision = 0; revision <= store.revision + 1; revision++) {
      const run = opened(copy).hashKv(revision);
      while (!run.step(1000));
      const { status, hash } = await hashOfFile(open(file), revision);
      assert.deepEqual([status, hash], [run.status, run.hash], `seed ${seed}, revision ${revision}`);
    }
  }
});

test('the members are those of the new cluster, whose log starts after one entry for each', async () => {
  const { backend } = await filled(new Prng(1));
  const copy = new MemoryBackend();
  const members = [member(11n, 'x'), member(12n, 'y'), member(13n, 'z')];
  await importSnapshot(open(fileOf(backend, 100, 1e6)), copy, { ...OPTIONS, members });
  const cluster = new Cluster();
  const persisted = new Persisted(cluster);
  persisted.restore(copy);
  assert.deepEqual(cluster.list(), members);
  assert.deepEqual(
    [persisted.appliedIndex, persisted.appliedTerm, persisted.confState.voters],
    [3, 1, [11n, 12n, 13n]],
  );
  assert.deepEqual(persisted.identity, IDENTITY);
});

test('a revision bump keeps the keys, hides all old revisions, and continues after it', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const { backend, store } = await filled(new Prng(seed));
    const copy = new MemoryBackend();
    const file = open(fileOf(backend, 100, 1e6));
    const imported = await importSnapshot(file, copy, { ...OPTIONS, bumpRevision: 1000 });
    const bumped = store.revision + 1000;
    assert.deepEqual([imported.revision, imported.compactRevision], [bumped, bumped], `seed ${seed}`);
    assert.equal(imported.revisionBefore, store.revision, `seed ${seed}`);
    const again = opened(copy);
    assert.deepEqual([again.revision, again.keyCount - 1], [bumped, store.keyCount], `seed ${seed}`);
    // Nothing is left to compact, and the hash is that of a member that has the history and removes it later.
    assert.deepEqual([again.historyBytes, again.finishedCompactRevision], [0, bumped], `seed ${seed}`);
    const whole = new MemoryBackend();
    await importSnapshot(file, whole, OPTIONS);
    await whole.commit((tx) => raiseRevision(tx, bumped));
    assert.equal(hashOf(again), hashOf(opened(whole)), `seed ${seed}`);
    const twice = new MemoryBackend();
    await importSnapshot(open(fileOf(copy, 100, 1e6)), twice, { ...OPTIONS, bumpRevision: 5 });
    opened(twice).validate();
    // The next generation of the file holds as well.
    const next = new MemoryBackend();
    await importSnapshot(open(fileOf(copy, 100, 1e6)), next, OPTIONS);
    assert.equal(opened(next).revision, bumped, `seed ${seed}`);
  }
});

function keyValue(key: string): Uint8Array {
  const out = new ByteWriter(32);
  out.bytesField(1, encodeUtf8(key));
  for (const field of [2, 3, 4]) out.intField(field, 1);
  return out.finish();
}

async function importRecords(records: [Uint8Array, Uint8Array][], marks: [string, Uint8Array][]) {
  const backend = new MemoryBackend();
  await backend.commit((tx) => {
    for (const [key, value] of records) tx.put('key', key, value);
    for (const [name, mark] of marks) tx.put('meta', encodeUtf8(name), mark);
  });
  const copy = new MemoryBackend();
  return { imported: await importSnapshot(open(fileOf(backend, 100, 1e6)), copy, OPTIONS), copy };
}

test('a compaction after the newest record keeps its revision, although etcd removes the tombstone', async () => {
  const { imported, copy } = await importRecords([], [['scheduledCompactRev', compactionMark(30)]]);
  assert.deepEqual([imported.revision, imported.compactRevision], [30, 30]);
  const store = opened(copy);
  assert.deepEqual([store.revision, store.keyCount], [30, 0]);
});

test('a bump checks the records that it leaves out', async () => {
  const put = (revision: number) =>
    concatBytes([keyValue('k').subarray(0, 3), Uint8Array.of(16, 2, 24, revision, 32, 1)]);
  const backend = new MemoryBackend();
  await backend.commit((tx) => {
    tx.put('key', compactionMark(2), put(7));
    tx.put('key', compactionMark(3), put(3));
  });
  await assert.rejects(
    importSnapshot(open(fileOf(backend, 100, 1e6)), new MemoryBackend(), { ...OPTIONS, bumpRevision: 10 }),
    /revision 2 is damaged: the KeyValue has a different revision/,
  );
});

test('a bump commits after each few megabytes that it leaves out', async () => {
  const backend = new MemoryBackend();
  const store = new Store(backend, {});
  const [key, value] = [encodeUtf8('hot'), new Uint8Array(2 ** 20)];
  for (let i = 0; i < 20; i++) {
    store.begin();
    store.put(key, 0, key.length, value, 0, value.length, 0n);
    store.end();
    await store.flush(() => {});
  }
  let flushes = 0;
  const target = { add() {}, isFull: false, flush: async () => void flushes++ };
  await copyRecords(open(fileOf(backend, 100, 1e6)), target, { bumpRevision: 10 });
  assert.equal(flushes, 3);
});

test('the empty record of a bump counts in the hash as in etcd, and in no read or watch', async () => {
  const put = concatBytes([keyValue('k').subarray(0, 3), Uint8Array.of(16, 2, 24, 2, 32, 1)]);
  const { copy } = await importRecords(
    [
      [compactionMark(2), put],
      [compactionMark(500), EMPTY_BYTES],
      [compactionMark(900), EMPTY_BYTES],
    ],
    [['scheduledCompactRev', compactionMark(900)]],
  );
  const store = opened(copy);
  // Of two bumps, etcd's compaction keeps the later one.
  const expected = crc32c(concatBytes([encodeUtf8('key'), compactionMark(2), put, compactionMark(900)]));
  assert.deepEqual([store.revision, hashOf(store)], [900, expected]);
  const keys: number[] = [];
  store.visitRange(Uint8Array.of(0), Uint8Array.of(0), 0, Infinity, (kv) => keys.push(kv.createRevision) > 0);
  assert.deepEqual(keys, [2]);
  store.scanRevisions(900, 900, Infinity, Infinity, () => assert.fail('a bump is not an event'));

  while (store.compactSome(1000)) await store.flush(() => {});
  await store.flush(() => {});
  const imaged = new Store(copy, {});
  const builder = imaged.builder();
  const writer = store.images.begin()!;
  for (let chunk = writer.next(20); chunk !== undefined; chunk = writer.next(20))
    builder.addImage(chunk.slice());
  imaged.restore(builder);
  imaged.validate();
  assert.equal(hashOf(imaged), expected, 'after a start from the index image');
  const next = new MemoryBackend();
  await importSnapshot(open(fileOf(store, 100, 1e6)), next, OPTIONS);
  assert.equal(hashOf(opened(next)), expected, 'in the next snapshot');
});

test('records that no etcd writes are refused by name', async () => {
  await assert.rejects(importRecords([[Uint8Array.of(1, 2), keyValue('a')]], []), SnapshotError);
  await assert.rejects(
    importRecords([[compactionMark(5), Uint8Array.of(0x10, 1)]], []),
    /the record of revision 5 is damaged/,
  );
  await assert.rejects(importRecords([], [['scheduledCompactRev', Uint8Array.of(1)]]), /is not a revision/);
});

test('a file with flipped bits and no hash is refused, or gives a store: never a bug, never a hang', async () => {
  let refused = 0;
  for (let seed = 1; seed <= 200; seed++) {
    const prng = new Prng(seed);
    const { backend } = await filled(new Prng(seed % 7));
    const file = fileOf(backend, 1e6, Infinity);
    for (let flips = prng.between(1, 3); flips > 0; flips--) {
      const page = prng.below(file.length / 4096) * 4096;
      file[page + prng.below(prng.chance(0.7) ? 600 : 4096)]! ^= 1 << prng.below(8);
    }
    try {
      const copy = new MemoryBackend();
      const bolt = open(file);
      const steps = readSnapshotStatus(bolt);
      while (steps.next().done !== true);
      await importSnapshot(bolt, copy, OPTIONS);
      hashOf(opened(copy));
    } catch (error) {
      const { name } = error as Error;
      const isExpected = ['CorruptBoltError', 'SnapshotError', 'CorruptStoreError'].includes(name);
      assert.ok(isExpected, `seed ${seed}: ${(error as Error).stack}`);
      refused++;
    }
  }
  assert.ok(refused > 50, `${refused} files were refused`);
});

test('the first pass, too, ends a slice at its bytes', async () => {
  const backend = new MemoryBackend();
  await backend.commit((tx) => {
    for (let main = 2; main < 22; main++) tx.put('key', compactionMark(main), new Uint8Array(1000));
  });
  const writer = new SnapshotFileWriter(backend.snapshot());
  let slices = 0;
  while (!writer.measure(1000, 2000)) slices++;
  assert.equal(slices, 10);
});
