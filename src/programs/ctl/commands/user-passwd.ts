import { AuthUserChangePasswordResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command, option } from '../command.ts';
import { newPassword } from '../new-password.ts';
import { doneView } from '../print/done-view.ts';

export const userPasswd: Command = {
  operands: '<name>',
  example: 'user passwd alice',
  flags: [
    option('interactive', 'bool', true, 'Prompt for the password; if false, read it from standard input'),
  ],
  async run(call) {
    const [name] = call.args;
    if (name === undefined || call.args.length > 1) {
      throw badArguments('user passwd command requires user name as its argument');
    }
    const password = await newPassword(call, name);
    const client = await call.connect();
    const response = await client.rpc.auth.userChangePassword({ name, password });
    call.print(doneView(AuthUserChangePasswordResponse, response, 'Password updated'));
  },
};
