/**
 * etcdserverpb.Auth: users, roles, permissions and authentication. Changes are replicated with the caller's name and
 * authorized when they are applied. Reads are linearizable.
 */

import {
  EMPTY_BYTES,
  encodeLossless,
  excerptOf,
  isUtf8,
  MalformedError,
} from '../../../../base/stdx/index.ts';
import { type MethodHandler, type ServerCall, Status } from '../../../../rpc/transport/index.ts';
import {
  AuthDisableRequest,
  AuthEnableRequest,
  AuthenticateRequest,
  AuthenticateResponse,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGetRequest,
  AuthRoleGetResponse,
  AuthRoleGrantPermissionRequest,
  AuthRoleListRequest,
  AuthRoleListResponse,
  AuthRoleRevokePermissionRequest,
  AuthStatusRequest,
  AuthStatusResponse,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGetRequest,
  AuthUserGetResponse,
  AuthUserGrantRoleRequest,
  AuthUserListRequest,
  AuthUserListResponse,
  AuthUserRevokeRoleRequest,
  type MessageType,
  PermissionType,
  Reason,
  type Refusal,
  RequestKind,
  type ResponseHeader,
} from '../../../../rpc/wire/index.ts';
import { type Credentials, ROOT } from '../../../../store/auth/index.ts';
import { authReason, wirePermission } from '../../../../store/state-machine/index.ts';
import { clientOf, comparedPartOf, TRY_ANOTHER_MEMBER } from '../../../server/index.ts';
import { type ApiContext, type ReadContext, refuse, refuseMalformed } from '../context.ts';
import { propose } from '../propose.ts';
import { replyWith, unaryMethod } from '../unary.ts';
import { whenReadable } from '../when-readable.ts';
import { identify } from './credentials.ts';

/** The permission that the role root is shown with. */
const ROOT_PERMISSION = {
  permType: PermissionType.READWRITE,
  key: EMPTY_BYTES,
  rangeEnd: new Uint8Array([0]),
};

type Methods = [string, MethodHandler][];

export function authService(context: ApiContext): Methods {
  return [...changes(context), ...reads(context), ...passwords(context)];
}

/**
 * Wraps a handler whose password may be any bytes, as in etcd 3.5 and 3.6. Its other strings enter the log, where one that is
 * not UTF-8 crashes etcd 3.7.
 */
function passwordMethod<T extends { readonly password: string }>(
  context: ReadContext,
  type: MessageType<T>,
  handle: (call: ServerCall, request: T) => void,
): MethodHandler {
  const check = (call: ServerCall, request: T): void => {
    for (const text of Object.values({ ...request, password: '' })) {
      const bytes = typeof text === 'string' ? encodeLossless(text) : EMPTY_BYTES;
      if (!isUtf8(bytes, 0, bytes.length))
        return refuseMalformed(call, new MalformedError('string field contains invalid UTF-8'));
    }
    handle(call, request);
  };
  return unaryMethod(context, type, check, { takesAnyBytes: true });
}

/**
 * Wraps the handler of authentication requests, which may wait for long and so keep only the part of the password that
 * counts.
 */
export function loginMethod(
  context: ReadContext,
  handle: (call: ServerCall, request: AuthenticateRequest) => void,
): MethodHandler {
  return passwordMethod(context, AuthenticateRequest, (call, { name, password }) =>
    handle(call, { name, password: comparedPartOf(password) }),
  );
}

/** etcd's Go client logs in before each stream, and ends a watch for good if that times out. A login is safe to repeat. */
function refuseLogin(call: ServerCall, refusal: Refusal): void {
  const isPassing = refusal.code === Status.UNAVAILABLE && refusal !== Reason.NO_LEADER;
  refuse(call, isPassing && clientOf(call).kind === 'go' ? TRY_ANOTHER_MEMBER : refusal);
}

/** Checks the password, and responds with a token. A failure is logged with the caller's address. */
export function logIn(
  context: ReadContext,
  call: ServerCall,
  { name, password }: AuthenticateRequest,
  header: () => ResponseHeader,
): void {
  const respond = (outcome: Refusal | string): void => {
    if (call.finished) return;
    if (typeof outcome === 'string')
      return replyWith(context, call, AuthenticateResponse, { header: header(), token: outcome });
    if (outcome !== Reason.DEADLINE_EXCEEDED) {
      const fields = { user: excerptOf(name), remote: call.remoteAddress, error: outcome.message };
      context.log.log('warn', 'invalid authentication was requested', fields);
    }
    refuseLogin(call, outcome);
  };
  void context.logins.logIn(name, password, respond, call);
}

