/** A snapshot file that is the same each time: puts, a deletion, a lease, a user and a member. */
import { createHash } from 'node:crypto';
import { concatBytes, copyOf, EMPTY_BYTES, encodeUtf8 } from '../../../src/base/stdx/index.ts';
import { SnapshotFileWriter } from '../../../src/store/formats/index.ts';
import { Cluster } from '../../../src/store/membership/index.ts';
import { Store } from '../../../src/store/mvcc/index.ts';
import { Persisted } from '../../../src/store/state-machine/index.ts';
import { MemoryBackend } from '../../../src/store/storage/index.ts';

const MEMBER = { id: 0x8e9e05c52164694dn, name: 'm1', peerUrls: ['http://localhost:2380'], clientUrls: [] };
const PUTS = 40;

/** The database, without the hash that a snapshot ends with. */
export async function databaseFixture(): Promise<Uint8Array> {
  const backend = new MemoryBackend();
  const store = new Store(backend, { hashSeed: 1 });
  store.restore();
  for (let i = 0; i < PUTS; i++) {
    const key = encodeUtf8(`key/${i % 30}`);
    const value = encodeUtf8(`value ${i}`);
    store.begin();
    if (i % 7 === 6) store.deleteRange(encodeUtf8('key/1'), 0, 5, EMPTY_BYTES, 0, 0);
    store.put(key, 0, key.length, value, 0, value.length, 0n);
    store.end();
  }
  const cluster = new Cluster();
  cluster.add({ ...MEMBER, isLearner: false });
  const persisted = new Persisted(cluster);
  persisted.identity = { clusterId: 0xcdf818194e3a8c32n, memberId: MEMBER.id };
  await store.flush((tx) => persisted.write(tx, PUTS + 4, 2));
  const writer = new SnapshotFileWriter(backend.snapshot());
  while (!writer.measure(1000));
  const pages: Uint8Array[] = [];
  while (!writer.write(1000, 1 << 20, (page) => pages.push(copyOf(page))));
  return concatBytes(pages);
}

export function withHash(database: Uint8Array): Uint8Array {
  return concatBytes([database, createHash('sha256').update(database).digest()]);
}
