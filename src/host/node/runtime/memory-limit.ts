/** Reads how much memory and heap this process may use. `base/memory` derives every budget from that. */
import { totalmem } from 'node:os';
import { type Memory, type MemoryPlan, memoryPlan } from '../../../base/memory/index.ts';
import { type ControlGroup, controlGroups, readSystemFile } from './control-groups.ts';
import { heapLimitBytes } from './heap-limit.ts';

/** A container can be resized while it runs. Reading its limit takes several system calls. */
const READ_MS = 10_000;

type Limit = Pick<Memory, 'bytes' | 'source'>;

/** The smallest of these texts that is a number. */
function least(...texts: string[]): number {
  return Math.min(...texts.map((text) => Number(text) || Number.POSITIVE_INFINITY));
}

/**
 * Above `memory.high` the kernel stalls a process that cannot swap. Reservations (`memory.low`, `memory.min` and the soft limit
 * of version 1) stop nobody, so they do not count.
 */
function limitOf({ version, read }: ControlGroup): number {
  return version === 1
    ? least(read('memory.limit_in_bytes'))
    : least(read('memory.max'), read('memory.high'));
}

/** Version 1 also reports the limit of the groups that a container cannot see. */
function inheritedLimitOf({ version, read }: ControlGroup): number {
  const stat = version === 1 ? read('memory.stat') : '';
  return least(/^hierarchical_memory_limit (\d+)/m.exec(stat)?.[1] ?? '');
}

/** The smallest of the machine's memory and the limits of the process's control groups. */
export function systemLimit(read = readSystemFile, machineBytes = totalmem(), before?: Limit): Limit {
  // Without a free descriptor no file can be read, which must not look like a resize.
  if (before !== undefined && before.source !== 'machine' && read('/proc/self/cgroup') === '') return before;
  const groups = controlGroups('memory', read);
  const own = groups.find((group) =>
    group.read(group.version === 1 ? 'memory.limit_in_bytes' : 'memory.max'),
  );
  const limits: Limit[] = [
    { bytes: machineBytes, source: 'machine' },
    ...groups.map(
      (group): Limit => ({ bytes: limitOf(group), source: group === own ? 'cgroup' : 'parent-cgroup' }),
    ),
    { bytes: own === undefined ? machineBytes : inheritedLimitOf(own), source: 'parent-cgroup' },
  ];
  return limits.reduce((smallest, limit) => (limit.bytes < smallest.bytes ? limit : smallest));
}

let lastLimit: Limit | undefined;

/** `statedBytes` is the value of `--memory-limit`, which replaces what the system says. */
export function readMemory(statedBytes?: number): Memory {
  const heapBytes = heapLimitBytes();
  if (statedBytes !== undefined) return { bytes: statedBytes, source: 'flag', heapBytes };
  lastLimit = systemLimit(readSystemFile, totalmem(), lastLimit);
  return { ...lastLimit, heapBytes };
}

/** The current plan of a process that counts no data, such as a proxy or a member that has not opened yet. */
export function followPlan(statedBytes?: number): () => MemoryPlan {
  let plan: MemoryPlan;
  let readAt = Number.NEGATIVE_INFINITY;
  return () => {
    const now = performance.now();
    if (now - readAt < READ_MS) return plan;
    readAt = now;
    plan = memoryPlan(readMemory(statedBytes));
    return plan;
  };
}

/** What the machine and the process's control groups can still give. The kernel reclaims cached files, so they count as free. */
export function freeBytes(read = readSystemFile): number {
  const available = /^MemAvailable:\s+(\d+)/m.exec(read('/proc/meminfo'))?.[1];
  const rooms = controlGroups('memory', read).map((group) => {
    const limit = Math.min(limitOf(group), inheritedLimitOf(group));
    const held = group.version === 1 ? /^total_(?:rss|shmem) (\d+)/gm : /^(?:anon|shmem) (\d+)/gm;
    return [...group.read('memory.stat').matchAll(held)].reduce(
      (room, [, bytes]) => room - Number(bytes),
      limit,
    );
  });
  return Math.min(available === undefined ? totalmem() : 1024 * Number(available), ...rooms);
}

/** The resident memory that belongs to no file, from the text of `/proc/self/status`. It is 0 if the text does not say. */
export function anonymousBytes(status = readSystemFile('/proc/self/status')): number {
  return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0) * 1024;
}
