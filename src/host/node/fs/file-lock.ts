/**
 * An exclusive open file description lock (`F_OFD_SETLK`), as etcd uses. The kernel, or the server of a
 * network file system, releases it when the descriptor is closed for any reason. Node.js has no such call, so
 * this uses the binary of `fs-native-extensions`.
 */

import { dirname, join } from 'node:path';
import { requireFor } from '../runtime/load-package.ts';

interface Binding {
  tryLock(fd: number, offset: number, length: number, isExclusive: boolean): void;
}

const PACKAGE = 'fs-native-extensions';

/**
 * Loads the binary directly, because the package's loader finds none on Alpine Linux, where the common one
 * works. Returns undefined if there is none for this machine.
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

/**
 * `unknown` means that this machine has no such locks. Other errors are thrown, such as a file system's
 * `ENOLCK`.
 */
export type FileLockResult = 'locked' | 'in-use' | 'unknown';

/** Locks the whole file until `fd` is closed. `fd` must be open for writing. */
export function tryLockFile(fd: number): FileLockResult {
  binding ??= loadBinding();
  if (binding === undefined) return 'unknown';
  try {
    binding.tryLock(fd, 0, 0, true);
    return 'locked';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EAGAIN' || code === 'EACCES') return 'in-use';
    // The kernel does not support the command: Linux before 3.15, and some sandboxes that emulate it.
    if (code === 'EINVAL' || code === 'ENOSYS') return 'unknown';
    throw error;
  }
}
