/**
 * A launcher that delays each fsync, fdatasync and positioned `O_DSYNC` write of a program by the same time, also if they overlap.
 *
 * usage: node delay-syncs.ts MILLISECONDS syncs|syncs-and-writes PROGRAM ARGUMENTS...
 *
 * It installs a seccomp filter, hands the filter's notifications to a second process, and becomes the program (seccomp_unotify(2)).
 * strace cannot do this: it selects calls by path, and LMDB writes one file through descriptors with and without `O_DSYNC`.
 */
import { spawn } from 'node:child_process';
import { constants, readFileSync } from 'node:fs';
import koffi from 'koffi';
import { check } from '../../tests/faults/power/machine/kernel.ts';

/** The numbers of fsync and fdatasync, and of pwrite64, pwritev and pwritev2. */
const CALLS =
  process.arch === 'arm64'
    ? { seccomp: 277, syncs: [82, 83], writes: [68, 70, 287] }
    : { seccomp: 317, syncs: [74, 75], writes: [18, 296, 328] };
// From linux/seccomp.h and linux/filter.h. Without WAIT_KILLABLE_RECV, a signal would begin the delay anew.
const [SET_MODE_FILTER, NEW_LISTENER, WAIT_KILLABLE_RECV] = [1, 8, 32];
const [LOAD_WORD, JUMP_IF_EQUAL, RETURN] = [0x20, 0x15, 0x06];
const [ALLOW, NOTIFY] = [0x7fff0000, 0x7fc00000];
const [NOTIF_RECV, NOTIF_SEND, FLAG_CONTINUE] = [0xc0502100, 0xc0182101, 1];
const NOTIFICATION = { bytes: 80, threadOffset: 8, callOffset: 16, firstArgumentOffset: 32 };
const [F_SETFD, POLLIN, PR_SET_NO_NEW_PRIVS] = [2, 1, 38];
const LISTENER = 3;

const libc = koffi.load(null);

/** Returns the descriptor on which the calls are announced. */
function trap(calls: readonly number[]): number {
  const program = [
    [LOAD_WORD, 0, 0],
    ...calls.map((call, i) => [JUMP_IF_EQUAL, calls.length - i, call]),
    [RETURN, 0, ALLOW],
    [RETURN, 0, NOTIFY],
  ];
  const filter = Uint32Array.from(program.flatMap(([code, jump, value]) => [code! | (jump! << 16), value!]));
  koffi.struct('sock_fprog', { length: 'unsigned short', filter: 'void *' });
  const prctl = libc.func('int prctl(int, long, long, long, long)');
  const syscall = libc.func('int syscall(long, long, long, sock_fprog *)');
  check(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), 'give up new privileges');
  const flags = NEW_LISTENER | WAIT_KILLABLE_RECV;
  return check(
    syscall(CALLS.seccomp, SET_MODE_FILTER, flags, { length: program.length, filter }),
    'install a seccomp filter, which needs Linux 5.19',
  );
}

function launch(delayMs: string, trapsWrites: boolean, command: readonly string[]): void {
  const listener = trap(trapsWrites ? [...CALLS.syncs, ...CALLS.writes] : CALLS.syncs);
  spawn('setpriv', ['--pdeathsig', 'KILL', process.execPath, import.meta.filename, delayMs], {
    stdio: ['ignore', 'ignore', 'inherit', listener],
  });
  // Node.js has marked the standard streams to be closed by exec.
  const fcntl = libc.func('int fcntl(int, int, int)');
  for (const stream of [0, 1, 2]) fcntl(stream, F_SETFD, 0);
  check(libc.func('int execvp(str, str *)')(command[0], [...command, null]), `run ${command[0]}`);
}

function isSync(notification: Buffer): boolean {
  if (CALLS.syncs.includes(notification.readInt32LE(NOTIFICATION.callOffset))) return true;
  const thread = notification.readUInt32LE(NOTIFICATION.threadOffset);
  const descriptor = notification.readInt32LE(NOTIFICATION.firstArgumentOffset);
  try {
    const [, flags] = /flags:\s*(\d+)/.exec(readFileSync(`/proc/${thread}/fdinfo/${descriptor}`, 'latin1'))!;
    return (Number.parseInt(flags!, 8) & constants.O_DSYNC) !== 0;
  } catch {
    // The program was killed, or the descriptor is not open.
    return false;
  }
}

/** It waits with ppoll, because the timers of Node.js have steps of a whole millisecond. */
function supervise(delayMs: number): never {
  const ioctl = libc.func('int ioctl(int, unsigned long, void *)');
  const ppoll = libc.func('int ppoll(void *, unsigned long, void *, void *)');
  const notification = Buffer.alloc(NOTIFICATION.bytes);
  const release = (id: bigint): void =>
    ioctl(LISTENER, NOTIF_SEND, BigUint64Array.of(id, 0n, BigInt(FLAG_CONTINUE) << 32n));
  const held: { id: bigint; untilMs: number }[] = [];
  for (;;) {
    while (held.length > 0 && held[0]!.untilMs <= performance.now()) release(held.shift()!.id);
    const waitMs = Math.max(0, (held[0]?.untilMs ?? Number.POSITIVE_INFINITY) - performance.now());
    const timeout = BigInt64Array.of(0n, BigInt(Math.ceil(Math.min(waitMs, 999) * 1e6)));
    if (ppoll(Int32Array.of(LISTENER, POLLIN), 1, timeout, null) <= 0) continue;
    if (ioctl(LISTENER, NOTIF_RECV, notification.fill(0)) < 0) continue;
    const call = { id: notification.readBigUInt64LE(0), untilMs: performance.now() + delayMs };
    if (isSync(notification)) held.push(call);
    else release(call.id);
  }
}

const [delayMs, what, ...command] = process.argv.slice(2);
if (what === undefined) supervise(Number(delayMs));
else launch(delayMs!, what === 'syncs-and-writes', command);
