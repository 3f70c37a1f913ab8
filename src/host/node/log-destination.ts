/** Opens what a log is written to, so that a write cannot block the main thread. */
import { close, closeSync, constants, fstatSync, openSync } from 'node:fs';
import { isatty } from 'node:tty';

export interface LogDestination {
  readonly descriptor: number;
  /** True if a write returns at once. Otherwise it needs a thread. */
  readonly isNonBlocking: boolean;
  /** Called before a write of this size. Returns a promise if the descriptor must be replaced first. */
  makeRoom?(bytes: number): Promise<void> | undefined;
  noteWritten?(bytes: number): void;
  close(): void;
}

/** Closing a file can block too, on a network file system. */
const owned = (descriptor: number, isNonBlocking: boolean): LogDestination => ({
  descriptor,
  isNonBlocking,
  close: () => close(descriptor, () => {}),
});

/**
 * Opens a pipe or a terminal a second time, which Linux allows. The mode of an inherited descriptor is shared with other
 * processes, which may rely on it or change it back.
 */
function reopened(descriptor: number): LogDestination | undefined {
  if (process.platform !== 'linux' || !(isatty(descriptor) || fstatSync(descriptor).isFIFO()))
    return undefined;
  const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
  try {
    return owned(openSync(`/proc/self/fd/${descriptor}`, O_WRONLY | O_NONBLOCK | O_NOCTTY), true);
  } catch {
    // It belongs to another user, or there is no /proc.
    return undefined;
  }
}

/** Standard output (1) or standard error (2). */
export function openStandardStream(descriptor: number): LogDestination {
  const own = reopened(descriptor);
  if (own !== undefined) return own;
  const stats = fstatSync(descriptor);
  const isNonBlocking = process.platform !== 'win32' && (stats.isFIFO() || stats.isSocket());
  // Node.js makes a pipe or a socket non-blocking when it creates its stream.
  if (isNonBlocking) (descriptor === 1 ? process.stdout : process.stderr).on('error', () => {});
  return { descriptor, isNonBlocking, close: () => {} };
}

/** Appends to a file, or writes to a named pipe or a device. The umask decides a new file's mode. Throws the system's error. */
export function openLogFile(path: string): LogDestination {
  const descriptor = openSync(path, 'a');
  const own = reopened(descriptor);
  if (own === undefined) return owned(descriptor, false);
  closeSync(descriptor);
  return own;
}
