/**
 * `member/db` is a symbolic link to the database, for scripts. Nothing here opens it. Where `member/snap/quoin` exists, the
 * database used to be there, so it gets a link too.
 */
import { lstatSync, readFileSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { adopt } from '../node/fs/owner.ts';
import { syncDirOf } from '../node/fs/publish.ts';
import type { Folders } from './copies/files.ts';
import { homeOf, isPresent } from './takeover/layout.ts';

/** Releases up to 0.8 have the database at the first of these. */
export function oldNamesOf({ backendPath, memberDir }: Folders): string[] {
  return [...new Set([join(homeOf(backendPath), 'db'), join(memberDir, 'db')])];
}

const targetOf = (path: string, { backendPath }: Folders): string => relative(dirname(path), backendPath);

export function readLink(path: string): string | undefined {
  return lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true
    ? readlinkSync(path)
    : undefined;
}

/** Some tools make a link absolute when they copy it, so that it leads to the database of the original. */
export function isOldName(path: string, folders: Folders): boolean {
  const target = readLink(path);
  return target === targetOf(path, folders) || target?.endsWith(join(sep, 'snap', 'db')) === true;
}

/** A tool that knows no links may store one as a file that holds its target. */
export function holdsTextOfLink(path: string, folders: Folders): boolean {
  const target = targetOf(path, folders);
  return lstatSync(path).size === target.length && readFileSync(path, 'latin1') === target;
}

/** Replaces what is at `path` by the link, in one step. Where links cannot be made, it is only removed. */
export function replaceByOldName(path: string, folders: Folders): void {
  const draft = `${path}.tmp`;
  try {
    rmSync(draft, { force: true });
    symlinkSync(targetOf(path, folders), draft);
    adopt(draft);
    renameSync(draft, path);
  } catch {
    if (!isPresent(path)) return;
    rmSync(path);
  }
  syncDirOf(path);
}

export function addOldNames(folders: Folders): void {
  for (const path of oldNamesOf(folders)) {
    const isStale = isOldName(path, folders) && readLink(path) !== targetOf(path, folders);
    if (isStale || !isPresent(path)) replaceByOldName(path, folders);
  }
}

/** The links go before the database does, so that none is left dangling. */
export function removeOldNames(folders: Folders): void {
  for (const path of oldNamesOf(folders).filter((each) => isOldName(each, folders))) {
    rmSync(path, { force: true });
    syncDirOf(path);
  }
}
