/** Writes Quoin's database and log from etcd's. */

import type { Entry, HardState } from '../../../raft/index.ts';
import { type TakenLog, takeState } from '../../../store/formats/index.ts';
import { type ProtocolName, randomSalt, Wal } from '../../../store/storage/index.ts';
import { NODE_CRC32 } from '../../node/checksum.ts';
import { NodeDisk } from '../../node/fs/disk.ts';
import { systemRandom } from '../../node/random.ts';
import { openDatabase } from '../database.ts';
import type { EtcdFiles } from './etcd-files.ts';

/** The new log is written in batches of this size. */
const APPEND_BYTES = 8 * 1024 * 1024;

/** Resolves with the revision of the new database. */
export async function writeDatabase(to: string, { file, database, taken, path }: EtcdFiles): Promise<number> {
  const backend = await openDatabase(to);
  try {
    return await takeState(file, backend, database, taken, path);
  } finally {
    await backend.close();
  }
}

export async function writeLog(
  dir: string,
  { identity, marker, hardState, entries }: Pick<TakenLog, 'identity' | 'marker' | 'hardState' | 'entries'>,
  protocol: ProtocolName = 'etcd',
  salt = randomSalt(systemRandom),
): Promise<void> {
  const wal = await Wal.create(
    new NodeDisk(),
    dir,
    { ...identity, protocol },
    {
      checksum: NODE_CRC32,
      random: systemRandom,
      salt,
      marker,
      hardState: { ...hardState, commit: marker.index },
    },
  );
  try {
    for (let from = 0; from < entries.length;) {
      let to = from;
      for (let bytes = 0; to < entries.length && bytes < APPEND_BYTES; to++)
        bytes += entries[to]!.data.length;
      await append(wal, undefined, entries.slice(from, to));
      from = to;
    }
    await append(wal, hardState, []);
  } finally {
    await wal.close();
  }
}

function append(wal: Wal, hardState: HardState | undefined, entries: readonly Entry[]): Promise<void> {
  return new Promise((resolve, reject) => {
    wal.append(hardState, entries, (error) => (error === undefined ? resolve() : reject(error)));
  });
}