function headerOf(context: ApiContext): ResponseHeader {
  const { member, machine } = context;
  const { clusterId, memberId } = member.options;
  return { clusterId, memberId, revision: machine.store.revision, raftTerm: machine.appliedTerm };
}

/** Proposes a request on behalf of the caller. The response has only a header. */
function proposeAs<T>(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  type: MessageType<T>,
  request: T,
): void {
  const body = type.toBytes(request);
  propose(context, call, kind, body, 0, body.length);
}

/** Like {@link proposeAs}, for a new user or role. A name that would crash etcd members must not enter the log. */
function proposeNamed<T extends { readonly name: string }>(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  type: MessageType<T>,
  request: T,
): void {
  const isTooLong = encodeLossless(request.name).length > context.machine.protocol.nameBytesMax;
  if (isTooLong) refuse(call, Reason.TOO_LARGE);
  else proposeAs(context, call, kind, type, request);
}

function changes(context: ApiContext): Methods {
  const change = <T>(kind: RequestKind, type: MessageType<T>): MethodHandler =>
    unaryMethod(context, type, (call, request) => proposeAs(context, call, kind, type, request));
  const roleAdd = unaryMethod(context, AuthRoleAddRequest, (call, request) =>
    proposeNamed(context, call, RequestKind.AUTH_ROLE_ADD, AuthRoleAddRequest, request),
  );
  return [
    ['/etcdserverpb.Auth/AuthEnable', change(RequestKind.AUTH_ENABLE, AuthEnableRequest)],
    ['/etcdserverpb.Auth/AuthDisable', change(RequestKind.AUTH_DISABLE, AuthDisableRequest)],
    ['/etcdserverpb.Auth/UserDelete', change(RequestKind.AUTH_USER_DELETE, AuthUserDeleteRequest)],
    ['/etcdserverpb.Auth/UserGrantRole', change(RequestKind.AUTH_USER_GRANT_ROLE, AuthUserGrantRoleRequest)],
    [
      '/etcdserverpb.Auth/UserRevokeRole',
      change(RequestKind.AUTH_USER_REVOKE_ROLE, AuthUserRevokeRoleRequest),
    ],
    ['/etcdserverpb.Auth/RoleAdd', roleAdd],
    ['/etcdserverpb.Auth/RoleDelete', change(RequestKind.AUTH_ROLE_DELETE, AuthRoleDeleteRequest)],
    [
      '/etcdserverpb.Auth/RoleGrantPermission',
      change(RequestKind.AUTH_ROLE_GRANT_PERMISSION, AuthRoleGrantPermissionRequest),
    ],
    [
      '/etcdserverpb.Auth/RoleRevokePermission',
      change(RequestKind.AUTH_ROLE_REVOKE_PERMISSION, AuthRoleRevokePermissionRequest),
    ],
  ];
}

/** Continues after a read barrier, once the caller is identified. */
function afterBarrier(
  context: ApiContext,
  call: ServerCall,
  next: (caller: Credentials | undefined) => void,
): void {
  context.member.readBarrier((refusal) => {
    if (call.finished) return;
    if (refusal !== undefined) refuse(call, refusal);
    else identify(context, call, next);
  }, call);
}

/** Root may look at all users, and each user at itself (`isOwn`). */
function lookRefusal(
  context: ApiContext,
  caller: Credentials | undefined,
  isOwn: (user: string) => boolean,
): Refusal | undefined {
  const refusal = context.machine.auth.checkAdmin(caller);
  return refusal === undefined || (caller !== undefined && isOwn(caller.user))
    ? undefined
    : authReason(refusal);
}

