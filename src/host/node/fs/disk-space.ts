/** Measures a file system. */
import { statfsSync } from 'node:fs';

/** Linux's tmpfs and ramfs. */
const MEMORY_FILE_SYSTEMS = [0x01021994, 0x858458f6];

export interface DiskSpace {
  /** Both are infinite if the file system reports no size, as some on a network do. */
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /** True if its files count towards the memory limit. */
  readonly isInMemory: boolean;
}

/** Throws the system's error. */
export function diskSpaceOf(path: string): DiskSpace {
  const stats = statfsSync(path);
  // Blocks are counted in `frsize`, which is 256 times less than `bsize` on virtiofs. A system may leave it 0.
  const bytesOf = (blocks: number): number =>
    stats.blocks === 0 ? Number.POSITIVE_INFINITY : blocks * (stats.frsize || stats.bsize);
  return {
    freeBytes: bytesOf(stats.bavail),
    sizeBytes: bytesOf(stats.blocks),
    isInMemory: MEMORY_FILE_SYSTEMS.includes(stats.type),
  };
}
