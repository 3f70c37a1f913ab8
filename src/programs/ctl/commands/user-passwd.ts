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
    if (name === 'root' && call.isGiven('cluster-file')) {
      call.terminal.note(
        `warning: every command that logs in with the cluster file, such as a scheduled snapshot, will then fail unless it has --user=root and the new password. Access files keep working. This locks out nobody who has the secret: for that, use "quoin rotate". A restore brings back the derived password.`,
      );
    }
    const password = await newPassword(call, name);
    const client = await call.connect();
    const response = await client.rpc.auth.userChangePassword({ name, password });
    call.print(doneView(AuthUserChangePasswordResponse, response, 'Password updated'));
  },
};
