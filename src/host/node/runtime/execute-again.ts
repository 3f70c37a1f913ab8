/**
 * Gives this process a larger heap. Only Node.js's command line can do that, so the process executes itself again. It keeps its
 * ID, its parent, its environment and its standard streams (docs/decisions/0016-memory-for-data.md).
 */
import { constants, existsSync, readdirSync, readlinkSync } from 'node:fs';
import { readSystemFile } from './control-groups.js';
import { isHeapSizeGiven } from './heap-limit.js';

const O_CLOEXEC = 0o2000000;

/** Node.js has this since 22.15, but the types are those of the oldest supported release. */
const { execve } = process as { execve?: (path: string, words: string[], env: object) => never };

/** False where the process cannot execute itself, and where the operator has chosen the size. */
export function mayEnlargeHeap(): boolean {
  return process.platform === 'linux' && execve !== undefined && !isHeapSizeGiven();
}

/**
 * Node.js marks inherited descriptors with low numbers to be closed by an exec, and somebody may count on one: a parent's
 * channel, a lock, or a file named `/dev/fd/N`. Its own are anonymous, `/dev/null`, or pipes of which it has both ends.
 */
function wouldLoseDescriptors(): boolean {
  const closed = readdirSync('/proc/self/fd').flatMap((fd) => {
    const info = readSystemFile(`/proc/self/fdinfo/${fd}`);
    const flags = Number.parseInt(/^flags:\s+(\d+)/m.exec(info)?.[1] ?? '0', 8);
    if (Number(fd) <= 2 || (flags & O_CLOEXEC) === 0) return [];
    // The descriptor that has read the directory is gone by now, but reading a file may have used its number.
    const path = `/proc/self/fd/${fd}`;
    return existsSync(path) ? [{ target: readlinkSync(path), writes: flags & constants.O_WRONLY }] : [];
  });
  return closed.some(({ target, writes }) =>
    target.startsWith('pipe:')
      ? !closed.some((other) => other.target === target && other.writes !== writes)
      : !/^(anon_inode:|\/dev\/null$)/.test(target),
  );
}

/** Returns only if the heap has to stay as it is. Nothing that cannot be repeated may have happened in this process. */
export function enlargeHeap(bytes: number): void {
  const option = `--max-old-space-size=${Math.ceil(bytes / 2 ** 20)}`;
  try {
    if (wouldLoseDescriptors()) return;
    const words = [process.argv0, ...process.execArgv, option, ...process.argv.slice(1)];
    execve?.(process.execPath, words, process.env);
  } catch {
    // There may be no /proc, or Node.js's permissions may forbid it.
  }
}
