/**
 * Gives this process a larger heap or another name. Only the command line can do that, so the process executes itself again. It keeps
 * its ID, its parent, its environment and its standard streams (docs/decisions/0016-memory-for-data.md).
 */
import { constants, existsSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { readSystemFile } from './control-groups.ts';
import { isHeapSizeGiven } from './heap-limit.ts';

const O_CLOEXEC = 0o2000000;

/** False where the process cannot execute itself, and where the operator has chosen the size. */
export function mayEnlargeHeap(): boolean {
  return process.platform === 'linux' && !isHeapSizeGiven();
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

/** Scanners such as kube-bench look for a command line that begins with `etcd`, and Node.js's begins with `node`. */
function firstWord(): string {
  const [, program = ''] = process.argv;
  return basename(program) === 'etcd' ? program : process.argv0;
}

/** Returns only if that is not possible. Nothing that cannot be repeated may have happened in this process. */
function executeAgain(...options: string[]): void {
  try {
    // If Node.js was started through the dynamic loader, its own path is unknown.
    if (/^ld[-.]/.test(basename(process.execPath)) || wouldLoseDescriptors()) return;
    process.execve!(
      process.execPath,
      [firstWord(), ...process.execArgv, ...options, ...process.argv.slice(1)],
      process.env,
    );
  } catch {
    // There may be no /proc, or Node.js's permissions may forbid it.
  }
}

/** Returns only if the heap has to stay as it is. */
export function enlargeHeap(bytes: number): void {
  executeAgain(`--max-old-space-size=${Math.ceil(bytes / 2 ** 20)}`);
}

export function lacksName(): boolean {
  return process.platform === 'linux' && firstWord() !== process.argv0;
}

/** The title is the last resort, because it joins all words into one. Its beginning also becomes the name. */
export function takeName(): void {
  executeAgain();
  process.title = process.argv.slice(1).join(' ');
  try {
    writeFileSync('/proc/self/comm', 'etcd');
  } catch {
    // A sandbox may have no /proc, or a read-only one.
  }
}
