import { MemberUpdateResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command, option } from '../command.ts';
import { parseMemberId } from '../numbers.ts';
import { idInSentence, membersView } from '../print/member-views.ts';
import { checkedUrls } from './member-add.ts';

export const memberUpdate: Command = {
  operands: '<member>',
  example: 'member update 8e9e05c52164694d --peer-urls=http://10.0.0.4:2380',
  flags: [option('peer-urls', 'strings', [], "The member's new peer URLs, comma-separated")],
  async run(call) {
    const [text] = call.args;
    if (text === undefined || call.args.length > 1) throw badArguments('member ID is not provided');
    const id = parseMemberId(text);
    const peerUrls = checkedUrls(call.list('peer-urls'));
    const client = await call.connect();
    const response = await client.rpc.cluster.memberUpdate({ id, peerUrls });
    call.print(
      membersView(MemberUpdateResponse, response, (out) =>
        out.line(`Member ${idInSentence(id)} updated in cluster ${idInSentence(response.header?.clusterId)}`),
      ),
    );
  },
};
