import { API_VERSION, QUOIN_VERSION } from '../../../rpc/wire/index.ts';
import { type Command, refuseSurplus } from '../command.ts';

export const version: Command = {
  operands: '',
  example: 'version',
  async run(call) {
    refuseSurplus(call, 0);
    // Programs choose which etcdctl features to use by its version.
    const version = call.program === 'etcdctl' ? API_VERSION : QUOIN_VERSION;
    call.say(`${call.program} version: ${version}\nAPI version: ${API_VERSION.replace(/\.\d+$/, '')}`);
  },
};
