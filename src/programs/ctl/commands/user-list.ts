import { AuthUserListResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { messageFormats } from '../print/view.ts';

export const userList: Command = {
  operands: '',
  example: 'user list',
  async run(call) {
    if (call.args.length > 0) throw badArguments('user list command requires no arguments');
    const client = await call.connect();
    const response = await client.rpc.auth.userList();
    call.print({
      ...messageFormats(AuthUserListResponse, response),
      simple(out) {
        for (const name of response.users) out.line(name);
      },
    });
  },
};
