/**
 * A lock on an open file, as etcd has it: an exclusive one of the open file description (`F_OFD_SETLK`). The kernel, or the
 * server of a network file system, keeps it with the file and drops it when the descriptor is closed, however that comes
 * about. Node.js has no call for it; the binary of `fs-native-extensions` has.
 */

import { dirname, join } from 'node:path';
import { requireFor } from './load-package.js';

interface Binding {
  tryLock(fd: number, offset: number, length: number, isExclusive: boolean): void;
}

const PACKAGE = 'fs-native-extensions';

/**
 * The binary itself: the package's own loader finds none on Alpine Linux, where the common one works as well. Undefined
 * if there is none for this machine.
 */
function loadBinding(): Binding | undefined {
  const load = requireFor(`${PACKAGE}/package`);
  if (load === undefined) return undefined;
  try {
    const folder = dirname(load.resolve(`${PACKAGE}/package`));
    return load(
      join(folder, 'prebuilds', `${process.platform}-${process.arch}`, `${PACKAGE}.node`),
    ) as Binding;
  } catch {
    return undefined;
  }
}

let binding: Binding | undefined;

/** `unknown`: this machine has no such locks. Throws what else the system says, such as `ENOLCK` of a file system without. */
export type FileLockResult = 'locked' | 'in-use' | 'unknown';

/** Locks the whole file until `fd`, which may be written to, is closed. */
export function tryLockFile(fd: number): FileLockResult {
  binding ??= loadBinding();
  if (binding === undefined) return 'unknown';
  try {
    binding.tryLock(fd, 0, 0, true);
    return 'locked';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EAGAIN' || code === 'EACCES') return 'in-use';
    // A kernel that does not know the command: Linux before 3.15, and some sandboxes that stand in for it.
    if (code === 'EINVAL' || code === 'ENOSYS') return 'unknown';
    throw error;
  }
}
