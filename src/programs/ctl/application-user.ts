/** Creates a user together with its role and its certificate, and prints what an application needs to connect. */
import { randomBytes } from 'node:crypto';
import { prefixEnd } from '../../clients/client/index.ts';
import { PermissionType } from '../../rpc/wire/index.ts';
import { CommandError } from '../tool/command-error.ts';
import { rawBytes } from '../tool/raw-text.ts';
import { badArguments, type Call } from './command.ts';
import { DERIVED_CA } from './connection.ts';
import type { UserCertificate } from './user-certificate.ts';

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

const markOf = (name: string): string => `unfinished-user-add:${name}`;

/**
 * Creating a user takes several requests, and the store has no transaction for them. So an empty role marks the work as
 * unfinished. A repeated command that finds it knows that the user and the role are its own, and starts again.
 * Resolves with whether the mark exists.
 */
async function makeWay(call: Call, name: string, hasRole: boolean): Promise<boolean> {
  const { auth } = (await call.connect()).rpc;
  const { roles } = await auth.roleList({});
  const { users } = await auth.userList({});
  if (roles.includes(markOf(name))) {
    if (users.includes(name)) await auth.userDelete({ name });
    if (hasRole && roles.includes(name)) await auth.roleDelete({ role: name });
    return true;
  }
  if (users.includes(name)) {
    throw new CommandError(
      `the user ${name} already exists. Choose another name, or change the user with "user passwd", "cert issue" and "role grant-permission"`,
    );
  }
  if (hasRole && roles.includes(name)) {
    throw new CommandError(
      `the role ${name} already exists. Choose another name, or add the user without a prefix and run "user grant-role"`,
    );
  }
  return false;
}

export async function applicationEndpoints(call: Call): Promise<string[]> {
  return [...new Set(await call.endpoints(true))].sort();
}

/** Generates a password if `given` is undefined. Only such a password is printed. An empty one means none. */
export async function addApplicationUser(
  call: Call,
  user: string,
  given: string | undefined,
  certificate: UserCertificate | undefined,
): Promise<void> {
  const permissions = permissionsOf(call);
  const isAdmin = call.is('admin');
  if (user === '') throw badArguments('empty user name is not allowed');
  if (isAdmin && permissions.length > 0)
    throw badArguments('--admin gives all keys, so it cannot be combined with --read or --readwrite');
  // A role of this name may do everything, whatever its permissions are.
  if (user === 'root' && permissions.length > 0)
    throw badArguments('root cannot be limited to a prefix. Choose another name');
  const password = given ?? randomBytes(PASSWORD_BYTES).toString('hex');
  const endpoints = await applicationEndpoints(call);
  const { auth } = (await call.connect()).rpc;
  const isMarked = await makeWay(call, user, permissions.length > 0);
  const issued = await certificate?.issue([], endpoints);
  if (!isMarked) await auth.roleAdd({ name: markOf(user) });
  await auth.userAdd({ name: user, password, options: { noPassword: password === '' } });
  if (permissions.length > 0) await auth.roleAdd({ name: user });
  for (const perm of permissions) await auth.roleGrantPermission({ name: user, perm });
  const role = isAdmin ? 'root' : permissions.length > 0 ? user : undefined;
  if (role !== undefined) await auth.userGrantRole({ user, role });
  if (issued !== undefined) await certificate!.install(issued);
  await auth.roleDelete({ role: markOf(user) });
  const heading = `User ${user} created, ${role === undefined ? 'without a role' : `with the role ${role}`}.`;
  if (issued !== undefined) return certificate!.report(issued, heading, isAdmin);
  const ca = call.text(DERIVED_CA) as string | undefined;
  const generated = given === undefined ? password : undefined;
  if (call.format === 'json') return call.say(JSON.stringify({ endpoints, user, password: generated, ca }));
  const lines = [
    `${heading} An application needs:`,
    `Endpoints: ${endpoints.join()}`,
    `User: ${user}`,
    generated && `Password: ${generated}`,
    ca && password === '' && 'A certificate, which "cert issue" writes',
    ca
      ? `CA certificate (ca.crt):\n${ca.trimEnd()}`
      : call.text('cacert') && `CA certificate: ${call.text('cacert')}`,
  ];
  call.say(lines.filter(Boolean).join('\n'));
}
