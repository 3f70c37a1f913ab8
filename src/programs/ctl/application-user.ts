/** Creates a user together with a role of the same name, and prints what an application needs to connect. */
import { randomBytes } from 'node:crypto';
import { prefixEnd } from '../../clients/client/index.ts';
import { PermissionType } from '../../rpc/wire/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { badArguments, type Call } from './command.ts';
import { DERIVED_CA } from './connection.ts';

const PASSWORD_BYTES = 16;

/** Of two grants for one prefix the later one counts, so the wider comes last. */
const GRANTS = [
  ['read', PermissionType.READ],
  ['readwrite', PermissionType.READWRITE],
] as const;

/** Empty if no flag asks for a role. Throws CommandError. */
export function permissionsOf(call: Call) {
  return GRANTS.flatMap(([flag, permType]) =>
    call.list(flag).map((prefix) => {
      if (prefix === '') {
        throw badArguments(
          `--${flag} has an empty prefix, which would grant all keys. Name a prefix, or use "role grant-permission"`,
        );
      }
      const key = rawBytes(prefix);
      return { permType, key, rangeEnd: prefixEnd(key) };
    }),
  );
}

/**
 * This takes several requests, and the store has no transaction for them. So an empty role marks the work as unfinished.
 * A repeated command that finds it knows that the user and the role are its own, and starts again.
 */
async function create(call: Call, name: string, password: string): Promise<void> {
  const { auth } = (await call.connect()).rpc;
  const mark = `unfinished-user-add:${name}`;
  const { roles } = await auth.roleList({});
  const { users } = await auth.userList({});
  if (roles.includes(mark)) {
    if (users.includes(name)) await auth.userDelete({ name });
    if (roles.includes(name)) await auth.roleDelete({ role: name });
  } else if (users.includes(name)) {
    throw new CommandError(
      `the user ${name} already exists. Choose another name, or change the user with "user passwd" and "role grant-permission"`,
    );
  } else if (roles.includes(name)) {
    throw new CommandError(
      `the role ${name} already exists. Choose another name, or add the user without a prefix and run "user grant-role"`,
    );
  } else await auth.roleAdd({ name: mark });
  await auth.userAdd({ name, password, options: { noPassword: call.is('no-password') } });
  await auth.roleAdd({ name });
  for (const perm of permissionsOf(call)) await auth.roleGrantPermission({ name, perm });
  await auth.userGrantRole({ user: name, role: name });
  await auth.roleDelete({ role: mark });
}

/** Generates a password if `given` is undefined. Only such a password is printed. */
export async function addApplicationUser(call: Call, user: string, given: string | undefined): Promise<void> {
  if (user === '') throw badArguments('empty user name is not allowed');
  // A role of this name may do everything, whatever its permissions are.
  if (user === 'root') throw badArguments('root cannot be limited to a prefix. Choose another name');
  const password = given ?? randomBytes(PASSWORD_BYTES).toString('hex');
  const endpoints = [...(await call.endpoints(true))].sort();
  await create(call, user, password);
  const ca = call.text(DERIVED_CA) as string | undefined;
  const generated = given === undefined ? password : undefined;
  if (call.format === 'json') return call.say(JSON.stringify({ endpoints, user, password: generated, ca }));
  const lines = [
    `User ${user} created, with the role ${user}. An application needs:`,
    `Endpoints: ${endpoints.join()}`,
    `User: ${user}`,
    generated && `Password: ${generated}`,
    ca
      ? `CA certificate (ca.crt):\n${ca.trimEnd()}`
      : call.text('cacert') && `CA certificate: ${call.text('cacert')}`,
  ];
  call.say(lines.filter(Boolean).join('\n'));
}
