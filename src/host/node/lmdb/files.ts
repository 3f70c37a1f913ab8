/**
 * Protects lmdb's files against a full disk. lmdb creates `<path>-lock` as a sparse file and maps it, so on a
 * full disk the first reader to touch a hole crashes with SIGBUS. We therefore write every block first. A
 * database file whose creation was cut short by a full disk is treated as missing.
 */
import { close, closeSync, fdatasyncSync, openSync, rmSync, statSync, writeSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { DiskError } from '../../../base/platform/index.ts';
import { writeOwnedFile } from '../fs/owner.ts';
import type { MetaPages } from './check.ts';

export const LOCK_SUFFIX = '-lock';

/** lmdb needs 65,744 with 1,024 readers; a larger file has room for more of them. */
const LOCK_FILE_BYTES = 18 * 4096;
/** Smaller files are freed too quickly to be worth holding a descriptor. */
const LARGE_FILE_BYTES = 16 * 1024 * 1024;
/** The unit in which `stat` counts blocks. */
const STAT_BLOCK_BYTES = 512;
/** lmdb first writes its two meta pages together. If a full disk cut that short, the file never held data. */
const FIRST_PAGES_BYTES = 2 * 4096;

export function removeLmdbFiles(path: string): void {
  const release = holdLargeFile(path);
  rmSync(path, { force: true });
  rmSync(path + LOCK_SUFFIX, { force: true });
  release();
}

/** As {@link removeLmdbFiles}, without blocking the event loop. */
export async function removeLmdbFilesAsync(path: string): Promise<void> {
  await rm(path, { force: true });
  await rm(path + LOCK_SUFFIX, { force: true });
}

/**
 * Holds a large file open before it is unlinked. The last close blocks until the kernel has freed its blocks,
 * about half a second for half a gigabyte. The returned function closes it in the thread pool.
 */
export function holdLargeFile(path: string): () => void {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size < LARGE_FILE_BYTES) return () => {};
  let fd: number;
  try {
    fd = openSync(path, 'r');
  } catch {
    // Without a spare descriptor, the removal simply blocks.
    return () => {};
  }
  return () => close(fd, () => {});
}

/** True if the file was made, and nothing but whole blocks of its first pages could be written. */
export function isUnbegun(path: string): boolean {
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  return size !== undefined && size < FIRST_PAGES_BYTES && size % STAT_BLOCK_BYTES === 0;
}

export function writeLockFile(lockPath: string): void {
  writeOwnedFile(lockPath, new Uint8Array(LOCK_FILE_BYTES));
}

/** Prepares the files before the environment is opened. Throws {@link DiskError} if the disk is full. */
export function prepareLmdbFiles(path: string): void {
  if (isUnbegun(path)) rmSync(path);
  const lockPath = path + LOCK_SUFFIX;
  const lock = statSync(lockPath, { throwIfNoEntry: false });
  const isWhole = lock !== undefined && lock.size >= LOCK_FILE_BYTES;
  if (isWhole && lock.blocks * STAT_BLOCK_BYTES >= lock.size) return;
  try {
    writeLockFile(lockPath);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code !== 'ENOSPC' && code !== 'EDQUOT') throw error;
    throw new DiskError('ENOSPC', 'write', lockPath, message);
  }
}

/**
 * After a failed or killed commit, a meta page in the cache may differ from the one on the disk, and the next commit would
 * overwrite pages that the disk's version needs. The other pages need no such care, because lmdb refers to them only
 * after their sync has succeeded.
 */
export function rewriteMetaPages(path: string, pages: MetaPages): void {
  const fd = openSync(path, 'r+');
  try {
    for (const [offset, bytes] of pages) writeSync(fd, bytes, 0, bytes.length, offset);
    fdatasyncSync(fd);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new DiskError(code === 'ENOSPC' || code === 'EDQUOT' ? 'ENOSPC' : 'EIO', 'write', path, message);
  } finally {
    closeSync(fd);
  }
}
