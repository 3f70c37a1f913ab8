import { certificateRole } from '../../../base/platform/index.ts';
import { AuthRoleDeleteResponse } from '../../../rpc/wire/index.ts';
import { CommandError } from '../../tool/command-error.ts';
import { badArguments, type Command } from '../command.ts';
import { isEtcdError } from '../failures.ts';
import { doneView } from '../print/done-view.ts';

export const certWithdraw: Command = {
  operands: '<serial>',
  example: 'cert withdraw 105f2c9a017be4d3a6c0128f',
  async run(call) {
    // OpenSSL prints "serial=" before the number, or colons within it.
    const serial = call.args[0]?.replace(/^serial=|:/g, '');
    if (serial === undefined || call.args.length > 1 || !/^[\da-f]+$/i.test(serial))
      throw badArguments('cert withdraw needs one argument: a serial number, as "cert list" shows it');
    const { auth } = (await call.connect()).rpc;
    const response = await auth.roleDelete({ role: certificateRole(serial) }).catch((error: unknown) => {
      if (!isEtcdError(error) || error.reason !== 'ROLE_NOT_FOUND') throw error;
      throw new CommandError(
        `no certificate with the serial number ${serial} is listed. "cert list" shows those that are`,
      );
    });
    call.print(doneView(AuthRoleDeleteResponse, response, `Certificate ${serial} withdrawn`));
  },
};
