/**
 * Opens files that the main thread reads. A read may update the file's access time, and then waits for the file system's
 * journal, and so for the disk, even if the data is cached. The usual `relatime` does that after each write.
 */
import { constants, openSync } from 'node:fs';

/** Only Linux has the flag. */
const NO_ACCESS_TIME = constants.O_NOATIME ?? 0;

/** As `openSync`, but reads leave the access time alone where the system allows that. */
export function openUntimed(path: string, flags: number, mode?: number): number {
  try {
    return openSync(path, flags | NO_ACCESS_TIME, mode);
  } catch (error) {
    // Only the owner of a file may ask for it.
    if ((error as NodeJS.ErrnoException).code !== 'EPERM') throw error;
    return openSync(path, flags, mode);
  }
}
