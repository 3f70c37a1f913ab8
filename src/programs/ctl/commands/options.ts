import { type Command, refuseSurplus } from '../command.js';
import { globalHelp } from '../help.js';

export const options: Command = {
  operands: '',
  example: 'options',
  async run(call) {
    refuseSurplus(call, 0);
    call.say(globalHelp());
  },
};
