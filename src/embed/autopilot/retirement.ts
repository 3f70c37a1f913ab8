/**
 * Sets a member's data aside, so that its next opening is that of a member without data. A mark commits the decision,
 * and the next opening moves the files while it holds the lock. A kill in between therefore never leaves a part of the
 * data in use. Each file moves into a folder beside it, because the log and the database may be on different disks.
 */
import { closeSync, existsSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { DataDir } from '../../storage/index.js';

type Folders = Pick<DataDir, 'memberDir' | 'walDir' | 'backendPath'>;

const MARK = 'retired';
const SET_ASIDE = 'set-aside';

function foldersOf({ memberDir, walDir, backendPath }: Folders): string[] {
  return [...new Set([walDir, dirname(backendPath), memberDir])];
}

function syncFolder(path: string): void {
  if (process.platform === 'win32') return;
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Marks the data, which may still be open. What was set aside earlier is deleted. */
export function retireData(folders: Folders, reason: string): void {
  const mark = join(folders.memberDir, MARK);
  if (existsSync(mark)) return;
  for (const folder of foldersOf(folders)) rmSync(join(folder, SET_ASIDE), { recursive: true, force: true });
  writeFileSync(mark, `${reason}\n`, { mode: 0o600, flush: true });
  syncFolder(folders.memberDir);
}

/** Data that was set aside proves that the cluster is not new. */
export function hasRetiredData({ memberDir }: Folders): boolean {
  return existsSync(join(memberDir, SET_ASIDE));
}
