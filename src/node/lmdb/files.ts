/**
 * The files of an lmdb environment, as lmdb does not look after them. It maps `<path>-lock`, which it makes with holes: on a
 * full disk the first reader in one of them ends the process by SIGBUS. So every block of it is written before. And a
 * database file that a full disk did not let begin is taken for none.
 */
import { close, closeSync, openSync, rmSync, statSync, writeSync } from 'node:fs';
import { DiskError } from '../../platform/index.js';

export const LOCK_SUFFIX = '-lock';

/** lmdb needs 65,744 with 1,024 readers; a larger file has room for more of them. */
const LOCK_FILE_BYTES = 18 * 4096;
/** Freeing less takes no time worth a descriptor. */
const LARGE_FILE_BYTES = 16 * 1024 * 1024;
/** The unit in which `stat` counts blocks. */
const STAT_BLOCK_BYTES = 512;
/** lmdb writes its two meta pages at once, before anything else: where a full disk cut that short there was never anything. */
const FIRST_PAGES_BYTES = 2 * 4096;

export function removeLmdbFiles(path: string): void {
  const release = holdLargeFile(path);
  rmSync(path, { force: true });
  rmSync(path + LOCK_SUFFIX, { force: true });
  release();
}

/**
 * Keeps the blocks of a large file that is about to lose its name and its users: the last one to let go of it waits
 * until the system has freed them, half a second for half a gigabyte. The returned function lets go in a thread of the
 * pool.
 */
export function holdLargeFile(path: string): () => void {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size < LARGE_FILE_BYTES) return () => {};
  let fd: number;
  try {
    fd = openSync(path, 'r');
  } catch {
    // Without a descriptor to spare it takes its time.
    return () => {};
  }
  return () => close(fd, () => {});
}

/** True if the file was made, and nothing but whole blocks of its first pages could be written. */
export function isUnbegun(path: string): boolean {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  return size !== undefined && size < FIRST_PAGES_BYTES && size % STAT_BLOCK_BYTES === 0;
}

/** The environment is not open. Throws {@link DiskError} if there is no room. */
export function prepareLmdbFiles(path: string): void {
  if (isUnbegun(path)) rmSync(path);
  const lockPath = path + LOCK_SUFFIX;
  const lock = statSync(lockPath, { throwIfNoEntry: false });
  const isWhole = lock !== undefined && lock.size >= LOCK_FILE_BYTES;
  if (isWhole && lock.blocks * STAT_BLOCK_BYTES >= lock.size) return;
  try {
    const fd = openSync(lockPath, 'w', 0o600);
    try {
      const zeros = new Uint8Array(LOCK_FILE_BYTES);
      for (let at = 0; at < zeros.length; ) at += writeSync(fd, zeros, at, zeros.length - at, at);
    } finally {
      closeSync(fd);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'ENOSPC' && code !== 'EDQUOT') throw error;
    throw new DiskError('ENOSPC', 'write', lockPath, message);
  }
}
