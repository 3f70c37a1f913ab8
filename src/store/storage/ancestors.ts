import type { Disk, DiskErrorCode } from '../../base/platform/index.ts';
import { DiskError } from '../../base/platform/index.ts';

const NOT_OURS: readonly DiskErrorCode[] = ['EACCES', 'ENOENT', 'ENOTSUP', 'EROFS'];

/**
 * Makes the directory entries on the path to `path` durable, so that a power failure cannot lose a new directory with
 * acknowledged data. Directories that are unreadable, or whose file system has no sync (squashfs, erofs, procfs), were
 * not created by Quoin and are skipped.
 */
export async function syncAncestors(disk: Disk, path: string): Promise<void> {
  for (let at = parentOf(path); at !== ''; at = parentOf(at)) {
    try {
      await disk.syncDir(at);
    } catch (error) {
      if (!(error instanceof DiskError) || !NOT_OURS.includes(error.code)) throw error;
    }
  }
}

/** The directory that holds `path`; empty above the topmost one. */
function parentOf(path: string): string {
  const slash = path.lastIndexOf('/');
  if (slash > 0) return path.slice(0, slash);
  return slash === 0 && path.length > 1 ? '/' : '';
}
