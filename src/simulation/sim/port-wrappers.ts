import type { Clock, Disk } from '../../base/platform/index.ts';
import type { Prng } from '../../base/stdx/index.ts';
import type { ServiceTable } from '../../rpc/transport/index.ts';
import type { ReplaceableBackend } from '../../store/mvcc/index.ts';
import type { MemoryDisk } from '../../store/storage/index.ts';
import type { StallingDevice } from './stalling-device.ts';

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
