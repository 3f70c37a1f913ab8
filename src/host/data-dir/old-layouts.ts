/**
 * Releases up to 0.8 have the database at `member/db` or `member/snap/quoin/db`, and from 0.6 on a link to it at
 * `member/snap/db`. This moves it to its present place. It never chooses between two files that could both be the database.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { bytesText, type LogSink } from '../../base/platform/index.ts';
import { DamageError, EMPTY_BYTES, MalformedError } from '../../base/stdx/index.ts';
import { lastRevision } from '../../member/lifecycle/index.ts';
import { type BackendReader, TABLES } from '../../store/mvcc/index.ts';
import { readStatePoint } from '../../store/state-machine/index.ts';
import { DataDirError, type Replay, recoverWal, verifiedView } from '../../store/storage/index.ts';
import { NODE_CRC32 } from '../node/checksum.ts';
import { NodeDisk } from '../node/fs/disk.ts';
import { publish, syncDirOf, syncTree } from '../node/fs/publish.ts';
import { isUnbegun } from '../node/lmdb/files.ts';
import { LmdbFileReader } from '../node/lmdb/reader.ts';
import { restoreFolder, standbyFolder } from './backup/folders.ts';
import type { Folders } from './copies/files.ts';
import * as files from './copies/files.ts';
import { quoted } from './folder-flags.ts';
import { holdsTextOfLink, isOldName, oldNamesOf, readLink, replaceByOldName } from './old-name.ts';
import { holdsRecords, isOnOwnDisk } from './takeover/contents.ts';
import { DATABASE_DIR_IN_SNAP, homeOf, isBoltFile, isPresent, NOTE_NAME } from './takeover/layout.ts';

const NOTE =
  "db is Quoin's database. It is not a bbolt file. To return to etcd, run quoinutl export-data-dir --in-place.\n";
const MAY_BE_HIDDEN =
  'found only a link of an earlier release in place of the database. If member/snap was not mounted at the last start, the database is hidden below that mount point';
/** What lies beside the old path, and is not needed again. */
const LEFTOVER = /^(db(\.staged|\.copy)?-lock|db\.copy|index(\.new)?|received|adopted\.tmp)$/;

/** The file that holds the database until {@link settleLayout} has run. Changes nothing. Rejects with DataDirError if two differ, or if a copy has lost it. */
export async function findDatabase(folders: Folders): Promise<string> {
  let found = folders.backendPath;
  for (const old of oldNamesOf(folders).reverse())
    if (isFile(old, folders) && (await supersedes(old, found, folders))) found = old;
  if (found === folders.backendPath) refuseMisplacedLink(folders);
  return found;
}

/**
 * In a backup of release 0.6 to 0.8, both names are hard links to one file. `cp -a` over a newer directory writes that file through
 * the link `member/db`, and then replaces it by a second name of that link.
 */
function refuseMisplacedLink(folders: Folders): void {
  const { backendPath: path, memberDir } = folders;
  const old = join(memberDir, 'db');
  if (fs.existsSync(path) || !isOldName(old, folders) || readLink(path) !== readLink(old)) return;
  throw new DataDirError(
    `the database is missing, because ${path} is a symbolic link that leads nowhere. "cp -a" does that when it copies a backup of an earlier release over a data directory. ` +
      `The backup is unharmed. Copy it again, into an empty directory or after you have run: rm ${quoted(old)} ${quoted(path)}`,
  );
}

const isFile = (old: string, folders: Folders): boolean => fs.existsSync(old) && !isOldName(old, folders);

async function supersedes(old: string, other: string, folders: Folders): Promise<boolean> {
  if (isUnbegun(old) || holdsTextOfLink(old, folders)) return false;
  if (!fs.existsSync(other) || isBoltFile(other) || (await areEqual(old, other))) return true;
  const log = await recoverWal(new NodeDisk(), folders.walDir, NODE_CRC32).catch(() => undefined);
  if (isReplaced(old, other, log?.replay)) return true;
  // An interrupted repair leaves a database that has at most the member's identity, which counts as empty.
  if (read(old, (records) => !readStatePoint(records)?.index && lastRevision(records) === 0))
    return isUnbegun(other);
  throw refusalOf(old, other, folders, log?.replay);
}

