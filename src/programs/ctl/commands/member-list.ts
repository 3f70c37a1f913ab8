import { type Member, MemberListResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { type Command, option, refuseSurplus } from '../command.ts';
import { memberFields, membersView } from '../print/member-views.ts';

const HEADERS = ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'];

export const memberList: Command = {
  operands: '',
  example: 'member list --write-out=table',
  flags: [option('consistency', 'string', 'l', 'Linearizable (l) or serializable (s), which may be stale')],
  async run(call) {
    refuseSurplus(call, 0);
    const consistency = call.text('consistency');
    if (consistency !== 'l' && consistency !== 's') {
      throw new CommandError(`unknown consistency flag ${JSON.stringify(consistency)}`, 4);
    }
    const client = await call.connect();
    const linearizable = consistency === 'l';
    const response = await client.rpc.cluster.memberList({ linearizable }, { requireLeader: linearizable });
    const rows = response.members.map(rowOf);
    call.print({
      ...membersView(MemberListResponse, response, (out) => {
        for (const row of rows) out.line(row.join(', '));
      }),
      fields: (out) => memberFields(out, response.header, response.members),
      table: () => ({ headers: HEADERS, rows }),
    });
  },
};

function rowOf({ id, name, peerUrls, clientUrls, isLearner }: Member): string[] {
  const status = name === '' ? 'unstarted' : 'started';
  return [id.toString(16), status, name, peerUrls.join(','), clientUrls.join(','), String(isLearner)];
}
