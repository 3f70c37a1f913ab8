/**
 * Start scripts take `member/snap/db` as the sign that a member has data, and backup scripts copy it. It is a hard link to the
 * database, because `cp -a` and `tar` would save a symbolic one without the data. Other tools turn the two names into two files, and
 * either may then hold the only copy of the data. `database-choice.ts` decides between them.
 */
import * as fs from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { LogSink } from '../../base/platform/index.js';
import { syncFolder } from '../node/fs/publish.js';
import { isUnbegun } from '../node/lmdb/files.js';
import { type Folders, makeFolder, moveFile, unusedPath, writeSmallFile } from './copies/files.js';
import { isDatabaseLink, isPresent, isQuoinLogFile, LINK_NOTE_NAME, namesIn } from './takeover/layout.js';

const NOTE =
  "db is a second name of Quoin's database, for scripts that look for etcd's. It is not a bbolt file.\n" +
  'Never copy another file onto it. To return to etcd, run quoinutl export-data-dir --in-place.\n';

export const linkOf = ({ memberDir }: Folders): string => join(memberDir, 'snap', 'db');
const noteOf = ({ memberDir }: Folders): string => join(memberDir, 'snap', LINK_NOTE_NAME);
const statsOf = (path: string) => fs.statSync(path, { bigint: true, throwIfNoEntry: false });

function isLinkTo(folders: Folders, file: fs.BigIntStats | undefined): boolean {
  const link = statsOf(linkOf(folders));
  return link !== undefined && link.ino === file?.ino && link.dev === file.dev;
}

/** True if `member/snap/db` is another file than the member's database, and is not etcd's. It may be empty. */
export function hasOtherFile(folders: Folders): boolean {
  const path = linkOf(folders);
  try {
    return fs.existsSync(path) && !isLinkTo(folders, statsOf(folders.backendPath)) && isDatabaseLink(path);
  } catch {
    // The in-place migration has already warned of a file that cannot be read.
    return false;
  }
}

export function hasSecondDatabase(folders: Folders): boolean {
  return hasOtherFile(folders) && !isUnbegun(linkOf(folders));
}

function isLastName(path: string): boolean {
  const stats = fs.lstatSync(path);
  return stats.isFile() && stats.nlink === 1;
}

/**
 * Renews or removes the link after the database was moved or replaced. `replaced` is the file that has just stopped being the
 * database. Any other file stays where it is, unless it has another name.
 */
export function updateDatabaseLink(folders: Folders, log?: LogSink, replaced?: fs.BigIntStats): void {
  const path = linkOf(folders);
  warningOfFailure(path, log, () => {
    if (!isPresent(noteOf(folders)) || (isPresent(path) && !isDatabaseLink(path))) return;
    if (isLinkTo(folders, statsOf(folders.backendPath))) return;
    // `quoinutl defrag` need not know where the log is.
    if (isLinkTo(folders, replaced)) return link(path, folders.backendPath, log);
    if (hasSecondDatabase(folders) && isLastName(path)) return;
    const hasLog = namesIn(folders.walDir).some(isQuoinLogFile);
    if (hasLog && isPresent(folders.backendPath)) link(path, folders.backendPath, log);
    else unlink(path);
  });
}

/**
 * Links a database that has been found to fit its log. Another file at that path is kept under a new name. The first link needs
 * `mayCreate`, because releases 0.1 and 0.2 take any directory with `member/snap` for etcd's.
 */
export function linkFittingDatabase(folders: Folders, log: LogSink | undefined, mayCreate: boolean): void {
  const [path, note] = [linkOf(folders), noteOf(folders)];
  warningOfFailure(path, log, () => {
    if (isPresent(path) ? !isDatabaseLink(path) : !mayCreate && !isPresent(note)) return;
    makeFolder(dirname(path));
    if (!isPresent(note)) writeSmallFile(note, NOTE);
    setSecondAside(folders, log);
    updateDatabaseLink(folders, log);
  });
}

/**
 * Frees the path before Quoin itself puts another database in use. A file that stayed there would describe the previous database,
 * and the next start would take it for an operator's backup.
 */
export function releaseDatabaseLink(folders: Folders, log: LogSink | undefined): void {
  const path = linkOf(folders);
  warningOfFailure(path, log, () => {
    setSecondAside(folders, log);
    if (isPresent(path) && isDatabaseLink(path) && !isLastName(path)) unlink(path);
  });
}

function setSecondAside(folders: Folders, log: LogSink | undefined): void {
  const from = linkOf(folders);
  if (!hasSecondDatabase(folders) || !isLastName(from)) return;
  const to = unusedPath(`${from}.unused`);
  moveFile({ from, to });
  log?.log('warn', 'set aside a file that is no longer the database', {
    path: to,
    remedy: 'keep it until you are sure that the store has all your data',
  });
}

/** Quoin works without the link, so a failure to make it is only logged. */
function warningOfFailure(path: string, log: LogSink | undefined, work: () => void): void {
  try {
    work();
  } catch (error) {
    const fields = { path, error: (error as Error).message };
    log?.log('warn', 'cannot link to the database, so scripts may find an old file or none', fields);
  }
}

function unlink(path: string): void {
  fs.rmSync(path, { force: true });
  syncFolder(dirname(path));
}

function link(path: string, backendPath: string, log: LogSink | undefined): void {
  const draft = `${path}.tmp`;
  fs.rmSync(draft, { force: true });
  try {
    fs.linkSync(backendPath, draft);
  } catch (error) {
    // `snap` is on another disk, or the file system has no hard links.
    fs.symlinkSync(relative(fs.realpathSync(dirname(path)), fs.realpathSync(backendPath)), draft);
    const fields = { path, error: (error as Error).message };
    log?.log('warn', 'the link to the database is symbolic, so an archive of its folder has no data', {
      ...fields,
      remedy:
        'do not back up member/snap alone, because it does not contain the database; use "quoinctl snapshot save"',
    });
  }
  fs.renameSync(draft, path);
  syncFolder(dirname(path));
}
