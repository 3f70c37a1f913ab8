/** A file that keeps a member from serving again after it has found that its keys differ from the majority's. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DataDirError } from '../storage/index.js';

const pathIn = (memberDir: string): string => join(memberDir, 'diverged');

export function markDiverged(memberDir: string, reason: string): void {
  try {
    writeFileSync(pathIn(memberDir), `${reason}\n`, { mode: 0o600, flush: true });
  } catch {
    // The member stops all the same, and finds the difference again after a restart.
  }
}

/** Throws DataDirError if the mark is there. */
export function refuseDiverged(memberDir: string): void {
  const path = pathIn(memberDir);
  if (!existsSync(path)) return;
  throw new DataDirError(`${readFileSync(path, 'utf8').trim()}. To use this data anyway, delete ${path}`);
}

export function clearDiverged(memberDir: string): void {
  rmSync(pathIn(memberDir), { force: true });
}
