/**
 * Gives memory back to the system once a load is over. V8 collects when something is allocated, hardly when nothing happens; and the
 * C library keeps what is free between buffers that are in use (docs/decisions/0006-memory-of-a-member.md).
 */
import { Buffer } from 'node:buffer';
import { dropFreeBlocks } from '../stdx/index.js';

/** How often it is looked whether there is a load. */
const LOOK_MS = 5000;
/** A member without one takes 0.01 to 0.03 of a processor. */
const LOAD_PROCESSORS_MIN = 0.05;
/** Pauses of a load are not its end. */
const QUIET_LOOKS = 3;
/** V8 begins to collect when 64 MiB have been allocated outside of its heap since the last time. */
const PROMPTING_BYTES = 80 * 1024 * 1024;

/** Told at each look what processor time the process has used so far, says when memory is to be given back: once after a load. */
export class LoadEnds {
  #cpuMs = 0;
  /** Looks without a load until it is time; undefined if there has been none since. */
  #looksLeft: number | undefined;

  look(cpuMs: number, elapsedMs = LOOK_MS): boolean {
    const processors = (cpuMs - this.#cpuMs) / elapsedMs;
    this.#cpuMs = cpuMs;
    if (processors >= LOAD_PROCESSORS_MIN) {
      this.#looksLeft = QUIET_LOOKS;
      return false;
    }
    if (this.#looksLeft === undefined) return false;
    this.#looksLeft--;
    if (this.#looksLeft > 0) return false;
    this.#looksLeft = undefined;
    return true;
  }
}

/**
 * Makes V8 collect in steps, as under a load; `gc()` would stop everything for as long as all of them take. The buffer is never
 * touched, so the system gives no memory for it. It comes from a call, since a bundler leaves out a `new` of which nothing is used.
 */
export function promptCollection(): void {
  try {
    Buffer.allocUnsafeSlow(PROMPTING_BYTES);
  } catch {
    // The process may not have so many addresses (`ulimit -v`): V8 collects when it must.
  }
}

/** Gives free pages of the C library's heaps back, in a thread of the pool. False where the library has no way to do so (glibc's). */
export async function trimHeaps(): Promise<boolean> {
  if (process.platform !== 'linux') return false;
  try {
    const { default: koffi } = await import('koffi');
    const trim = koffi.load(null).func('int malloc_trim(size_t)');
    await new Promise((resolve) => trim.async(0, resolve));
    return true;
  } catch {
    return false;
  }
}

/** From now on, for the life of the process, which it does not prolong. */
export function returnSpareMemory(): void {
  const ends = new LoadEnds();
  const timer = setInterval(() => {
    const { user, system } = process.cpuUsage();
    if (!ends.look((user + system) / 1000)) return;
    dropFreeBlocks();
    promptCollection();
    setTimeout(trimHeaps, LOOK_MS).unref();
  }, LOOK_MS);
  timer.unref();
}
