/**
 * Turns authentication on before a member serves clients, with the requests that an operator would send. Each step
 * follows from the member's state, so several members can do this at once, and a kill at any point is harmless.
 */

import type { LogSink, PasswordHasher } from '../../base/platform/index.ts';
import type { Closing } from '../../member/lifecycle/index.ts';
import type { Member } from '../../member/server/index.ts';
import {
  AuthDisableRequest,
  AuthEnableRequest,
  AuthRoleAddRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  type MessageType,
  RequestKind,
} from '../../rpc/wire/index.ts';
import { type AuthStore, type Credentials, ROOT } from '../../store/auth/index.ts';
import { rootPasswordOf } from '../cluster-file/index.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { systemClock } from '../node/clock.ts';
import { passwordHasher } from './password-hasher.ts';

const RETRY_MS = 200;

interface Request {
  readonly kind: RequestKind;
  readonly body: Uint8Array;
}

function requestOf<T>(kind: RequestKind, type: MessageType<T>, fields: Partial<T>): Request {
  return { kind, body: type.toBytes(type.create(fields)) };
}

export async function hasPassword(
  auth: AuthStore,
  password: string,
  hasher: PasswordHasher,
): Promise<boolean> {
  const root = auth.user(ROOT);
  return root !== undefined && !root.noPassword && hasher.matches(password, root.passwordHash);
}

/** While authentication is off anybody may have created root, so its password is replaced. */
async function nextRequest(auth: AuthStore, password: string, hasher: PasswordHasher): Promise<Request> {
  const name = ROOT;
  if (auth.role(ROOT) === undefined)
    return requestOf(RequestKind.AUTH_ROLE_ADD, AuthRoleAddRequest, { name });
  if (!(await hasPassword(auth, password, hasher))) {
    const hashedPassword = (await hasher.hash(password)).toBase64();
    const root = auth.user(ROOT);
    if (root === undefined)
      return requestOf(RequestKind.AUTH_USER_ADD, AuthUserAddRequest, { name, hashedPassword });
    return root.noPassword
      ? requestOf(RequestKind.AUTH_USER_DELETE, AuthUserDeleteRequest, { name })
      : requestOf(RequestKind.AUTH_USER_CHANGE_PASSWORD, AuthUserChangePasswordRequest, {
          name,
          hashedPassword,
        });
  }
  return auth.user(ROOT)?.roles.includes(ROOT) === true
    ? requestOf(RequestKind.AUTH_ENABLE, AuthEnableRequest, {})
    : requestOf(RequestKind.AUTH_USER_GRANT_ROLE, AuthUserGrantRoleRequest, { user: name, role: ROOT });
}

/** Resolves with the error, or with undefined on success. */
function propose(member: Member, { kind, body }: Request, caller?: Credentials): Promise<string | undefined> {
  return new Promise((resolve) => {
    member.propose(
      kind,
      body,
      0,
      body.length,
      {
        reply: () => resolve(undefined),
        finish: (_code, message) => resolve(message),
      },
      caller,
    );
  });
}

/** The request carries the auth revision, and raises it. So it has an effect only once, however long the flag stays. */
export async function resetPassword(
  member: Member,
  hashedPassword: string,
  revision: number,
  log: LogSink,
): Promise<void> {
  const request = requestOf(RequestKind.AUTH_USER_CHANGE_PASSWORD, AuthUserChangePasswordRequest, {
    name: ROOT,
    hashedPassword,
  });
  const error = await propose(member, request, { user: ROOT, revision });
  if (error === undefined) log.log('warn', 'the root password has been reset', {});
  else log.log('warn', 'failed to reset the root password', { error });
}

/** A failure is left to the caller's next look at the roles. */
export async function addRole(member: Member, name: string): Promise<void> {
  const request = requestOf(RequestKind.AUTH_ROLE_ADD, AuthRoleAddRequest, { name });
  await propose(member, request, { user: ROOT, revision: member.machine.auth.revision });
}

/** If there is a root password, resolves when authentication is on or the member has stopped. The member must be ready. */
export async function requireRootPassword(
  { rootPassword, clusterFile, resetRootPasswordAt, bcryptCost, setup }: ServerConfig,
  member: Member,
  log: LogSink,
  closing: Closing,
): Promise<void> {
  const password = rootPassword ?? (clusterFile && rootPasswordOf(clusterFile.current));
  if (password === undefined || closing.hasBegun) return;
  const { machine } = member;
  if (typeof password !== 'string') {
    if (!machine.auth.enabled || resetRootPasswordAt === machine.auth.revision) throw password;
    return log.log('warn', 'authentication was already on, and root keeps its password', {
      error: password.message,
    });
  }
  const hasher = passwordHasher(bcryptCost);
  // No client is served meanwhile, and the steps below also replace a root that has no password.
  if (setup !== undefined && machine.auth.enabled && !(await hasPassword(machine.auth, password, hasher))) {
    const request = requestOf(RequestKind.AUTH_DISABLE, AuthDisableRequest, {});
    const error = await propose(member, request, { user: ROOT, revision: machine.auth.revision });
    if (error !== undefined) throw new Error(`the password of root cannot be set: ${error}`);
  }
  let reported = '';
  while (!machine.auth.enabled) {
    const request = await nextRequest(machine.auth, password, hasher);
    if (closing.hasBegun || member.hasFailed) return;
    if (machine.auth.enabled) break;
    const error = await propose(member, request);
    if (error === undefined || machine.auth.enabled) continue;
    // Usually another member has just taken the same step.
    if (error !== reported) log.log('info', 'turning authentication on; retrying', { error });
    reported = error;
    await new Promise<void>((resolve) => void systemClock.setTimer(RETRY_MS, resolve));
  }
  if (resetRootPasswordAt === machine.auth.revision)
    await resetPassword(member, (await hasher.hash(password)).toBase64(), resetRootPasswordAt, log);
  if (await hasPassword(machine.auth, password, hasher)) {
    log.log('info', 'authentication is on, with the configured root password', {});
  } else {
    log.log(
      'warn',
      'authentication was already on, and root keeps its own password instead of the configured one',
      { 'to-replace-it': `--reset-root-password-at=${machine.auth.revision}` },
    );
  }
}
