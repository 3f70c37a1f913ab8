import type { Clock, Disk } from '../../base/platform/index.js';
import type { Prng } from '../../base/stdx/index.js';
import type { ServiceTable } from '../../rpc/transport/index.js';
import type { ReplaceableBackend } from '../../store/mvcc/index.js';
import type { MemoryDisk } from '../../store/storage/index.js';
import type { StallingDevice } from './stalling-device.js';

interface Machine {
  readonly backend: ReplaceableBackend;
  readonly devices: { readonly backend: StallingDevice };
  readonly clock: Pick<Clock, 'now'>;
}

/** Puts something between the member and its surroundings, to see whether the simulator notices a broken part. */
export interface PortWrappers {
  disk?(disk: Disk, later: (fn: () => void) => void): Disk;
  backend?(backend: ReplaceableBackend, later: (fn: () => void) => void): ReplaceableBackend;
  /** Makes reads miss. Unlike with `backend`, the member keeps its checksums. */
  pageCache?(machine: Machine): ReplaceableBackend;
  services?(services: ServiceTable): ServiceTable;
  /** Called before a process starts on a disk that has been written. */
  beforeRestart?(disk: MemoryDisk, prng: Prng): void;
}
