import { hasCredentials } from '../../../base/stdx/index.ts';
import { MemberAddResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Command, option } from '../command.ts';
import { idInSentence, membersView } from '../print/member-views.ts';

export const memberAdd: Command = {
  operands: '<name>',
  example: 'member add node4 --peer-urls=http://10.0.0.4:2380',
  flags: [
    option('peer-urls', 'strings', [], "The new member's peer URLs, comma-separated"),
    option('learner', 'bool', false, 'Add the member as a non-voting learner'),
  ],
  async run(call) {
    const [name] = call.args;
    if (name === undefined) throw badArguments('member name not provided');
    if (call.args.length > 1) {
      const isUrl = call.args[1]!.startsWith('http') && !hasCredentials(call.args[1]!);
      throw badArguments(`too many arguments${isUrl ? `, did you mean --peer-urls=${call.args[1]}` : ''}`);
    }
    const peerUrls = checkedUrls(call.list('peer-urls'));
    const client = await call.connect();
    const response = await client.rpc.cluster.memberAdd({ peerUrls, isLearner: call.is('learner') });
    const { header, member, members } = response;
    const others = members.flatMap((each) =>
      each.peerUrls.map((url) => `${each.id === member?.id ? name : each.name}=${url}`),
    );
    call.print(
      membersView(MemberAddResponse, response, (out) => {
        out.line(`Member ${idInSentence(member?.id)} added to cluster ${idInSentence(header?.clusterId)}`);
        out.line();
        out.line(`ETCD_NAME=${JSON.stringify(name)}`);
        out.line(`ETCD_INITIAL_CLUSTER=${JSON.stringify(others.join(','))}`);
        out.line(`ETCD_INITIAL_ADVERTISE_PEER_URLS=${JSON.stringify(member?.peerUrls.join(',') ?? '')}`);
        out.line('ETCD_INITIAL_CLUSTER_STATE="existing"');
      }),
    );
  },
};

/** Refuses what cannot be a URL before the cluster is asked. */
export function checkedUrls(urls: readonly string[]): readonly string[] {
  if (urls.length === 0) throw badArguments('member peer urls not provided');
  if (urls.some(hasCredentials))
    throw badArguments('a peer URL must not contain a user name or a password: remove the part up to "@"');
  for (const url of urls) {
    if (!/^(?:https?|unixs?):\/\//.test(url)) {
      throw new CommandError(`URL scheme must be http, https, unix, or unixs: ${url}`);
    }
  }
  return urls;
}
