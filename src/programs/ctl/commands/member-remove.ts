import { type Member, MemberRemoveResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { parseMemberId } from '../numbers.ts';
import { idInSentence, membersView } from '../print/member-views.ts';

export const memberRemove: Command = {
  operands: '<ID or name>',
  example: 'member remove 8e9e05c52164694d',
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) throw badArguments('member ID is not provided');
    const client = await call.connect();
    const { members } = await client.rpc.cluster.memberList({ linearizable: false });
    const id = idOf(text, members);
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

/** An ID takes precedence, because a name such as `c` is also a number. A member that has never started has no name. */
function idOf(text: string, members: readonly Member[]): bigint {
  const isNumber = /^[\da-f]+$/i.test(text);
  const isId = isNumber && members.some(({ id }) => id === BigInt(`0x${text}`));
  const named = isId || text === '' ? [] : members.filter(({ name }) => name === text);
  if (named.length > 1) {
    const ids = named.map(({ id }) => id.toString(16)).join(', ');
    throw badArguments(`several members are named ${text}, so give one of their IDs: ${ids}`);
  }
  if (named.length === 0 && !isNumber) {
    throw badArguments(`no member has the ID or the name ${JSON.stringify(text)}; "member list" shows them`);
  }
  return named[0]?.id ?? parseMemberId(text);
}
