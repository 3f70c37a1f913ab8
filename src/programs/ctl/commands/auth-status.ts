import { AuthStatusResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { messageFormats } from '../print/view.ts';

export const authStatus: Command = {
  operands: '',
  example: 'auth status',
  async run(call) {
    if (call.args.length > 0) throw badArguments('auth status command does not accept any arguments');
    const client = await call.connect();
    const response = await client.rpc.auth.authStatus();
    call.print({
      ...messageFormats(AuthStatusResponse, response),
      simple(out) {
        out.line(`Authentication Status: ${response.enabled}`);
        out.line(`AuthRevision: ${response.authRevision}`);
      },
    });
  },
};
