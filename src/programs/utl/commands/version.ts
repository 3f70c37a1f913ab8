import { API_VERSION, QUOIN_VERSION } from '../../../rpc/wire/index.ts';
import type { Command } from '../command.ts';

export const version: Command = {
  operands: '',
  example: 'version',
  flags: [],
  async run({ program }) {
    // Scripts treat etcdutl's version as the API version.
    console.log(`${program} version: ${program === 'etcdutl' ? API_VERSION : QUOIN_VERSION}`);
    console.log(`API version: ${API_VERSION.replace(/\.\d+$/, '')}`);
  },
};
