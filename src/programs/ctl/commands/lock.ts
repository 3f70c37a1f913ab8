import type { Client, Lock } from '../../../clients/client/index.js';
import { CommandError } from '../../tool/command-error.js';
import { badArguments, type Command, option } from '../command.js';
import { isEtcdError } from '../failures.js';
import { holdUntil, runHolding } from '../lock/holder.js';
import { showKey } from '../show-key.js';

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
  ],
  async run(call) {
    const [name, ...program] = call.args;
    if (name === undefined) {
      throw badArguments('lock takes a lock name argument and an optional command to execute');
    }
    const client = await call.connectWhole();
    const stop = call.terminal.stopSignal();
    const held = await take(client, name, call.number('ttl'), stop);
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

async function take(client: Client, name: string, ttl: number, signal: AbortSignal): Promise<Lock> {
  try {
    return await client.lock(name, { ttl, signal });
  } catch (error) {
    if (signal.aborted && isEtcdError(error)) throw new CommandError('context canceled');
    throw error;
  }
}