/** The caller holds the lock. After a crash at any step, the old path still leads to the data, and the call can be repeated. */
export async function settleLayout(folders: Folders, log?: LogSink): Promise<void> {
  // A refusal must come before the first change.
  const found = await findDatabase(folders);
  const { backendPath: path, walDir } = folders;
  const snapDir = dirname(path);
  await clearEtcdDatabase(path, log);
  files.makeFolder(snapDir);
  if (!isPresent(join(snapDir, NOTE_NAME))) files.writeSmallFile(join(snapDir, NOTE_NAME), NOTE);
  if (found !== path) {
    await placeDatabase(found, path);
    // The index image describes the file beside it.
    fs.rmSync(join(snapDir, 'index'), { force: true });
    await moveBeside(path, found, 'index');
    log?.log('info', 'moved the database', { from: found, to: path });
  }
  for (const old of oldNamesOf(folders)) await retireName(old, folders, log);
  const preserved = preservedIn(homeOf(path)).filter(isPresent);
  const link = preserved.find((file) => !fs.existsSync(file));
  if (link !== undefined && fs.existsSync(path) && files.filesIn(walDir, files.SEGMENT_FILE).length === 0) {
    log?.log('warn', 'an earlier release has preserved only a link to the database', {
      remedy: `if its "copies set-aside" has just done that, complete the copy with: mv ${quoted(path)} ${quoted(link)}`,
    });
  }
  // Preserved databases and the drafts of a restore belong on the database's disk. Releases up to 0.8 look in only one place.
  const home = join(snapDir, DATABASE_DIR_IN_SNAP);
  const isTaken = [home, restoreFolder(folders), standbyFolder(folders), ...preserved].some(isPresent);
  if (isTaken || !isOnOwnDisk(snapDir)) return;
  fs.rmSync(`${home}.tmp`, { recursive: true, force: true });
  files.makeFolder(`${home}.tmp`);
  if (fs.existsSync(path)) replaceByOldName(join(`${home}.tmp`, 'db'), folders);
  publish(`${home}.tmp`, home);
}

const preservedIn = (home: string): string[] =>
  files.filesIn(join(home, 'copies'), /./).map((copy) => join(copy, 'db'));

/** Leaves only a link at an old path. */
async function retireName(old: string, folders: Folders, log: LogSink | undefined): Promise<void> {
  const path = folders.backendPath;
  if (isLinkTo(path, old)) {
    if (isOldName(old, folders)) log?.log('warn', MAY_BE_HIDDEN, { path });
    fs.rmSync(path);
  }
  await moveBeside(path, old, 'db.staged');
  for (const file of [...files.filesIn(dirname(old), LEFTOVER), `${path}.tmp`])
    fs.rmSync(file, { force: true });
  if (isFile(old, folders)) replaceByOldName(old, folders);
}

async function moveBeside(path: string, old: string, name: string): Promise<void> {
  const from = join(dirname(old), name);
  if (isPresent(from)) await files.moveOver({ from, to: join(dirname(path), name) });
}

/** etcd creates an empty database before it finds that it cannot read the log. */
async function clearEtcdDatabase(path: string, log: LogSink | undefined): Promise<void> {
  if (!isBoltFile(path)) return;
  if (holdsRecords(path)) {
    const to = files.unusedPath(`${path}.unused`);
    await files.moveFile({ from: path, to });
    log?.log('warn', "set aside a database of etcd that lay beside Quoin's log", { path: to });
  } else {
    fs.rmSync(path);
    log?.log('warn', 'removed the empty database that a failed start of etcd has left', { path });
  }
}

/** Gives `path` the content of `old`, which stays. */
async function placeDatabase(old: string, path: string): Promise<void> {
  const draft = `${path}.tmp`;
  fs.rmSync(draft, { force: true });
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isFile() === true && (await areEqual(old, path))) {
    syncTree(path);
    return syncDirOf(path);
  }
  try {
    // An operator may have linked the old path to another disk.
    if (fs.lstatSync(old).isSymbolicLink()) fs.symlinkSync(fs.realpathSync(old), draft);
    else fs.linkSync(old, draft);
  } catch {
    // `snap` is on another disk, or the file system has no hard links.
    return files.copyDurably(old, path);
  }
  publish(draft, path);
}

