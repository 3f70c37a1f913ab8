/**
 * Catches the signals with which a process dies when lmdb meets a damaged or truncated file in its memory map. JavaScript
 * cannot handle them, so a C callback is registered. The thread that has the fault never continues.
 */

import { constants } from 'node:os';
import { threadPool } from '../thread-pool.ts';
import { bindLibc } from './libc.ts';

const { SIGBUS, SIGSEGV, SIGABRT, SIGALRM } = constants.signals;
const SIG_DFL = null;
const F_SETFD = 2;
/** A process whose handler hangs, perhaps on a lock that the faulting thread holds, is ended by SIGALRM. */
const HANDLER_SECONDS_MAX = 120;
const EXIT_SECONDS_MAX = 10;

/**
 * `onFault` runs on the main thread. It decides whether the program is executed anew in the same process, exits with 1, or
 * dies of the signal. This does nothing on systems other than Linux, or without koffi's binary.
 */
export function catchMappedFileFaults(onFault: (signal: string) => 'restart' | 'exit' | 'crash'): void {
  const libc = bindLibc((loaded) => loaded);
  if (libc === undefined) return;
  const { koffi } = libc;
  const setHandler = libc.func('void *signal(int, void *)');
  const alarm = libc.func('unsigned int alarm(unsigned int)');
  const raise = libc.func('int raise(int)');
  const exit = libc.func('void _exit(int)');
  const fcntl = libc.func('int fcntl(int, int, int)');
  const execv = libc.func('int execv(const char *, const char **)');
  const names = new Map([
    [SIGBUS, 'SIGBUS'],
    [SIGSEGV, 'SIGSEGV'],
    // lmdb has assertions about its pages.
    [SIGABRT, 'SIGABRT'],
  ]);
  const handle = (signal: number): void => {
    for (const each of [...names.keys(), SIGALRM]) setHandler(each, SIG_DFL);
    alarm(HANDLER_SECONDS_MAX);
    const action = onFault(names.get(signal)!);
    if (action === 'exit') exit(1);
    if (action === 'restart') {
      alarm(0);
      // Node.js marks the standard streams to be closed by exec.
      for (const fd of [0, 1, 2]) fcntl(fd, F_SETFD, 0);
      execv(process.execPath, [process.execPath, ...process.execArgv, ...process.argv.slice(1), null]);
    }
    raise(signal);
  };
  const handler = koffi.register(handle, koffi.pointer(koffi.proto('void', ['int'])));
  for (const signal of names.keys()) setHandler(signal, handler);
  // An exit waits for lmdb's thread. If that has a fault now, it waits for the handler, which can no longer run.
  process.once('exit', (code) => {
    // It would also wait for a thread that hangs on a name server or a file system.
    if (threadPool.hasSlowCall) exit(code);
    setHandler(SIGALRM, SIG_DFL);
    alarm(EXIT_SECONDS_MAX);
  });
}
