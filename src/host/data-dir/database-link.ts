/**
 * Start scripts take `member/snap/db` as the sign that a member has data, and backup scripts copy it. It is a hard link to the
 * database, because `cp -a` and `tar` would save a symbolic one without the data. Whatever replaces the database renews it.
 */
import * as fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { LogSink } from '../../base/platform/index.js';
import { DataDirError } from '../../store/storage/index.js';
import { syncFolder } from '../node/fs/publish.js';
import { type Folders, makeFolder, writeSmallFile } from './copies/files.js';
import { isDatabaseLink, isPresent, isQuoinLogFile, LINK_NOTE_NAME, namesIn } from './takeover/layout.js';

const NOTE =
  "db is a second name of Quoin's database, for scripts that look for etcd's. It is not a bbolt file.\n" +
  'Never copy another file onto it. To return to etcd, run quoinutl export-data-dir --in-place.\n';

const linkOf = ({ memberDir }: Folders): string => join(memberDir, 'snap', 'db');

function isLinked(folders: Folders): boolean {
  const [a, b] = [linkOf(folders), folders.backendPath].map((path) =>
    fs.existsSync(path) ? fs.statSync(path, { bigint: true }) : undefined,
  );
  return a !== undefined && a.ino === b?.ino && a.dev === b.dev;
}

/**
 * Links the database once the member has a log. An older file at that path is kept, unless the caller has just replaced it.
 * The first link needs `mayCreate`, because releases 0.1 and 0.2 take any directory with `member/snap` for etcd's.
 * Quoin works without the link, so a failure to make it is only logged.
 */
export function updateDatabaseLink(
  folders: Folders,
  log?: LogSink,
  { isReplaced = false, mayCreate = false } = {},
): void {
  const path = linkOf(folders);
  try {
    if (isLinked(folders)) return writeNote(path);
    if (!mayCreate && !isPresent(join(dirname(path), LINK_NOTE_NAME))) return;
    // The takeover has warned of a file that is not ours.
    if (isPresent(path) && !isDatabaseLink(path)) return;
    const stats = fs.lstatSync(path, { throwIfNoEntry: false });
    if (!isReplaced && stats?.isFile() === true && stats.nlink === 1) {
      const kept = `${path}.unused`;
      fs.renameSync(path, kept);
      log?.log('warn', 'set aside a file that is no longer the database; delete it unless you need it', {
        path: kept,
      });
    }
    // `quoinutl defrag` need not know where the log is.
    const hasLog = (isReplaced && stats !== undefined) || namesIn(folders.walDir).some(isQuoinLogFile);
    if (hasLog && isPresent(folders.backendPath)) link(path, folders.backendPath);
    else fs.rmSync(path, { force: true });
  } catch (error) {
    const fields = { path, error: (error as Error).message };
    log?.log('warn', 'cannot link to the database, so scripts may find an old file or none', fields);
  }
}

/**
 * A backup script for etcd saves only `member/snap` and `member/wal`, so the link may be all that is left of the database. If other
 * files are here, the database was deleted on purpose.
 */
export function adoptUnpackedDatabase(folders: Folders): void {
  const [path, { memberDir, backendPath }] = [linkOf(folders), folders];
  const others = [backendPath, `${backendPath}-lock`, join(memberDir, 'history'), join(memberDir, 'copies')];
  if (others.some(isPresent) || !fs.existsSync(path) || !isDatabaseLink(path)) return;
  try {
    fs.linkSync(path, backendPath);
    syncFolder(dirname(backendPath));
  } catch (error) {
    throw new DataDirError(
      `${path} is the only database here: move it to ${backendPath} (${(error as Error).message})`,
    );
  }
}

function writeNote(path: string): void {
  const note = join(dirname(path), LINK_NOTE_NAME);
  if (!isPresent(note)) writeSmallFile(note, NOTE);
}

function link(path: string, backendPath: string): void {
  const draft = `${path}.tmp`;
  makeFolder(dirname(path));
  writeNote(path);
  fs.rmSync(draft, { force: true });
  try {
    fs.linkSync(backendPath, draft);
  } catch {
    // `snap` is on another disk, or the file system has no hard links.
    fs.symlinkSync(relative(fs.realpathSync(dirname(path)), fs.realpathSync(backendPath)), draft);
  }
  fs.renameSync(draft, path);
  syncFolder(dirname(path));
}
