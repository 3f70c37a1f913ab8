/** Finds the control groups of this process, in Linux's version 1 or 2. A limit on any group above it applies too. */
import { readFileSync } from 'node:fs';
import { posix } from 'node:path';

const ROOT = '/sys/fs/cgroup';

export interface ControlGroup {
  readonly version: 1 | 2;
  /** Returns '' if the group has no such file. */
  read(file: string): string;
}

/** Returns '' if the system has no such file. */
export function readSystemFile(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    return '';
  }
}

/**
 * The process's own group for this controller, and then each group above it. A container may see only the last, which is
 * then its own.
 */
export function controlGroups(controller: 'cpu' | 'memory', read = readSystemFile): ControlGroup[] {
  // A path may contain colons.
  const lines = [...read('/proc/self/cgroup').matchAll(/^(\d+):([^:\n]*):(.*)$/gm)];
  const old = lines.find(([, , controllers]) => controllers!.split(',').includes(controller));
  const own = (old ?? lines.find(([, id]) => id === '0'))?.[3] ?? '/';
  const root = old === undefined ? ROOT : posix.join(ROOT, controller);
  const groups: ControlGroup[] = [];
  for (let path = own; ; path = posix.dirname(path)) {
    const folder = posix.join(root, path);
    groups.push({ version: old === undefined ? 2 : 1, read: (file) => read(posix.join(folder, file)) });
    if (posix.dirname(path) === path) return groups;
  }
}
