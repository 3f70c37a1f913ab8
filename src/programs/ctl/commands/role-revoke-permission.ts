import { hasReason } from '../../../clients/client/index.ts';
import { AuthRoleRevokePermissionResponse } from '../../../rpc/wire/index.ts';
import { badArguments, type Command, refuseSurplus } from '../command.ts';
import { permissionRange, RANGE_FLAGS, withoutIgnoredEnd } from '../permission-range.ts';
import { doneView } from '../print/done-view.ts';
import { isOpen } from '../print/role-view.ts';

export const roleRevokePermission: Command = {
  operands: '<role> <key> [range_end]',
  example: 'role revoke-permission readers --prefix config/',
  flags: RANGE_FLAGS,
  async run(call) {
    const [role, ...words] = call.args;
    if (role === undefined || words.length === 0) {
      throw badArguments(
        'role revoke-permission command requires role name and key [endkey] as its argument',
      );
    }
    refuseSurplus(call, 3);
    let range = permissionRange(call, words);
    const client = await call.connect();
    const revoke = () => client.rpc.auth.roleRevokePermission({ role, ...range });
    // Release 0.7 did not ignore that end in a grant, so the whole range is tried first.
    const response = await revoke().catch((error: unknown) => {
      const single = withoutIgnoredEnd(range, words);
      if (single === undefined || !hasReason(error, 'PERMISSION_NOT_GRANTED')) throw error;
      range = single;
      return revoke();
    });
    const [key] = words;
    const end = Buffer.from(range.rangeEnd).toString();
    let keys = `range [${key}, ${end})`;
    if (range.rangeEnd.length === 0) keys = `key ${key}`;
    else if (isOpen(range.rangeEnd)) keys = `range [${key}, <open ended>`;
    const sentence = `Permission of ${keys} is revoked from role ${role}`;
    call.print(doneView(AuthRoleRevokePermissionResponse, response, sentence));
  },
};
