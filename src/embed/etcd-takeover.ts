/**
 * `--data-dir` may be a folder that etcd has left: the member goes on from there. What Quoin needs is made beside it, from
 * files that are only read; then names change, and etcd's files are kept below the new ones. A crash leaves etcd's folder as it
 * was, or names that the next start changes.
 */
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BoltFile, CorruptBoltError } from '../bolt/index.js';
import {
  type EtcdDatabase,
  EtcdDataError,
  type EtcdLog,
  isEtcdLogFile,
  matchParts,
  openEtcdDatabase,
  readEtcdLog,
  type TakenLog,
  takeState,
  unneededUpTo,
} from '../formats/index.js';
import { FileBoltSource } from '../node/bolt-source.js';
import { NODE_CRC32 } from '../node/checksum.js';
import { DataDirLock } from '../node/data-dir-lock.js';
import { NodeDisk } from '../node/disk.js';
import { tryLockFile } from '../node/file-lock.js';
import { LmdbBackend } from '../node/lmdb/backend.js';
import { syncDirOf } from '../node/lmdb/environment.js';
import { systemRandom } from '../node/random.js';
import { DiskError, durationText, type LogSink } from '../platform/index.js';
import type { Entry, HardState } from '../raft/index.js';
import { DataDirError, Wal } from '../storage/index.js';
import { KEPT_NAME, LEAVING_NAME, STAGED_LOG_NAME, STAGED_NAME } from './etcd-leftovers.js';

/** The new log is written so many bytes of entries at a time. */
const APPEND_BYTES = 8 * 1024 * 1024;

interface Folders {
  readonly member: string;
  readonly staged: string;
  readonly leaving: string;
  readonly kept: string;
  readonly snap: string;
  readonly wal: string;
  /** Where the new log is made. */
  readonly stagedWal: string;
  /** True if the log is in a folder of its own. */
  readonly isWalApart: boolean;
}

function foldersOf(dataDir: string, walDir: string | undefined): Folders {
  const member = join(dataDir, 'member');
  const staged = join(dataDir, STAGED_NAME);
  return {
    member,
    staged,
    leaving: join(dataDir, LEAVING_NAME),
    kept: join(member, KEPT_NAME),
    snap: join(member, 'snap'),
    wal: walDir ?? join(member, 'wal'),
    stagedWal: walDir === undefined ? join(staged, 'wal') : join(walDir, STAGED_LOG_NAME),
    isWalApart: walDir !== undefined,
  };
}

/**
 * Makes `dataDir` one of Quoin's if it is one of etcd's; `walDir` is for a log elsewhere. Rejects with DataDirError, and
 * leaves everything as it was.
 */
export async function takeOverEtcdData(dataDir: string, log: LogSink, walDir?: string): Promise<void> {
  const folders = foldersOf(dataDir, walDir);
  finish(folders);
  if (!existsSync(folders.snap)) return;
  if (!hasEtcdLog(folders.wal) && isEmptyDatabase(join(folders.snap, 'db'))) return setAside(folders);
  for (const [isThere, place] of [
    [existsSync(join(folders.snap, 'db')), join(folders.snap, 'db')],
    [hasEtcdLog(folders.wal), folders.wal],
  ]) {
    if (!isThere)
      throw new DataDirError(`etcd has left a part of its data in ${dataDir}, but there is none in ${place}`);
  }
  const lock = await DataDirLock.acquire(dataDir, {
    isReader: true,
    log,
    ...(walDir !== undefined && { walDir }),
  });
  try {
    refuseRunningEtcd(folders.wal);
    log.log('info', 'taking over the data directory of etcd', { path: folders.member });
    const began = performance.now();
    const fields = await makeNew(folders, dataDir);
    renameSync(folders.member, folders.leaving);
    finish(folders);
    const took = durationText(performance.now() - began);
    log.log('info', 'took over the data directory of etcd', { ...fields, 'old-files': folders.kept, took });
  } finally {
    await lock.release();
  }
}

/** A start of etcd's that fails before it has found its cluster leaves a database without a record, and no log. */
function isEmptyDatabase(path: string): boolean {
  if (!existsSync(path)) return false;
  const source = new FileBoltSource(path);
  try {
    return new BoltFile(source).isEmpty;
  } catch (error) {
    if (!(error instanceof CorruptBoltError)) throw error;
    return false;
  } finally {
    source.close();
  }
}

function setAside({ snap, kept }: Folders): void {
  mkdirSync(kept, { recursive: true, mode: 0o700 });
  renameSync(snap, join(kept, 'snap'));
  syncDirOf(snap);
}

