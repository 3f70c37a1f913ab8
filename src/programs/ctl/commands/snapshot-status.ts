import { badArguments, type Command } from '../command.ts';
import { runUtility } from '../utility.ts';

export const snapshotStatus: Command = {
  operands: '<file>',
  example: 'snapshot status backup.db --write-out=table',
  async run(call) {
    call.terminal.note('Deprecated: Use `quoinutl snapshot status` instead.\n');
    if (call.args.length !== 1) throw badArguments('snapshot status requires exactly one argument');
    await runUtility(call, ['snapshot', 'status', ...call.args]);
  },
};
