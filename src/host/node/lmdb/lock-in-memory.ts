/**
 * Keeps lmdb's table of readers off the disk. lmdb maps `<path>-lock`, and each read transaction writes to it. The first write
 * after the kernel has saved the page is a page fault that needs the file system's journal, so a stalled disk would stop
 * the main thread. lmdb has no setting for the place of that file, so it opens the database through a link in shared memory.
 *
 * The table is then private to this process. The lock of the data directory keeps other processes away.
 */
import { mkdtempSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { LOCK_SUFFIX, writeLockFile } from './files.ts';

const SHARED_MEMORY = '/dev/shm';

/**
 * Calls `open` with another name for `path`, whose lock file is in memory. The name lasts only for the call. Without
 * usable shared memory, `open` gets `path` itself.
 */
export function withLockInMemory<T>(path: string, open: (path: string) => T, memory = SHARED_MEMORY): T {
  if (process.platform !== 'linux') return open(path);
  let folder: string | undefined;
  let name = path;
  try {
    folder = mkdtempSync(join(memory, 'quoin-'));
    const link = join(folder, 'db');
    writeLockFile(link + LOCK_SUFFIX);
    symlinkSync(resolve(path), link);
    statSync(link, { throwIfNoEntry: false });
    name = link;
  } catch {
    // Shared memory is missing, read-only or full, or does not follow links. The lock file next to the database works too.
  }
  try {
    return open(name);
  } finally {
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
}
