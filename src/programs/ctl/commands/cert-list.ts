import { listedSerials } from '../../../base/platform/index.ts';
import { printable } from '../../../base/stdx/index.ts';
import { secretsOf, serialPrefixOf } from '../../../host/cluster-file/index.ts';
import { toolFileOf } from '../../tool/cluster-file-flag.ts';
import { type Command, refuseSurplus } from '../command.ts';

export const certList: Command = {
  operands: '[user]',
  example: 'cert list',
  async run(call) {
    refuseSurplus(call, 1);
    const { auth } = (await call.connect()).rpc;
    const { cluster } = toolFileOf(call);
    const prefixes = cluster && secretsOf(cluster).map(serialPrefixOf);
    const certificates: { serial: string; user: string; secretDropped?: boolean | undefined }[] = [];
    for (const user of call.args.length > 0 ? call.args : (await auth.userList()).users) {
      for (const serial of listedSerials((await auth.userGet({ name: user })).roles))
        certificates.push({
          serial,
          user,
          secretDropped: prefixes?.every((each) => !serial.startsWith(each)),
        });
    }
    if (call.format === 'json') return call.say(JSON.stringify({ certificates }));
    for (const { serial, user, secretDropped } of certificates)
      call.say(printable(`${serial} ${user}${secretDropped ? ' (its secret has been dropped)' : ''}`));
  },
};
