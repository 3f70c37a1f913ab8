/**
 * The data that release 0.3 has preserved: a directory `set-aside` next to the log and the database, and files named
 * `*.damaged`.
 */
import { readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Copy } from '../../../member/lifecycle/index.ts';
import { isPresent } from '../takeover/layout.ts';
import {
  bytesOf,
  dataFilesOf,
  type Folders,
  filesIn,
  foldersOf,
  homeOfFile,
  makeFolder,
  moveFile,
  preservedDatabase,
  unusedPath,
} from './files.ts';

/** The names under which these two are listed. */
export const OLD_SET_ASIDE = 'set-aside';
export const OLD_DAMAGED = 'damaged';

export const OLD_SUFFIX = '.damaged';
const MARK = 'retired';
const REASON = 'reason';

export function oldDamagedFiles(folders: Folders): string[] {
  const database = preservedDatabase(folders, `db${OLD_SUFFIX}`);
  return [...filesIn(folders.walDir, /\.wal\.damaged$/), ...[database].filter(isPresent)];
}

export function oldSetAsideFolders(folders: Folders): string[] {
  return foldersOf(folders)
    .map((folder) => join(folder, OLD_SET_ASIDE))
    .filter(isPresent);
}

export function listOldCopies(folders: Folders): Copy[] {
  const copies: Copy[] = [];
  const add = (name: string, reason: string, dated: readonly string[], files: readonly string[]): void => {
    const times = dated.map((path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0);
    const wallTime = Math.floor(Math.max(...times));
    if (dated.length > 0) copies.push({ name, reason, wallTime, isKept: true, bytes: bytesOf(files) });
  };
  const parts = oldSetAsideFolders(folders);
  const files = parts.flatMap((part) => filesIn(part, /./));
  add(OLD_SET_ASIDE, `set aside by release 0.3${reasonIn(folders)}`, parts, files);
  const damaged = oldDamagedFiles(folders);
  add(OLD_DAMAGED, 'replaced by a repair of release 0.3', damaged, damaged);
  return copies.sort((a, b) => a.wallTime - b.wallTime);
}

function reasonIn({ memberDir }: Folders): string {
  try {
    return `: ${readFileSync(join(memberDir, OLD_SET_ASIDE, REASON), 'utf8').trim()}`;
  } catch {
    return '';
  }
}

/** Release 0.3 writes a mark, and moves the files when it next opens them. */
export async function finishOldSetAside(folders: Folders): Promise<void> {
  const mark = join(folders.memberDir, MARK);
  if (!isPresent(mark)) return;
  const move = (from: string, name: string): Promise<void> => {
    const folder = join(homeOfFile(folders, from), OLD_SET_ASIDE);
    makeFolder(folder);
    return moveFile({ from, to: unusedPath(join(folder, name)) });
  };
  for (const file of dataFilesOf(folders)) await move(file, basename(file));
  await move(mark, REASON);
}
