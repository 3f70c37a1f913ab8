/** Measures the file system that holds a member's database. */
import { dirname } from 'node:path';
import { bytesText, type LogSink, quotaFitting } from '../../base/platform/index.ts';
import type { DatabaseVolume } from '../../member/lifecycle/index.ts';
import { diskSpaceOf } from '../node/fs/disk-space.ts';
import { bytesOf, type Folders } from './copies/files.ts';

export class FileVolume implements DatabaseVolume {
  readonly #folders: Folders;

  constructor(folders: Folders) {
    this.#folders = folders;
  }

  freeBytes(): number {
    try {
      return diskSpaceOf(dirname(this.#folders.backendPath)).freeBytes;
    } catch {
      // A file system that cannot be measured is no reason to refuse writes.
      return Number.POSITIVE_INFINITY;
    }
  }

  /** Logs a warning if the database could fill the volume before its data reaches the quota. */
  warnIfTooSmall(quotaBytes: number, log: LogSink): void {
    const freeBytes = this.freeBytes();
    const fittingBytes = quotaFitting(freeBytes + bytesOf([this.#folders.backendPath]));
    if (fittingBytes >= quotaBytes) return;
    log.log('warn', 'the disk is too small for the quota, so writes may stop before the quota is reached', {
      path: dirname(this.#folders.backendPath),
      'free-space': bytesText(freeBytes),
      'quota-size': bytesText(quotaBytes),
      remedy: `enlarge the disk, or set --quota-backend-bytes to at most ${fittingBytes}`,
    });
  }
}
