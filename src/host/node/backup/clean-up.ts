/** Removes a tool's decrypted files however the tool ends, unless it crashes or gets SIGKILL. */

import { rmSync } from 'node:fs';
import { constants } from 'node:os';
import { bindLibc } from '../runtime/libc.ts';

/** Those that end a process by default. The tools and Node.js already ignore SIGUSR1, SIGPIPE and SIGXFSZ. */
const ENDING_SIGNALS = (
  [
    ...['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGBREAK', 'SIGABRT', 'SIGUSR2', 'SIGSYS'],
    ...['SIGALRM', 'SIGVTALRM', 'SIGXCPU', 'SIGIO', 'SIGPWR', 'SIGSTKFLT'],
  ] as NodeJS.Signals[]
).filter((signal) => signal in constants.signals);

/**
 * A listener would turn a real fault into an endless loop, and would take a profiler's ticks for an interrupt. The kernel
 * lets no real fault be ignored.
 */
const IGNORED_SIGNALS = ['SIGSEGV', 'SIGBUS', 'SIGILL', 'SIGFPE', 'SIGTRAP', 'SIGPROF'] as const;

/** Node.js cannot listen for Linux's real-time signals. The C library refuses those that it uses itself. */
const REAL_TIME_SIGNALS = Array.from({ length: 33 }, (_, i) => 32 + i);

const SIG_IGN = 1;

/** A write that is in progress can add a file while its directory is being removed. */
export function removeTree(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: 5, retryDelay: 10 });
}

/** Undefined on systems other than Linux, or without koffi's binary. */
function signalCalls() {
  return bindLibc((libc) => {
    return { signal: libc.func('intptr_t signal(int, intptr_t)'), exit: libc.func('void _exit(int)') };
  });
}

/** For tools: runs `work`, and then `cleanUp`. A signal ends the process after `cleanUp`, or is ignored. */
export async function withCleanUp<T>(cleanUp: () => void, work: () => Promise<T>): Promise<T> {
  const libc = signalCalls();
  const interrupt = (signal: NodeJS.Signals): void => {
    cleanUp();
    // `process.exit` waits for lmdb's writer, which may be waiting for this thread.
    libc?.exit(128 + constants.signals[signal]);
    stopListening();
    // The default action of most other signals writes the decrypted memory to a core file.
    process.kill(process.pid, signal === 'SIGINT' ? signal : 'SIGTERM');
  };
  const stopListening = (): void => {
    process.off('exit', cleanUp);
    for (const signal of ENDING_SIGNALS) process.off(signal, interrupt);
  };
  process.on('exit', cleanUp);
  for (const signal of ENDING_SIGNALS) process.on(signal, interrupt);
  for (const signal of [...IGNORED_SIGNALS.map((name) => constants.signals[name]), ...REAL_TIME_SIGNALS])
    libc?.signal(signal, SIG_IGN);
  try {
    return await work();
  } finally {
    try {
      cleanUp();
    } finally {
      stopListening();
    }
  }
}
