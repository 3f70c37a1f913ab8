import { AuthRoleGrantPermissionResponse, PermissionType } from '../../../rpc/wire/index.ts';
import { badArguments, type Command, refuseOrWarn, refuseSurplus } from '../command.ts';
import { ALL_KEYS_ADVICE, allKeysFlag, isAllKeys } from '../key-range.ts';
import { permissionRange, RANGE_FLAGS, withoutIgnoredEnd } from '../permission-range.ts';
import { doneView } from '../print/done-view.ts';

export const roleGrantPermission: Command = {
  operands: '<role> <read|write|readwrite> <key> [range_end]',
  example: 'role grant-permission readers read --prefix config/',
  flags: [...RANGE_FLAGS, allKeysFlag('grant')],
  async run(call) {
    const [name, type, ...range] = call.args;
    if (name === undefined || type === undefined || range.length === 0) {
      throw badArguments(
        'role grant command requires role name, permission type, and key [endkey] as its argument',
      );
    }
    const permType = (PermissionType as Readonly<Record<string, number>>)[type.toUpperCase()];
    if (permType === undefined) throw badArguments(`invalid permission type: ${type}`);
    refuseSurplus(call, 4);
    const perm = { permType, ...permissionRange(call, range) };
    if (withoutIgnoredEnd(perm, range) !== undefined)
      throw badArguments(
        "the key is empty, but the range has an end. Name the first key, or grant all keys with --prefix '' --all.",
      );
    if (isAllKeys(perm) && !call.is('all')) {
      refuseOrWarn(
        call,
        `this would grant all keys. ${ALL_KEYS_ADVICE}`,
        `this grants all keys. ${ALL_KEYS_ADVICE}`,
      );
    }
    const client = await call.connect();
    const response = await client.rpc.auth.roleGrantPermission({ name, perm });
    call.print(doneView(AuthRoleGrantPermissionResponse, response, `Role ${name} updated`));
  },
};
