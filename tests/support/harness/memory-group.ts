/** A cgroup with a memory limit, as a container has. */
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export interface MemoryGroup {
  readonly path: string;
  /** Runs a member's command in the group. */
  readonly launcher: readonly string[];
}

/** Throws if there can be none. The caller removes the folder once the group is empty. */
export function makeMemoryGroup(name: string, mebibytes: number): MemoryGroup {
  // Version 1 allows a group within our own. In version 2 a group that has processes can have no such children.
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '';
  const places = [
    [`/sys/fs/cgroup/memory${own}`, 'memory.limit_in_bytes'],
    ['/sys/fs/cgroup/memory', 'memory.limit_in_bytes'],
    ['/sys/fs/cgroup', 'memory.max'],
  ] as const;
  for (const [root, limit] of places) {
    if (!existsSync(join(root, 'cgroup.procs'))) continue;
    const path = join(root, name);
    mkdirSync(path);
    if (existsSync(join(path, limit))) {
      writeFileSync(join(path, limit), `${mebibytes}M`);
      return { path, launcher: ['sh', '-c', `echo $$ > ${path}/cgroup.procs && exec "$@"`, 'sh'] };
    }
    rmdirSync(path);
  }
  throw new Error('there are no control groups for memory');
}
