import { AuthUserGrantRoleResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { doneView } from '../print/done-view.ts';

export const userGrantRole: Command = {
  operands: '<user> <role>',
  example: 'user grant-role alice readers',
  async run(call) {
    const [user, role] = call.args;
    if (user === undefined || role === undefined || call.args.length > 2) {
      throw badArguments('user grant command requires user name and role name as its argument');
    }
    const client = await call.connect();
    const response = await client.rpc.auth.userGrantRole({ user, role });
    call.print(doneView(AuthUserGrantRoleResponse, response, `Role ${role} is granted to user ${user}`));
  },
};
