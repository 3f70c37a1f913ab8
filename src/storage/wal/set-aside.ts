import type { Disk } from '../../platform/index.js';
import { listSegments } from './recovery.js';
import { segmentName } from './segment-file.js';

/** Ends the names of files that were set aside. They are kept until the next damage, for whoever wants to look. */
export const DAMAGED_SUFFIX = '.damaged';

/**
 * Renames all segments, oldest first. After a crash the rest is therefore the end of the log. Its beginning could pass for
 * a whole log that merely lacks the last writes.
 */
export async function setLogAside(disk: Disk, dir: string): Promise<void> {
  const numbers = await listSegments(disk, dir);
  if (numbers.length === 0) return;
  for (const name of await disk.list(dir))
    if (name.endsWith(DAMAGED_SUFFIX)) await disk.remove(`${dir}/${name}`);
  for (const number of numbers) {
    const path = `${dir}/${segmentName(number)}`;
    await disk.rename(path, path + DAMAGED_SUFFIX);
    await disk.syncDir(dir);
  }
}
