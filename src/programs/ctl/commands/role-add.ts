import { AuthRoleAddResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { doneView } from '../print/done-view.ts';

export const roleAdd: Command = {
  operands: '<role>',
  example: 'role add readers',
  async run(call) {
    const [name] = call.args;
    if (name === undefined || call.args.length > 1) {
      throw badArguments('role add command requires role name as its argument');
    }
    const client = await call.connect();
    const response = await client.rpc.auth.roleAdd({ name });
    call.print(doneView(AuthRoleAddResponse, response, `Role ${name} created`));
  },
};
