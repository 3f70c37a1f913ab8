import { clusterFileText } from '../../../host/cluster-file/index.ts';
import { clusterFileOf } from '../../tool/cluster-file-flag.ts';
import { badArguments, type Command, refuseSurplus } from '../command.ts';

export const clusterFile: Command = {
  operands: '',
  example: 'cluster-file --cluster-file=cluster.quoin',
  async run(call) {
    refuseSurplus(call, 0, 'Name the file with --cluster-file.');
    const file = clusterFileOf(call, {});
    if (file === undefined)
      throw badArguments('--cluster-file is required, because no member hands out the secret');
    const client = await call.connect();
    // The list is wanted most when members are dead, so it needs no leader.
    const { members } = await client.rpc.cluster.memberList({ linearizable: false });
    const endpoints = members.filter(({ isLearner }) => !isLearner).flatMap(({ clientUrls }) => clientUrls);
    const peerUrls = members.flatMap((member) => member.peerUrls);
    call.say(clusterFileText({ ...file, endpoints: endpoints.sort(), peerUrls: peerUrls.sort() }).trimEnd());
  },
};
