import { MemberPromoteResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { parseMemberId } from '../numbers.ts';
import { idInSentence, membersView } from '../print/member-views.ts';

export const memberPromote: Command = {
  operands: '<member>',
  example: 'member promote 8e9e05c52164694d',
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) throw badArguments('member ID is not provided');
    const id = parseMemberId(text);
    const client = await call.connect();
    const response = await client.rpc.cluster.memberPromote({ id });
    call.print(
      membersView(MemberPromoteResponse, response, (out) =>
        out.line(
          `Member ${idInSentence(id)} promoted in cluster ${idInSentence(response.header?.clusterId)}`,
        ),
      ),
    );
  },
};
