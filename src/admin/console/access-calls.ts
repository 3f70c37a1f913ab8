/** The call that changes users and roles. Each change is one request, for which the cluster demands the root role. */
import { PermissionType } from '../../rpc/wire/index.ts';
import { type AccessChange, lockoutBy } from './admin-protocol.ts';
import type { Handlers } from './context.ts';
import { ConsoleError } from './failure.ts';
import type { Fields } from './fields.ts';
import type { ConsoleRpcs } from './source.ts';

const PERMISSIONS = new Map([
  ['read', PermissionType.READ],
  ['write', PermissionType.WRITE],
  ['readwrite', PermissionType.READWRITE],
]);

const LOCKOUTS = {
  root: 'this would lock root out',
  self: 'this would lock you out',
  console: 'this would lock this console out',
};

function passwordOf(request: Fields): string {
  if (request.text('password') === '') throw new ConsoleError('invalid', 'the password must not be empty');
  return request.text('password');
}

type Change = (auth: ConsoleRpcs['auth'], request: Fields) => Promise<unknown>;

const CHANGES: Readonly<Record<AccessChange['action'], Change>> = {
  'add-user': (auth, request) =>
    auth.userAdd({
      name: request.text('user'),
      password: passwordOf(request),
      options: { noPassword: false },
    }),
  'set-password': (auth, request) =>
    auth.userChangePassword({ name: request.text('user'), password: passwordOf(request) }),
  'delete-user': (auth, request) => auth.userDelete({ name: request.text('user') }),
  'grant-role': (auth, request) =>
    auth.userGrantRole({ user: request.text('user'), role: request.text('role') }),
  'revoke-role': (auth, request) =>
    auth.userRevokeRole({ name: request.text('user'), role: request.text('role') }),
  'add-role': (auth, request) => auth.roleAdd({ name: request.text('role') }),
  'delete-role': (auth, request) => auth.roleDelete({ role: request.text('role') }),
  'grant-permission': (auth, request) => {
    const permType = PERMISSIONS.get(request.text('permission'));
    if (permType === undefined)
      throw new ConsoleError('invalid', 'permission must be read, write or readwrite');
    return auth.roleGrantPermission({ name: request.text('role'), perm: { permType, ...request.scope() } });
  },
  'revoke-permission': (auth, request) =>
    auth.roleRevokePermission({
      role: request.text('role'),
      key: request.bytes('key'),
      rangeEnd: request.bytes('end'),
    }),
};

export const ACCESS_WRITES: Handlers<'changeAccess'> = {
  async changeAccess({ rpc, audit, source, user }, request) {
    const action = request.text('action') as AccessChange['action'];
    if (!Object.hasOwn(CHANGES, action)) throw new ConsoleError('invalid', 'there is no such action');
    const field = (name: string): string => (request.has(name) ? request.text(name) : '');
    const subject = { action, user: field('user'), role: field('role') };
    const actor = {
      user: user ?? source.certificateUser,
      hasFixedPassword: source.user !== undefined,
      authEnabled: true,
    };
    const lockout = lockoutBy(subject, actor);
    // The value of this setting in the `Picture` may be half a minute old.
    if (lockout !== undefined && (await rpc.auth.authStatus({})).enabled)
      throw new ConsoleError('other', LOCKOUTS[lockout]);
    const range = request.has('key') && {
      key: field('key'),
      end: field('end'),
      prefix: request.is('isPrefix'),
      permission: field('permission'),
    };
    audit(action, { 'target-user': subject.user, role: subject.role, ...range });
    await CHANGES[action](rpc.auth, request);
    return {};
  },
};
