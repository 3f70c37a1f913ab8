import { badArguments, type Command } from '../command.ts';
import { roleView } from '../print/role-view.ts';

export const roleGet: Command = {
  operands: '<role>',
  example: 'role get readers',
  async run(call) {
    const [role] = call.args;
    if (role === undefined || call.args.length > 1) {
      throw badArguments('role get command requires role name as its argument');
    }
    const client = await call.connect();
    call.print(roleView(role, await client.rpc.auth.roleGet({ role })));
  },
};
