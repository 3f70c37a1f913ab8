import { AuthUserDeleteResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { doneView } from '../print/done-view.ts';

export const userDelete: Command = {
  operands: '<name>',
  example: 'user delete alice',
  async run(call) {
    const [name] = call.args;
    if (name === undefined || call.args.length > 1) {
      throw badArguments('user delete command requires user name as its argument');
    }
    const client = await call.connect();
    const response = await client.rpc.auth.userDelete({ name });
    call.print(doneView(AuthUserDeleteResponse, response, `User ${name} deleted`));
  },
};
