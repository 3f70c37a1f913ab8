import { AuthStatusResponse } from '../../wire/index.js';
import { badArguments, type Command } from '../command.js';
import { messageFormats } from '../print/view.js';

export const authStatus: Command = {
  operands: '',
  example: 'auth status',
  async run(call) {
    if (call.args.length > 0) throw badArguments('auth status command does not accept any arguments');
    const client = await call.connect();
    const answer = await client.rpc.auth.authStatus();
    call.print({
      ...messageFormats(AuthStatusResponse, answer),
      simple(out) {
        out.line(`Authentication Status: ${answer.enabled}`);
        out.line(`AuthRevision: ${answer.authRevision}`);
      },
    });
  },
};
