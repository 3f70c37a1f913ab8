import type { Client } from '../../../clients/client/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Call, type Command, option } from '../command.ts';
import { isEtcdError } from '../failures.ts';
import { acquiring, checkName, holdUntil } from '../lock/holder.ts';
import { showKey } from '../show-key.ts';

const TTL_SECONDS = 60;

export const elect: Command = {
  operands: '<election> [proposal]',
  example: 'elect --listen scheduler',
  flags: [option('listen', 'bool', false, 'Observe the election instead of campaigning', 'l')],
  async run(call) {
    const [name, proposal] = call.args;
    if (name === undefined || call.args.length > 2) {
      throw badArguments('elect takes one election name argument and an optional proposal argument');
    }
    checkName(call, name);
    if (call.is('listen')) {
      if (proposal !== undefined) throw badArguments('proposal given but -l is set');
      await observe(call, await call.connectWhole(), name);
      return;
    }
    if (proposal === undefined) throw badArguments('no proposal argument but -l not set');
    await campaign(call, await call.connectWhole(), name, proposal);
  },
};

async function observe(call: Call, client: Client, name: string): Promise<void> {
  const signal = call.terminal.stopSignal();
  try {
    for await (const leader of client.election(name).observe({ signal })) {
      if (leader !== undefined) await showKey(call, client, leader.key, true);
    }
  } catch (error) {
    if (!signal.aborted || !isEtcdError(error)) throw error;
    return;
  }
  if (!signal.aborted) throw new CommandError('elect: observer lost');
}

async function campaign(call: Call, client: Client, name: string, proposal: string): Promise<void> {
  const stop = call.terminal.stopSignal();
  const leadership = await acquiring(client, stop, () =>
    client.election(name).campaign(proposal, { ttl: TTL_SECONDS, signal: stop }),
  );
  try {
    await showKey(call, client, leadership.key);
    await holdUntil(leadership, stop, 'elect: session expired');
  } finally {
    // A leadership that cannot be given up expires with its lease.
    await leadership.resign().catch(() => {});
  }
}
