/**
 * Ends a verification before the kernel would. In a container with version 2 of control groups, Kubernetes has the kernel kill
 * all processes together, so it is not enough that the verifier is the first choice.
 */
import type { ChildProcess } from 'node:child_process';
import type { MemoryBudget } from '../../../member/server/index.ts';
import { readSystemFile } from '../../node/runtime/control-groups.ts';
import { anonymousBytes, freeBytes } from '../../node/runtime/memory-limit.ts';

const MIB = 1024 * 1024;

/** This much stays free for the kernel, for cached files, and for what both processes allocate between two looks. */
const KEPT_SHARE = 1 / 8;
const KEPT_BYTES_MAX = 256 * MIB;

/** The least that a verifier needs: the program, and a share of the member's figure, which includes memory for deletions. */
const PROGRAM_BYTES = 32 * MIB;
const DATA_SHARE = 1 / 2;

/** The next check comes before a process that allocates at this rate has used up the available memory. */
const BYTES_PER_MS = 2 * MIB;
const LOOK_MS_MIN = 5;
const LOOK_MS_MAX = 250;

export type MemberMemory = Pick<MemoryBudget, 'memoryBytes' | 'dataBytes'>;

/** The system does not know of `--memory-limit`, so the two processes are also compared with the member's own figure. */
function roomBytes({ memoryBytes }: MemberMemory, verifierBytes: number): number {
  const free = Math.min(freeBytes(), memoryBytes - anonymousBytes() - verifierBytes);
  return free - Math.min(memoryBytes * KEPT_SHARE, KEPT_BYTES_MAX);
}

/** False if a verifier would certainly not fit. */
export function mayFit(memory: MemberMemory): boolean {
  return roomBytes(memory, 0) >= PROGRAM_BYTES + DATA_SHARE * memory.dataBytes;
}

/**
 * Kills the child once the available memory is used up. It cannot watch itself, because it loads its index without a
 * pause.
 */
export function boundMemory(child: ChildProcess, memory: MemberMemory): void {
  let timer: NodeJS.Timeout | undefined;
  const look = (): void => {
    const room = roomBytes(memory, anonymousBytes(readSystemFile(`/proc/${child.pid}/status`)));
    if (room < 0) child.kill('SIGKILL');
    else timer = setTimeout(look, Math.min(Math.max(room / BYTES_PER_MS, LOOK_MS_MIN), LOOK_MS_MAX)).unref();
  };
  child.on('exit', () => clearTimeout(timer));
  look();
}
