import { badArguments, type Command, option } from '../command.ts';
import { orRefuse, parseInt64 } from '../numbers.ts';

export const compaction: Command = {
  operands: '<revision>',
  example: 'compaction 1234',
  flags: [option('physical', 'bool', false, 'Wait until the old revisions are physically removed')],
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) throw badArguments('compaction command needs 1 argument');
    const revision = Number(
      orRefuse(
        () => parseInt64(text),
        (reason) => reason,
        1,
      ),
    );
    const client = await call.connect();
    await client.rpc.kv.compact({ revision, physical: call.is('physical') });
    call.say(`compacted revision ${revision}`);
  },
};
