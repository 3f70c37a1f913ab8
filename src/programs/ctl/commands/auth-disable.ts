import { badArguments, type Command } from '../command.ts';

export const authDisable: Command = {
  operands: '',
  example: 'auth disable --user=root',
  async run(call) {
    if (call.args.length > 0) throw badArguments('auth disable command does not accept any arguments');
    const client = await call.connect();
    await client.rpc.auth.authDisable();
    call.say('Authentication Disabled');
  },
};
