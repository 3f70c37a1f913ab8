import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { adopt } from './owner.ts';

function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/**
 * Creates the directory and any missing parents. Node.js's recursive `mkdir` loops forever if a directory
 * refuses new children with ENOENT, as `/proc` does.
 */
export function makeFolder(path: string, mode = 0o777): void {
  if (isFolder(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolder(parent, mode);
  try {
    mkdirSync(path, mode);
    adopt(path);
  } catch (error) {
    // Another process may have made it meanwhile.
    if (!isFolder(path)) throw error;
  }
}