/** Makes all that is new, beside the old. Returns what the log says of it. */
async function makeNew(folders: Folders, dataDir: string): Promise<Readonly<Record<string, unknown>>> {
  removeStaged(folders);
  try {
    return await convert(folders);
  } catch (error) {
    removeStaged(folders);
    if (!(error instanceof EtcdDataError || error instanceof DiskError)) throw error;
    throw new DataDirError(`cannot take over ${dataDir} from etcd, and has not changed it: ${error.message}`);
  }
}

async function convert(folders: Folders): Promise<Readonly<Record<string, unknown>>> {
  const { file, source, database, etcdLog, path } = await openParts(folders);
  try {
    const taken = matchParts(database, etcdLog, path);
    await new NodeDisk().makeDir(folders.staged);
    const backend = await LmdbBackend.open(join(folders.staged, 'db'));
    let revision: number;
    try {
      revision = await takeState(file, backend, database, taken, path);
    } finally {
      await backend.close();
    }
    await writeLog(folders.stagedWal, taken);
    return {
      'cluster-id': taken.identity.clusterId,
      'local-member-id': taken.identity.memberId,
      'applied-index': database.index,
      'last-index': etcdLog.lastIndex,
      revision,
    };
  } finally {
    source.close();
  }
}

function removeStaged({ staged, stagedWal }: Folders): void {
  for (const path of [staged, stagedWal]) rmSync(path, { recursive: true, force: true });
}

/** The last steps, each of which may be what a crash has left to do. */
function finish(folders: Folders): void {
  const { member, leaving, staged, kept, isWalApart } = folders;
  if (!existsSync(member) && existsSync(leaving)) renameSync(existsSync(staged) ? staged : leaving, member);
  if (!existsSync(join(member, 'db'))) return;
  if (existsSync(leaving)) renameSync(leaving, kept);
  if (isWalApart) putLogInPlace(folders);
  syncDirOf(join(member, 'db'));
  syncDirOf(member);
}

/** The folder may be a disk of its own, so its files change places, and not it. Can be done again after a crash. */
function putLogInPlace({ wal, stagedWal }: Folders): void {
  if (!existsSync(stagedWal)) return;
  const kept = join(wal, KEPT_NAME);
  mkdirSync(kept, { recursive: true, mode: 0o700 });
  for (const name of readdirSync(wal)) if (isEtcdLogFile(name)) renameSync(join(wal, name), join(kept, name));
  for (const name of readdirSync(stagedWal)) renameSync(join(stagedWal, name), join(wal, name));
  syncDirOf(join(wal, STAGED_LOG_NAME));
  rmSync(stagedWal, { recursive: true });
}

function hasEtcdLog(dir: string): boolean {
  return existsSync(dir) && readdirSync(dir).some(isEtcdLogFile);
}

/** etcd locks the files of its log. */
function refuseRunningEtcd(dir: string): void {
  const last = readdirSync(dir).filter(isEtcdLogFile).sort().at(-1)!;
  const fd = openSync(join(dir, last), 'r+');
  try {
    if (tryLockFile(fd) === 'in-use')
      throw new DataDirError(`etcd is running on ${dirname(dir)}: stop it first`);
  } finally {
    closeSync(fd);
  }
}

interface Parts {
  readonly source: FileBoltSource;
  readonly file: BoltFile;
  readonly path: string;
  readonly database: EtcdDatabase;
  readonly etcdLog: EtcdLog;
}

async function openParts({ snap, wal }: Folders): Promise<Parts> {
  const parts = await openDatabase(join(snap, 'db'), wal);
  const { index } = parts.etcdLog.snapshot;
  if (parts.database.index >= index) return parts;
  // The leader had sent a state that was not in its place yet.
  parts.source.close();
  const received = join(snap, `${index.toString(16).padStart(16, '0')}.snap.db`);
  if (existsSync(received)) return openDatabase(received, wal);
  throw new EtcdDataError(
    parts.path,
    `the database goes up to entry ${parts.database.index}, and the log begins behind a snapshot of entry ${index}`,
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

async function writeLog(dir: string, { identity, marker, hardState, entries }: TakenLog): Promise<void> {
  const wal = await Wal.create(
    new NodeDisk(),
    dir,
    { ...identity, protocol: 'etcd' },
    {
      checksum: NODE_CRC32,
      random: systemRandom,
      marker,
      hardState: { ...hardState, commit: marker.index },
    },
  );
  try {
    for (let from = 0; from < entries.length; ) {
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
