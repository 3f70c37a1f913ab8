/** Opens and checks the files of a stopped etcd member. Changes nothing. */
import { closeSync, existsSync, openSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { BoltFile } from '../../../store/bolt/index.ts';
import {
  type EtcdDatabase,
  EtcdDataError,
  type EtcdLog,
  isEtcdLogFile,
  matchParts,
  openEtcdDatabase,
  readEtcdLog,
  refuseContestedTail,
  type TakenLog,
  unneededUpTo,
} from '../../../store/formats/index.ts';
import { DataDirError } from '../../../store/storage/index.ts';
import { FileBoltSource } from '../../node/fs/bolt-source.ts';
import { NodeDisk } from '../../node/fs/disk.ts';
import { tryLockFile } from '../../node/fs/file-lock.ts';
import { type Layout, namesIn } from './layout.ts';

interface Parts {
  /** The caller closes it. */
  readonly source: FileBoltSource;
  readonly file: BoltFile;
  readonly path: string;
  readonly database: EtcdDatabase;
  readonly etcdLog: EtcdLog;
}

export interface EtcdFiles extends Parts {
  /** What becomes Quoin's log. */
  readonly taken: TakenLog;
}

/** Throws DataDirError if the log or the database is missing. */
export function requireBothParts({ dataDir, backendPath, walDir }: Layout): void {
  const missing = (place: string, advice = ''): DataDirError =>
    new DataDirError(`${dataDir} holds only part of etcd's data: nothing was found in ${place}${advice}`);
  if (!existsSync(backendPath)) throw missing(backendPath);
  if (!namesIn(walDir).some(isEtcdLogFile)) throw missing(walDir, '; pass the --wal-dir that etcd used');
}

/**
 * Takes the lock that etcd holds on the last file of its log, so that etcd cannot start. Returns the function that releases
 * it. Throws DataDirError if etcd is running.
 */
export function lockEtcdLog({ dataDir, walDir }: Layout): () => void {
  const fd = openSync(join(walDir, namesIn(walDir).findLast(isEtcdLogFile)!), 'r+');
  try {
    if (tryLockFile(fd) === 'in-use') throw new DataDirError(`etcd is running on ${dataDir}: stop it first`);
  } catch (error) {
    closeSync(fd);
    throw error;
  }
  if (process.platform !== 'win32') return () => closeSync(fd);
  // On Windows the lock would keep us from reading the file, too.
  closeSync(fd);
  return () => {};
}

/** Rejects with EtcdDataError, DiskError or the system's error. */
export async function openEtcdFiles(layout: Layout, hasAutopilot: boolean): Promise<EtcdFiles> {
  const parts = await openParts(layout);
  try {
    const { file, database, etcdLog, path } = parts;
    const taken = matchParts(database, etcdLog, path, hasAutopilot);
    await refuseContestedTail(file, database, taken.entries, path);
    return { ...parts, taken };
  } catch (error) {
    parts.source.close();
    throw error;
  }
}

async function openParts({ snapDir: snap, walDir: wal }: Layout): Promise<Parts> {
  const parts = await openDatabase(join(snap, 'db'), wal);
  const { index } = parts.etcdLog.snapshot;
  if (parts.database.index >= index) return parts;
  // etcd had received a snapshot from the leader and not yet installed it.
  parts.source.close();
  const received = join(snap, `${index.toString(16).padStart(16, '0')}.snap.db`);
  if (existsSync(received)) return openDatabase(received, wal);
  throw new EtcdDataError(
    parts.path,
    `the database ends at entry ${parts.database.index}, but the log starts after a snapshot at entry ${index}`,
  );
}

async function openDatabase(path: string, wal: string): Promise<Parts> {
  const source = new FileBoltSource(path);
  try {
    const { file, database } = openEtcdDatabase(source, path);
    const etcdLog = await readEtcdLog(new NodeDisk(), wal, unneededUpTo(database), dirname(path));
    return { source, file, path, database, etcdLog };
  } catch (error) {
    source.close();
    throw error;
  }
}
