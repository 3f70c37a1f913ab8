import type { Command } from '../command.js';
import { globalHelp } from '../help.js';

export const options: Command = {
  operands: '',
  example: 'options',
  async run(call) {
    call.say(globalHelp());
  },
};
