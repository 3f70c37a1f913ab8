import { certificateRole, listedSerials } from '../../../base/platform/index.ts';
import { AuthUserDeleteResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command } from '../command.ts';
import { doneView } from '../print/done-view.ts';

export const userDelete: Command = {
  operands: '<name>',
  example: 'user delete alice',
  async run(call) {
    const [name] = call.args;
    if (name === undefined || call.args.length > 1) {
      throw badArguments('user delete command requires user name as its argument');
    }
    const client = await call.connect();
    const { auth } = client.rpc;
    // The user's certificates end with it, but the roles that list them would stay.
    const roles = call.isGiven('cluster-file') ? (await auth.userGet({ name })).roles : [];
    const response = await auth.userDelete({ name });
    // That fails for a user who has deleted itself, and does no harm.
    await Promise.allSettled(
      listedSerials(roles).map((serial) => auth.roleDelete({ role: certificateRole(serial) })),
    );
    call.print(doneView(AuthUserDeleteResponse, response, `User ${name} deleted`));
  },
};
