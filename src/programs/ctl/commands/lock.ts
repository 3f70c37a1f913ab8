import { goDuration } from '../../../base/platform/index.ts';
import type { Client, Lock } from '../../../clients/client/index.ts';
import { systemClock } from '../../../host/node/clock.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { isEtcdError } from '../failures.ts';
import { acquiring, checkName, holdUntil, runHolding } from '../lock/holder.ts';
import { showKey } from '../show-key.ts';

/** `EX_TEMPFAIL` of sysexits.h, which no other failure of quoinctl has. */
const EXIT_LOCK_HELD = 75;
/** However short `--wait` is, there must be time to connect, log in and take a lock that is free. */
const FIRST_TRY_MS_MIN = 2000;

export const lock: Command = {
  operands: '<name> [-- program arguments...]',
  example: 'lock nightly -- ./backup.sh',
  flags: [
    option(
      'ttl',
      'int',
      10,
      'Seconds until the lock is lost if it cannot be renewed; the program is stopped before that',
    ),
    option(
      'wait',
      'duration',
      0,
      `Exit with ${EXIT_LOCK_HELD} if the lock is still held after this time; 0 does not wait. Without this flag there is no limit`,
    ),
  ],
  async run(call) {
    const [name, ...program] = call.args;
    if (name === undefined) {
      throw badArguments('lock takes a lock name argument and an optional command to execute');
    }
    checkName(call, name);
    if (call.number('wait') < 0)
      throw badArguments('--wait must not be negative. To wait without a limit, leave it out.');
    const client = await call.connectWhole();
    const stop = call.terminal.stopSignal();
    const held = await acquiring(client, stop, () => take(call, client, name, stop));
    try {
      if (program.length > 0) await runHolding(call.terminal, held, program);
      else {
        await showKey(call, client, held.key);
        await holdUntil(held, stop);
      }
    } finally {
      // A lock that cannot be released expires with its lease.
      await held.release().catch(() => {});
    }
  },
};

async function take(call: Call, client: Client, name: string, stop: AbortSignal): Promise<Lock> {
  const options = { ttl: call.number('ttl'), signal: stop };
  if (!call.isGiven('wait')) return client.lock(name, options);
  const waitMs = call.number('wait');
  const late = new AbortController();
  const timer = systemClock.setTimer(waitMs, () => late.abort());
  try {
    // Trying first tells a lock that is held from a cluster that does not respond, which is an ordinary error.
    const timeoutMs = waitMs === 0 ? undefined : Math.max(waitMs, FIRST_TRY_MS_MIN);
    const free = await client.tryLock(name, { ...options, timeoutMs });
    if (free !== undefined) return free;
    if (waitMs > 0) {
      try {
        return await client.lock(name, { ...options, signal: AbortSignal.any([stop, late.signal]) });
      } catch (error) {
        if (!late.signal.aborted || stop.aborted || !isEtcdError(error)) throw error;
      }
    }
  } finally {
    timer.cancel();
  }
  throw new CommandError(
    `the lock is held by another client, and --wait=${goDuration(waitMs)} has run out. Try again later, or wait longer.`,
    EXIT_LOCK_HELD,
  );
}
