import { type Command, refuseSurplus } from '../command.ts';
import { globalHelp } from '../help.ts';

export const options: Command = {
  operands: '',
  example: 'options',
  async run(call) {
    refuseSurplus(call, 0);
    call.say(globalHelp());
  },
};
