import { AuthUserRevokeRoleResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { doneView } from '../print/done-view.ts';

export const userRevokeRole: Command = {
  operands: '<user> <role>',
  example: 'user revoke-role alice readers',
  async run(call) {
    const [name, role] = call.args;
    if (name === undefined || role === undefined || call.args.length > 2) {
      throw badArguments('user revoke-role requires user name and role name as its argument');
    }
    const client = await call.connect();
    const response = await client.rpc.auth.userRevokeRole({ name, role });
    call.print(doneView(AuthUserRevokeRoleResponse, response, `Role ${role} is revoked from user ${name}`));
  },
};
