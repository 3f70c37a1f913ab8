/** The log on the disks of a machine on which nothing runs, read by the code that a start uses. */
import { DiskError } from '../../base/platform/index.ts';
import { CorruptWalError, CRC32C, type Replay, recoverWal } from '../../store/storage/index.ts';
import { WAL_DIR } from './member-process.ts';
import type { SimHost } from './sim-host.ts';

export type StoredLog = Pick<Replay, 'entries' | 'hardState' | 'marker' | 'lastIndex'>;

/** Returns undefined if the machine has no log yet. It reads a copy without latency, so the run does not notice. */
export async function readStoredLog(host: SimHost): Promise<StoredLog | undefined> {
  try {
    return (await recoverWal(host.disk.killClone({}), WAL_DIR, CRC32C)).replay;
  } catch (error) {
    if (error instanceof CorruptWalError) return error.intactPart;
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}
