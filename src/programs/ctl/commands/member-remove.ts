import { MemberRemoveResponse } from '../../../rpc/wire/index.js';
import { badArguments, type Command } from '../command.js';
import { parseMemberId } from '../numbers.js';
import { idInSentence, membersView } from '../print/member-views.js';

export const memberRemove: Command = {
  operands: '<member>',
  example: 'member remove 8e9e05c52164694d',
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) throw badArguments('member ID is not provided');
    const id = parseMemberId(text);
    const client = await call.connect();
    const response = await client.rpc.cluster.memberRemove({ id });
    call.print(
      membersView(MemberRemoveResponse, response, (out) =>
        out.line(
          `Member ${idInSentence(id)} removed from cluster ${idInSentence(response.header?.clusterId)}`,
        ),
      ),
    );
  },
};