function reads(context: ApiContext): Methods {
  const { auth } = context.machine;
  const header = (): ResponseHeader => headerOf(context);
  const read = <Q, A>(
    query: MessageType<Q>,
    response: MessageType<A>,
    give: (request: Q, caller: Credentials | undefined) => A | Refusal,
    isResponse: (given: A | Refusal) => given is A,
  ): MethodHandler =>
    unaryMethod(context, query, (call, request) =>
      afterBarrier(context, call, (caller) => {
        const given = give(request, caller);
        if (isResponse(given)) replyWith(context, call, response, given);
        else refuse(call, given);
      }),
    );
  const isResponse = <A extends object>(given: A | Refusal): given is A => 'header' in given;
  const status = unaryMethod(context, AuthStatusRequest, (call) =>
    afterBarrier(context, call, () => {
      const { enabled, revision: authRevision } = auth;
      replyWith(context, call, AuthStatusResponse, { header: header(), enabled, authRevision });
    }),
  );
  const userGet = read(
    AuthUserGetRequest,
    AuthUserGetResponse,
    ({ name }, caller) => {
      const refusal = lookRefusal(context, caller, (user) => user === name);
      if (refusal !== undefined) return refusal;
      const user = auth.user(name);
      return user === undefined ? Reason.USER_NOT_FOUND : { header: header(), roles: user.roles };
    },
    isResponse<AuthUserGetResponse>,
  );
  const roleGet = read(
    AuthRoleGetRequest,
    AuthRoleGetResponse,
    ({ role: name }, caller) => {
      const refusal = lookRefusal(context, caller, (user) => auth.user(user)?.roles.includes(name) === true);
      if (refusal !== undefined) return refusal;
      const role = auth.role(name);
      if (role === undefined) return Reason.ROLE_NOT_FOUND;
      const perm = name === ROOT ? [ROOT_PERMISSION] : role.permissions.map(wirePermission);
      return { header: header(), perm };
    },
    isResponse<AuthRoleGetResponse>,
  );
  const userList = read(
    AuthUserListRequest,
    AuthUserListResponse,
    (_request, caller) =>
      authReason(auth.checkAdmin(caller)) ?? { header: header(), users: auth.userNames() },
    isResponse<AuthUserListResponse>,
  );
  const roleList = read(
    AuthRoleListRequest,
    AuthRoleListResponse,
    (_request, caller) =>
      authReason(auth.checkAdmin(caller)) ?? { header: header(), roles: auth.roleNames() },
    isResponse<AuthRoleListResponse>,
  );
  return [
    ['/etcdserverpb.Auth/AuthStatus', status],
    ['/etcdserverpb.Auth/UserGet', userGet],
    ['/etcdserverpb.Auth/UserList', userList],
    ['/etcdserverpb.Auth/RoleGet', roleGet],
    ['/etcdserverpb.Auth/RoleList', roleList],
  ];
}

/** The methods that hash passwords, which is slow and runs in the thread pool. */
function passwords(context: ApiContext): Methods {
  /** Returns the request with its password hashed, or undefined if the password was rejected. */
  const hashed = async <T extends AuthUserChangePasswordRequest>(
    call: ServerCall,
    request: T,
    isChange = false,
  ): Promise<T | undefined> => {
    const { auth } = context.machine;
    const caller = await new Promise<Credentials | undefined>((resolve) =>
      whenReadable(context, call, !isChange, resolve),
    );
    // The change would be refused when it is applied, so a caller without a name gets no hash.
    if (caller === undefined && auth.enabled) return void refuse(call, Reason.USER_EMPTY);
    // The time of the comparison would tell any other caller whether it has guessed the password.
    const user = isChange && auth.checkAdmin(caller) === undefined ? auth.user(request.name) : undefined;
    const hashedPassword = await context.logins.hashPassword(request.password, user?.passwordHash);
    if (typeof hashedPassword === 'string') return { ...request, password: '', hashedPassword };
    refuse(call, hashedPassword);
    return undefined;
  };
  const userAdd = passwordMethod(context, AuthUserAddRequest, async (call, request) => {
    const ready =
      request.options?.noPassword === true ? { ...request, password: '' } : await hashed(call, request);
    if (ready === undefined || call.finished) return;
    proposeNamed(context, call, RequestKind.AUTH_USER_ADD, AuthUserAddRequest, ready);
  });
  const userChangePassword = passwordMethod(context, AuthUserChangePasswordRequest, async (call, request) => {
    // Without a password, what the client says is its hash is taken for it, as in etcd.
    const ready = request.password === '' ? request : await hashed(call, request, true);
    if (ready === undefined || call.finished) return;
    const kind = RequestKind.AUTH_USER_CHANGE_PASSWORD;
    proposeAs(context, call, kind, AuthUserChangePasswordRequest, ready);
  });
  const authenticate = loginMethod(context, (call, request) => {
    context.member.readBarrier((refusal) => {
      if (call.finished) return;
      if (refusal !== undefined) return refuseLogin(call, refusal);
      logIn(context, call, request, () => headerOf(context));
    }, call);
  });
  return [
    ['/etcdserverpb.Auth/UserAdd', userAdd],
    ['/etcdserverpb.Auth/UserChangePassword', userChangePassword],
    ['/etcdserverpb.Auth/Authenticate', authenticate],
  ];
}
