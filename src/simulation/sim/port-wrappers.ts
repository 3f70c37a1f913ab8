import type { Disk } from '../../base/platform/index.js';
import type { Prng } from '../../base/stdx/index.js';
import type { ServiceTable } from '../../rpc/transport/index.js';
import type { ReplaceableBackend } from '../../store/mvcc/index.js';
import type { MemoryDisk } from '../../store/storage/index.js';

/** The disk on which a machine has its backend. */
export interface BackendDevice {
  now(): number;
  /** Completes a read after `ms`, or at the end of a stall. */
  read(ms: number, complete: () => void): void;
}

/** Puts something between the member and its surroundings, to see whether the simulator notices a broken part. */
export interface PortWrappers {
  disk?(disk: Disk, later: (fn: () => void) => void): Disk;
  backend?(backend: ReplaceableBackend, later: (fn: () => void) => void): ReplaceableBackend;
  /** Makes reads miss. Unlike with `backend`, the member keeps its checksums. */
  pageCache?(backend: ReplaceableBackend, device: BackendDevice): ReplaceableBackend;
  services?(services: ServiceTable): ServiceTable;
  /** Called before a process starts on a disk that has been written. */
  beforeRestart?(disk: MemoryDisk, prng: Prng): void;
}
