/** Tells whose files a member's directories hold. Changes nothing. */
import { lstatSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BoltFile, CorruptBoltError } from '../../../store/bolt/index.ts';
import { isEtcdLogFile } from '../../../store/formats/index.ts';
import { FileBoltSource } from '../../node/fs/bolt-source.ts';
import { filesIn, MARK_FILE } from '../copies/files.ts';
import {
  DATABASE_DIR_IN_SNAP,
  DRAFT_NAME,
  isOwnDatabase,
  isPresent,
  isQuoinLogFile,
  type Layout,
  misplacedLogOf,
  namesIn,
  OLD_NAMES,
  STAGED_DATABASE_NAME,
  STAGED_LOG_NAME,
  SWITCH_NAME,
} from './layout.ts';

/**
 * - `none`: no member, though perhaps the empty database that a failed start of etcd leaves.
 * - `etcd`, `quoin`: that program's member, or a part of it.
 * - `both`: a log of each program.
 * - `switching`: a switch in either direction was decided and then interrupted.
 */
export type Contents = 'none' | 'etcd' | 'quoin' | 'both' | 'switching';

/** bbolt begins a file by writing four pages; a shorter one never held anything. */
const BOLT_FIRST_PAGES_BYTES = 4 * 4096;

export function contentsOf(layout: Layout): Contents {
  if (isPresent(join(layout.walDir, SWITCH_NAME)) || isOldTakeoverDecided(layout)) return 'switching';
  const names = namesIn(layout.walDir);
  const hasEtcdLog = names.some(isEtcdLogFile);
  if (names.some(isQuoinLogFile)) return hasEtcdLog ? 'both' : 'quoin';
  return hasEtcdLog || holdsRecords(layout.backendPath) ? 'etcd' : 'none';
}

/** False if the directories hold nothing of etcd's and nothing of a switch. */
export function mayNeedTakeover(layout: Layout): boolean {
  const drafts = [
    join(layout.dataDir, OLD_NAMES.staged),
    join(layout.snapDir, STAGED_DATABASE_NAME),
    ...[DRAFT_NAME, STAGED_LOG_NAME, OLD_NAMES.stagedLog].map((name) => join(layout.walDir, name)),
  ];
  try {
    return drafts.some(isPresent) || !['none', 'quoin'].includes(contentsOf(layout));
  } catch {
    // The start reports what it cannot read.
    return false;
  }
}

/** Quoin 0.2 committed an in-place migration by renaming `member`. */
export function isOldTakeoverDecided(layout: Layout): boolean {
  if (isPresent(join(layout.dataDir, OLD_NAMES.leaving))) return true;
  const stagedLogs = [join(layout.walDir, OLD_NAMES.stagedLog), misplacedLogOf(layout)];
  return isPresent(join(layout.memberDir, 'db')) && stagedLogs.some(isPresent);
}

/** The files that the programs keep in each directory. Anything else, such as `lost+found`, is left alone. */
export const FILES = {
  etcdLog: /^([0-9a-f]{16}-[0-9a-f]{16}\.wal(\.broken)?|\d+\.tmp)$/,
  etcdSnap: /^(db|db\.tmp.*|README\.quoin|tmp\d+|[0-9a-f-]+\.snap(\.db|\.broken)?)$/,
  quoinLog: /^([0-9a-f]{16}\.wal|prepare\.tmp)$/,
  quoinDatabase: /^(db(\.staged|\.copy)?(-lock)?|index(\.new)?|received)$/,
} as const;

/**
 * Quoin's files in the layout of any release, except for the log and `member/snap/db`, which is also etcd's name. The marks
 * are among them, because etcd may begin a new cluster incarnation without changing them.
 */
export function sideFilesOf({ memberDir, snapDir, backendPath }: Layout): string[] {
  const databaseFiles = [memberDir, join(snapDir, DATABASE_DIR_IN_SNAP), snapDir]
    .flatMap((dir) => filesIn(dir, FILES.quoinDatabase))
    .filter((file) => file !== backendPath);
  return [...databaseFiles, ...filesIn(memberDir, MARK_FILE)];
}

/** False if etcd's database is missing or has no record. A damaged one may have had some. */
export function holdsRecords(path: string): boolean {
  if (isOwnDatabase(path)) return false;
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) < BOLT_FIRST_PAGES_BYTES) return false;
  const source = new FileBoltSource(path);
  try {
    return !new BoltFile(source).isEmpty;
  } catch (error) {
    if (!(error instanceof CorruptBoltError)) throw error;
    return true;
  } finally {
    source.close();
  }
}

/** True if the directory is a link or a mount point: the operator has chosen a disk for it. */
export function isOnOwnDisk(dir: string): boolean {
  const stats = lstatSync(dir, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  if (stats.isSymbolicLink() || stats.dev !== statSync(dirname(dir)).dev) return true;
  return mountPoints().includes(realpathSync(dir));
}

/** A bind mount has the device number of its source, and only this list tells it from a plain directory. */
function mountPoints(): string[] {
  let table: string;
  try {
    table = readFileSync('/proc/self/mountinfo', 'utf8');
  } catch {
    return [];
  }
  const character = (_: string, octal: string): string => String.fromCharCode(Number.parseInt(octal, 8));
  return table.split('\n').map((line) => (line.split(' ')[4] ?? '').replace(/\\([0-7]{3})/g, character));
}
