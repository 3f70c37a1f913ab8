/** Backup scripts written for etcd copy the database file. This reads such a copy of `member/snap/db` as a snapshot. */
import { rmSync } from 'node:fs';
import type { LogSink } from '../../../base/platform/index.ts';
import { DamageError } from '../../../base/stdx/index.ts';
import { FileBoltSource } from '../../../host/node/fs/bolt-source.ts';
import { LmdbFileReader } from '../../../host/node/lmdb/reader.ts';
import { BoltFile } from '../../../store/bolt/index.ts';
import { readStatePoint } from '../../../store/state-machine/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { recordsOf } from './verified-records.ts';
import { writeSnapshotFile } from './write-snapshot.ts';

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
