/** What `lock` and `elect` do while they hold something. */
import type { Client, Lock } from '../../../clients/client/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Call, refuseOrWarn } from '../command.ts';
import { isEtcdError } from '../failures.ts';
import type { Terminal } from '../terminal.ts';
import { ProcessTree } from './process-tree.ts';

/** Timers do not count a sleep of the machine, so the holder checks its lease at this interval. */
const CHECK_MS = 200;
/** The client gives a lease up a tenth of its TTL before the server can. A program gets half of that to end by itself. */
const GRACE_PART_OF_TTL = 1 / 20;
/** The limit if the lock was taken away, because the next holder may be running already. */
const GRACE_MS_MAX_IF_TAKEN = 500;
/** These do not end `quoinctl` while its program runs, which would be left without the lock. A terminal sends them to the program too. */
const IGNORED_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT', 'SIGUSR2', 'SIGALRM'] as const;

type Held = Pick<Lock, 'isHeld' | 'signal' | 'lease'>;

/**
 * Acquires something under a lease that the other members can renew. They are known before this resolves, because a program
 * under a lock may stop the only endpoint at once.
 */
export async function acquiring<T>(client: Client, stop: AbortSignal, acquire: () => Promise<T>): Promise<T> {
  try {
    const [held] = await Promise.all([acquire(), client.learnOtherMembers()]);
    return held;
  } catch (error) {
    if (stop.aborted && isEtcdError(error)) throw new CommandError('context canceled');
    throw error;
  }
}

/** The candidates are the keys below `NAME/`, so with an empty name they include other programs' keys. */
export function checkName(call: Call, name: string): void {
  if (name === '') {
    refuseOrWarn(
      call,
      'the name is empty, so every key that begins with "/" counts as a holder. Give a name, or check for an unset variable.',
    );
  }
}

/** Resolves with `end`, or as soon as the hold is lost. The result is the time that a program may still take to stop. */
async function watch(held: Held, end: Promise<unknown>): Promise<number> {
  let givenUpAt = Date.now();
  const check = (): void => {
    if (held.isHeld) givenUpAt = Date.now() + held.lease.remainingMs;
  };
  check();
  const timer = setInterval(check, CHECK_MS);
  await Promise.race([end, aborted(held.signal)]).finally(() => clearInterval(timer));
  const graceMs = held.lease.ttl * 1000 * GRACE_PART_OF_TTL;
  const lateMs = Date.now() - givenUpAt;
  return lateMs < -CHECK_MS ? Math.min(graceMs, GRACE_MS_MAX_IF_TAKEN) : graceMs - Math.max(0, lateMs);
}

function aborted(signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve(undefined);
    else signal.addEventListener('abort', resolve, { once: true });
  });
}

/** Resolves when the command is stopped. Losing the lock or the leadership is an error. */
export async function holdUntil(held: Held, stop: AbortSignal, message = 'session expired'): Promise<void> {
  await watch(held, aborted(stop));
  if (!stop.aborted) throw new CommandError(message);
}

/** Runs a program, and ends it with its children if the lock is lost. Otherwise its exit code is the command's. */
export async function runHolding(terminal: Terminal, held: Lock, program: readonly string[]): Promise<void> {
  const tree = new ProcessTree();
  const ignore = (): void => {};
  // A search for each SIGCHLD could leave no time to renew the lease.
  let reaping: NodeJS.Timeout | undefined;
  const reap = (): void => {
    reaping ??= setTimeout(() => {
      reaping = undefined;
      tree.reap();
    }, CHECK_MS);
  };
  for (const signal of IGNORED_SIGNALS) process.on(signal, ignore);
  process.on('SIGCHLD', reap);
  try {
    const variables = { ETCD_LOCK_KEY: held.key, ETCD_LOCK_REV: String(held.fence) };
    const running = terminal.run(program, variables, (pid) => tree.setRoot(pid));
    const graceMs = await watch(held, running);
    if (held.isHeld) {
      const { problem, code } = await running;
      if (problem !== '') throw new CommandError(problem, code);
      return;
    }
    const survivors = await tree.end(graceMs);
    if (survivors.length > 0)
      terminal.note(
        `These processes could not be ended, and run on without the lock: ${survivors.join(' ')}`,
      );
    throw new CommandError(
      `the lock was lost (${held.signal.reason.message}), so the program was stopped. If an outage was the cause, raise --ttl.`,
    );
  } finally {
    for (const signal of IGNORED_SIGNALS) process.off(signal, ignore);
    process.off('SIGCHLD', reap);
    clearTimeout(reaping);
  }
}
