/** Backup scripts written for etcd copy the database file. This reads such a copy of `member/snap/db` as a snapshot. */
import { rmSync } from 'node:fs';
import type { LogSink } from '../../../base/platform/index.js';
import { DamageError } from '../../../base/stdx/index.js';
import { FileBoltSource } from '../../../host/node/fs/bolt-source.js';
import { LmdbFileReader } from '../../../host/node/lmdb/reader.js';
import { BoltFile } from '../../../store/bolt/index.js';
import { readStatePoint } from '../../../store/state-machine/index.js';
import { CommandError } from '../../tool/command-error.js';
import { recordsOf } from './verified-records.js';
import { writeSnapshotFile } from './write-snapshot.js';

const ADVICE = '`quoinutl export FILE --data-dir DIR` creates a snapshot that includes the log';

/** Writes the snapshot to `scratchPath`, and removes it after `use`. Throws CommandError. */
export async function withSnapshotOfDatabase<T>(
  path: string,
  scratchPath: string,
  log: LogSink,
  use: (file: BoltFile) => Promise<T>,
): Promise<T> {
  let reader: LmdbFileReader | undefined;
  try {
    reader = new LmdbFileReader(path);
    const records = recordsOf(reader);
    const index = readStatePoint(records)?.index ?? 0;
    if (index === 0) throw new CommandError(`${path} holds no data yet; ${ADVICE}`);
    log.log('warn', 'a copy of the database lacks the newest writes unless the member had stopped cleanly', {
      'applied-index': index,
      advice: ADVICE,
    });
    writeSnapshotFile(records, scratchPath, log, false);
  } catch (error) {
    if (!(error instanceof DamageError)) throw error;
    throw new CommandError(`${error.message}; a copy of a running member's database may be torn; ${ADVICE}`);
  } finally {
    reader?.close();
  }
  const source = new FileBoltSource(scratchPath);
  try {
    return await use(new BoltFile(source));
  } finally {
    source.close();
    rmSync(scratchPath);
  }
}
