import { AuthUserAddResponse } from '../../../rpc/wire/index.js';
import { badArguments, type Command, option } from '../command.js';
import { newPassword } from '../new-password.js';
import { doneView } from '../print/done-view.js';

export const userAdd: Command = {
  operands: '<name>[:password]',
  example: 'user add alice',
  flags: [
    option('interactive', 'bool', true, 'Prompt for the password; if false, read it from standard input'),
    option('new-user-password', 'string', '', 'The password'),
    option('no-password', 'bool', false, 'Create a user who can authenticate only with a certificate'),
  ],
  async run(call) {
    const [given] = call.args;
    if (given === undefined || call.args.length > 1) {
      throw badArguments('user add command requires user name as its argument');
    }
    let name = given;
    let password = call.text('new-user-password');
    const colon = given.indexOf(':');
    if (password === '' && colon >= 0) {
      name = given.slice(0, colon);
      password = given.slice(colon + 1);
      if (name === '') throw badArguments('empty user name is not allowed');
    } else if (password === '' && !call.is('no-password')) {
      password = await newPassword(call, name);
    }
    const client = await call.connect();
    const noPassword = call.is('no-password');
    const response = await client.rpc.auth.userAdd({ name, password, options: { noPassword } });
    call.print(doneView(AuthUserAddResponse, response, `User ${name} created`));
  },
};
