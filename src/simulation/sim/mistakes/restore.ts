/** Does to a simulated volume what `quoinutl snapshot restore` does to a directory. */

import { decodeLatin1, EMPTY_BYTES, type Prng } from '../../../base/stdx/index.ts';
import { firstStart } from '../../../member/lifecycle/index.ts';
import { EMPTY_CONF_STATE, NOBODY } from '../../../raft/index.ts';
import { Cluster, type Sha1 } from '../../../store/membership/index.ts';
import { Persisted } from '../../../store/state-machine/index.ts';
import {
  CRC32C,
  type MemoryBackend,
  MemoryDisk,
  openDataDir,
  VerifiedBackend,
  Wal,
} from '../../../store/storage/index.ts';
import { DATA_DIR } from '../member-process.ts';
import { TINY_SEGMENTS } from '../options.ts';
import type { SimHost } from '../sim-host.ts';
import type { Flags, Image } from './site.ts';

/** It takes no simulated time. */
export async function restoredImage(
  snapshot: MemoryBackend,
  host: SimHost,
  flags: Pick<Flags, 'name' | 'initialCluster' | 'token'>,
  prng: Prng,
  sha1: Sha1,
  index = flags.initialCluster.size,
): Promise<Image> {
  const { name, initialCluster, token } = flags;
  const { metadata, founders } = await firstStart(
    { name, initialCluster, initialClusterState: 'new', initialClusterToken: token },
    { sha1, clock: host.clock, sink: { log: () => {} } },
  );
  const confState = { ...EMPTY_CONF_STATE, voters: founders.map(({ id }) => id) };
  const cluster = new Cluster();
  for (const founder of founders) cluster.add(founder);
  const persisted = Object.assign(new Persisted(cluster), { identity: metadata, confState });
  const backend = snapshot.crashClone(prng, {});
  const verified = new VerifiedBackend(backend, { checksum: CRC32C, path: 'db' });
  // Except for the marks of compactions, the `meta` table holds only what belongs to the former cluster.
  for (const table of ['members', 'meta'] as const) {
    const former: Uint8Array[] = [];
    verified.scan(table, EMPTY_BYTES, undefined, (key) => former.push(key.slice()) > 0);
    await verified.commit((tx) => {
      for (const key of former) if (!decodeLatin1(key).endsWith('CompactRev')) tx.delete(table, key);
    });
  }
  await verified.commit((tx) => persisted.write(tx, index, 1));
  const disk = new MemoryDisk();
  const { walDir } = await openDataDir(disk, DATA_DIR);
  const wal = await Wal.create(
    disk,
    walDir,
    { ...metadata, protocol: 'etcd' },
    {
      ...TINY_SEGMENTS,
      checksum: CRC32C,
      random: prng,
      marker: { index, term: 1, confState },
      hardState: { term: 1, vote: NOBODY, commit: index },
    },
  );
  await wal.close();
  return {
    volume: { disk, backend, copies: [] },
    data: { ...metadata, hasServed: true, birth: {}, origin: 'restored' },
  };
}
