import { AuthRoleDeleteResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { doneView } from '../print/done-view.ts';

export const roleDelete: Command = {
  operands: '<role>',
  example: 'role delete readers',
  async run(call) {
    const [role] = call.args;
    if (role === undefined || call.args.length > 1) {
      throw badArguments('role delete command requires role name as its argument');
    }
    const client = await call.connect();
    const response = await client.rpc.auth.roleDelete({ role });
    call.print(doneView(AuthRoleDeleteResponse, response, `Role ${role} deleted`));
  },
};
