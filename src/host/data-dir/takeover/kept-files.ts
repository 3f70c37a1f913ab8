/**
 * The files that a switch replaces are kept, each on its own disk: in `member/etcd` or `member/quoin.old`, or in a directory of
 * that name inside a log or snapshot directory that has a disk of its own. A later switch deletes them, but only from
 * directories that carry our note: a directory named `etcd` on a shared disk may be anybody's.
 */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { makeFolder, writeSmallFile } from '../copies/files.ts';
import { isOnOwnDisk } from './contents.ts';
import { isPresent, type Layout, namesIn } from './layout.ts';
import type { Step } from './switch.ts';

export type KeptName = 'etcd' | 'quoin.old';

const NOTE_NAME = 'README';
const NOTE =
  'Quoin put these files aside when it switched this member between etcd and Quoin.\n' +
  'Nothing reads them, and they may be deleted. Never start a server on them.\n';

/** Makes the directories for `files`, and returns the steps that move them there. */
export function stepsToKeep(layout: Layout, name: KeptName, files: readonly string[]): Step[] {
  const places = new Map<string, string>();
  return files.map((from) => {
    const dir = dirname(from);
    if (!places.has(dir)) places.set(dir, makePlace(layout, name, dir));
    return { action: 'keep', from, to: join(places.get(dir)!, basename(from)) };
  });
}

function makePlace(layout: Layout, name: KeptName, dir: string): string {
  const parent = dirname(dir);
  const isInner = parent === layout.memberDir || parent === layout.snapDir;
  if (!isInner || isOnOwnDisk(dir)) return makeNoted(name, dir);
  const place = join(makeNoted(name, parent), basename(dir));
  makeFolder(place);
  return place;
}

function makeNoted(name: KeptName, parent: string): string {
  for (let number = 1; ; number++) {
    const dir = join(parent, number === 1 ? name : `${name}.${number}`);
    if (isPresent(dir) && !isOurs(dir)) continue;
    makeFolder(dir);
    writeSmallFile(join(dir, NOTE_NAME), NOTE);
    return dir;
  }
}

/** A crash may have left the directory empty, or its note unfinished. */
function isOurs(dir: string): boolean {
  try {
    if (isOnOwnDisk(dir)) return false;
    const names = readdirSync(dir);
    if (names.length === 0) return true;
    const note = readFileSync(join(dir, NOTE_NAME), 'utf8');
    return note === NOTE || (names.length === 1 && NOTE.startsWith(note));
  } catch {
    return false;
  }
}

/** Deletes what earlier switches have kept under this name. */
export function deleteKept({ memberDir, snapDir, walDir }: Layout, name: KeptName): void {
  for (const parent of [memberDir, snapDir, walDir]) {
    for (const found of namesIn(parent)) {
      const dir = join(parent, found);
      if (found.replace(/\.\d+$/, '') !== name || !isOurs(dir)) continue;
      // The note goes last, so that the next attempt recognizes the directory.
      for (const file of namesIn(dir)) if (file !== NOTE_NAME) rmSync(join(dir, file), { recursive: true });
      rmSync(dir, { recursive: true });
    }
  }
}
