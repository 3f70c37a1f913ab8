import { API_VERSION, QUOIN_VERSION } from '../../wire/index.js';
import type { Command } from '../command.js';

export const version: Command = {
  operands: '',
  example: 'version',
  flags: [],
  async run({ program }) {
    // Scripts take the version of etcd's tool for that of the API.
    console.log(`${program} version: ${program === 'etcdutl' ? API_VERSION : QUOIN_VERSION}`);
    console.log(`API version: ${API_VERSION.replace(/\.\d+$/, '')}`);
  },
};