/** Where a hard link was not possible, releases 0.6 to 0.8 have made a symbolic one. */
function isLinkTo(path: string, old: string): boolean {
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return false;
  const target = resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path));
  return target === join(fs.realpathSync(dirname(old)), 'db');
}

/**
 * True if a member was killed after it had replaced its database, and before it renewed the link. A repair has then preserved
 * the linked file, or the log begins with a snapshot that only the other file has.
 */
function isReplaced(old: string, path: string, log: Replay | undefined): boolean {
  if (preservedIn(dirname(old)).some((file) => files.isSameFile(path, file))) return true;
  const point = read(old, readStatePoint);
  if (log === undefined || point?.index !== log.marker.index || point.term !== log.marker.term) return false;
  return (read(path, (records) => readStatePoint(records)?.index ?? 0) ?? point.index) < point.index;
}

/** A defragmentation changes the bytes, but not the records, which include the applied index. */
async function areEqual(one: string, other: string): Promise<boolean> {
  if (await files.haveSameBytes(one, other)) return true;
  const digest = read(one, digestOf);
  return digest !== undefined && digest === read(other, digestOf);
}

function digestOf(records: BackendReader): string {
  const hash = createHash('sha256');
  for (const table of TABLES) {
    records.scan(table, EMPTY_BYTES, undefined, (key, value) => {
      hash.update(`${table} ${key.length} ${value.length}`).update(key).update(value);
      return true;
    });
  }
  return hash.digest('hex');
}

/** Undefined if the file is empty or damaged. */
function read<T>(path: string, use: (records: BackendReader) => T): T | undefined {
  let file: LmdbFileReader | undefined;
  try {
    file = new LmdbFileReader(path, 'quick');
    return use(verifiedView(file, { checksum: NODE_CRC32, path }).reader);
  } catch (error) {
    if (error instanceof DamageError || error instanceof MalformedError) return undefined;
    throw error;
  } finally {
    file?.close();
  }
}

function refusalOf(
  old: string,
  other: string,
  { backendPath: path, walDir }: Folders,
  log?: Replay,
): DataDirError {
  const describe = (file: string): string => {
    const { size, mtime } = fs.statSync(file);
    const state = read(file, (records) => {
      const { index = 0, term = 0 } = readStatePoint(records) ?? {};
      return `has revision ${lastRevision(records)}, and ends at entry ${index} of term ${term}`;
    });
    return `${file} (${bytesText(size)}, modified ${mtime.toISOString()}) ${state ?? (size === 0 ? 'is empty' : 'is damaged')}.`;
  };
  const fit =
    log === undefined
      ? 'cannot be read'
      : `continues a database that ends between the entries ${log.marker.index} and ${log.lastIndex}`;
  const isIgnored = homeOf(path) !== dirname(old);
  const usual = isIgnored
    ? 'usually the second, because no release has used the first beside member/snap/quoin'
    : 'the first if an earlier release last ran here or the whole directory was copied, and the second if only member/snap and member/wal were restored';
  const [isOldSound, isOtherSound] = [old, other].map((file) => read(file, () => true) === true);
  const advice =
    isOldSound === isOtherSound
      ? `Use the file that came with the log: ${usual}.`
      : `Only the ${isOldSound ? 'first' : 'second'} can be read. Use it if it came with the log, and otherwise copy the directory again.`;
  const choice = (used: string, unused: string): string =>
    `To use ${used}, run: mv ${quoted(unused)} ${quoted(files.unusedPath(`${path}.unused`))}`;
  return new DataDirError(
    `there are two different database files, and nothing was changed. ${describe(old)} ${describe(other)} The log in ${walDir} ${fit}. ` +
      `${advice} ${choice(old, other)} . ${choice(other, old)}`,
  );
}
