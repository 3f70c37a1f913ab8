/** What `lock` and `elect` do while they hold something. */
import type { Lock } from '../../../clients/client/index.js';
import { CommandError } from '../../tool/command-error.js';
import { exitBy, type Terminal } from '../terminal.js';
import { ProcessTree } from './process-tree.js';

/** Timers do not count a sleep of the machine, so the holder checks its lease at this interval. */
const CHECK_MS = 200;
/** The client gives a lease up a tenth of its TTL before the server can. A program gets half of that to end by itself. */
const GRACE_PART_OF_TTL = 1 / 20;
/** The limit if the lock was taken away, because the next holder may be running already. */
const GRACE_MS_MAX_IF_TAKEN = 500;

type Held = Pick<Lock, 'isHeld' | 'signal' | 'lease'>;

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
  let tree: ProcessTree | undefined;
  const variables = { ETCD_LOCK_KEY: held.key, ETCD_LOCK_REV: String(held.fence) };
  const running = terminal.run(program, variables, (pid) => {
    tree = new ProcessTree(pid, `ETCD_LOCK_KEY=${held.key}`);
  });
  const fatal = new AbortController();
  const removeHandlers = catchFatalSignals(fatal);
  try {
    const graceMs = await watch(held, Promise.race([running, aborted(fatal.signal)]));
    if (held.isHeld && !fatal.signal.aborted) {
      const { problem, code } = await running;
      if (problem !== '') throw new CommandError(problem, code);
      return;
    }
    const survivors = (await tree?.end(graceMs)) ?? [];
    if (survivors.length > 0)
      terminal.note(
        `These processes could not be ended, and run on without the lock: ${survivors.join(' ')}`,
      );
    if (fatal.signal.aborted) exitBy(fatal.signal.reason);
    throw new CommandError(
      `the lock was lost (${held.signal.reason.message}), so the program was stopped. To outlast a longer outage, raise --ttl.`,
    );
  } finally {
    removeHandlers();
  }
}

/**
 * Aborts `fatal` with a signal that would end this process, and so leave the program without its lock. The first SIGINT or
 * SIGTERM is not one of them: the lock is kept while the program cleans up. Returns a function that removes the handlers.
 */
function catchFatalSignals(fatal: AbortController): () => void {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;
  const tolerated = new Set<NodeJS.Signals>(['SIGINT', 'SIGTERM']);
  const onSignal = (signal: NodeJS.Signals): void => {
    if (!tolerated.delete(signal)) fatal.abort(signal);
  };
  for (const signal of signals) process.on(signal, onSignal);
  return () => {
    for (const signal of signals) process.off(signal, onSignal);
  };
}
