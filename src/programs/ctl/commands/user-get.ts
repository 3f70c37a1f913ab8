import { AuthUserGetResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command, option } from '../command.ts';
import { roleView } from '../print/role-view.ts';
import { messageFormats } from '../print/view.ts';

export const userGet: Command = {
  operands: '<name>',
  example: 'user get --detail alice',
  flags: [option('detail', 'bool', false, 'Print the permissions of each role')],
  async run(call) {
    const [name] = call.args;
    if (name === undefined || call.args.length > 1) {
      throw badArguments('user get command requires user name as its argument');
    }
    const client = await call.connect();
    const response = await client.rpc.auth.userGet({ name });
    if (!call.is('detail')) {
      call.print({
        ...messageFormats(AuthUserGetResponse, response),
        simple: (out) => out.line(`User: ${name}\n${['Roles:', ...response.roles].join(' ')}`),
      });
      return;
    }
    call.say(`User: ${name}`);
    for (const role of response.roles) {
      call.say('');
      call.print(roleView(role, await client.rpc.auth.roleGet({ role })));
    }
  },
};
