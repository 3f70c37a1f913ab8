import { MoveLeaderResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { orRefuse, parseUint64 } from '../numbers.ts';
import { messageFormats } from '../print/view.ts';

export const moveLeader: Command = {
  operands: '<member>',
  example: 'move-leader 8e9e05c52164694d',
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1)
      throw badArguments('move-leader command needs 1 argument');
    const targetId = orRefuse(
      () => parseUint64(text, 16),
      (reason) => reason,
    );
    const client = await call.connect();
    const endpoints = await call.endpoints(false);
    for (const endpoint of endpoints) {
      const { header, leader } = await client.rpc.maintenance.status({}, call.only(endpoint));
      if (leader !== header?.memberId) continue;
      const response = await client.rpc.maintenance.moveLeader({ targetId }, call.only(endpoint));
      call.print({
        ...messageFormats(MoveLeaderResponse, response),
        simple: (out) =>
          out.line(`Leadership transferred from ${leader.toString(16)} to ${targetId.toString(16)}`),
      });
      return;
    }
    throw badArguments(`no leader endpoint given at [${endpoints.join(' ')}]`);
  },
};
