/**
 * Applies changes to users, roles and permissions. While auth is enabled only root may make them. The proposing member
 * has already hashed or checked any password, so applying an entry is deterministic.
 */

import { assert, decodeBase64, EMPTY_BYTES, encodeLossless } from '../../base/stdx/index.ts';
import {
  AS_OF_ENTRY,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
  PermissionType,
  Reason,
  type Refusal,
  RequestKind,
  TokenIssue,
} from '../../rpc/wire/index.ts';
import type { Access, AuthRefusal, AuthStore, Credentials } from '../auth/index.ts';
import { authReason } from './auth-reason.ts';

/** Keeps the authentication tokens, which are not part of the replicated state. */
export interface LoginListener {
  /** Called when an authentication request has been committed. Every member accepts the token from now on. */
  onLogin(token: string, user: string): void;
  /** The user was deleted or its password changed, which invalidates its tokens. */
  onUserChanged(user: string): void;
  /** Invalidates all tokens. */
  onAllEnded(): void;
}

export const NO_LOGINS: LoginListener = {
  onLogin: () => {},
  onUserChanged: () => {},
  onAllEnded: () => {},
};

export interface AuthEntry {
  readonly kind: RequestKind;
  readonly buf: Uint8Array;
  readonly start: number;
  readonly end: number;
  /** The log index that appears in the token, if the entry is an authentication request. */
  readonly index: number;
  readonly caller: Credentials | undefined;
  /** Called if the caller is not root. True if the change is to be made anyway. */
  readonly isCarriedOut?: () => boolean;
  /** The longest name that a new user or role may have. */
  readonly nameBytesMax: number;
}

export function isAuthKind(kind: RequestKind): boolean {
  return kind >= RequestKind.AUTH_ENABLE && kind <= RequestKind.AUTH_ROLE_REVOKE_PERMISSION;
}

/** Returns the token for an authentication request. Its random part was chosen when the request was proposed. */
export function loginToken(randomPart: string, index: number): string {
  return `${randomPart}.${index}`;
}

export function applyAuth(auth: AuthStore, logins: LoginListener, entry: AuthEntry): Refusal | undefined {
  if (entry.kind === RequestKind.AUTHENTICATE) return applyLogin(auth, logins, entry);
  const refusal = authReason(auth.checkAdmin(entry.caller));
  return refusal === undefined || entry.isCarriedOut?.() === true ? change(auth, logins, entry) : refusal;
}

/**
 * Authentication succeeds only if the auth revision is unchanged since the password was checked. Otherwise it is
 * retried.
 */
function applyLogin(auth: AuthStore, logins: LoginListener, entry: AuthEntry): Refusal | undefined {
  const { name, token, authRevision } = TokenIssue.decodeUnchecked(entry.buf, entry.start, entry.end);
  if (!auth.enabled) return Reason.AUTH_NOT_ENABLED;
  if (authRevision !== auth.revision && authRevision !== AS_OF_ENTRY) return Reason.AUTH_OLD_REVISION;
  if (auth.user(name) === undefined) return Reason.AUTH_FAILED;
  logins.onLogin(loginToken(token, entry.index), name);
  return undefined;
}

function change(auth: AuthStore, logins: LoginListener, entry: AuthEntry): Refusal | undefined {
  const { kind, buf, start, end } = entry;
  switch (kind) {
    case RequestKind.AUTH_ENABLE:
      return authReason(auth.enable());
    case RequestKind.AUTH_DISABLE:
      if (auth.enabled) logins.onAllEnded();
      auth.disable();
      return undefined;
    case RequestKind.AUTH_USER_ADD: {
      const { name, hashedPassword, options } = AuthUserAddRequest.decodeUnchecked(buf, start, end);
      if (encodeLossless(name).length > entry.nameBytesMax) return Reason.TOO_LARGE;
      const noPassword = options?.noPassword === true;
      const hash = noPassword ? EMPTY_BYTES : decodeBase64(hashedPassword);
      if (hash === undefined) return Reason.NO_PASSWORD_USER;
      return authReason(auth.addUser(name, hash, noPassword));
    }
    case RequestKind.AUTH_USER_DELETE: {
      const { name } = AuthUserDeleteRequest.decodeUnchecked(buf, start, end);
      return userChanged(logins, name, auth.deleteUser(name));
    }
    case RequestKind.AUTH_USER_CHANGE_PASSWORD: {
      const { name, hashedPassword } = AuthUserChangePasswordRequest.decodeUnchecked(buf, start, end);
      const user = auth.user(name);
      if (user === undefined) return Reason.USER_NOT_FOUND;
      // A user without a password logs in by certificate only.
      const hash = user.noPassword ? EMPTY_BYTES : decodeBase64(hashedPassword);
      if (hash === undefined) return Reason.NO_PASSWORD_USER;
      return userChanged(logins, name, auth.changePassword(name, hash));
    }
    case RequestKind.AUTH_USER_GRANT_ROLE: {
      const { user, role } = AuthUserGrantRoleRequest.decodeUnchecked(buf, start, end);
      return authReason(auth.grantRole(user, role));
    }
    case RequestKind.AUTH_USER_REVOKE_ROLE: {
      const { name, role } = AuthUserRevokeRoleRequest.decodeUnchecked(buf, start, end);
      return authReason(auth.revokeRole(name, role));
    }
    case RequestKind.AUTH_ROLE_ADD: {
      const { name } = AuthRoleAddRequest.decodeUnchecked(buf, start, end);
      return encodeLossless(name).length > entry.nameBytesMax
        ? Reason.TOO_LARGE
        : authReason(auth.addRole(name));
    }
    case RequestKind.AUTH_ROLE_DELETE:
      return authReason(auth.deleteRole(AuthRoleDeleteRequest.decodeUnchecked(buf, start, end).role));
    case RequestKind.AUTH_ROLE_GRANT_PERMISSION:
      return grantPermission(auth, AuthRoleGrantPermissionRequest.decodeUnchecked(buf.slice(start, end)));
    case RequestKind.AUTH_ROLE_REVOKE_PERMISSION: {
      const { role, key, rangeEnd } = AuthRoleRevokePermissionRequest.decodeUnchecked(buf, start, end);
      return authReason(auth.revokePermission(role, key, rangeEnd));
    }
    default:
      assert(false, 'the request changes users, roles or permissions');
  }
}

function userChanged(
  logins: LoginListener,
  name: string,
  refusal: AuthRefusal | undefined,
): Refusal | undefined {
  if (refusal === undefined) logins.onUserChanged(name);
  return authReason(refusal);
}

/** The request's key bytes are retained, so the caller must not reuse them. */
function grantPermission(auth: AuthStore, request: AuthRoleGrantPermissionRequest): Refusal | undefined {
  const { name, perm } = request;
  if (perm === undefined) return Reason.PERMISSION_NOT_GIVEN;
  return authReason(
    auth.grantPermission(name, { access: accessOf(perm.permType), key: perm.key, rangeEnd: perm.rangeEnd }),
  );
}

/** An unknown permission type grants nothing. */
export function accessOf(permType: number): Access {
  switch (permType) {
    case PermissionType.READ:
      return 'read';
    case PermissionType.WRITE:
      return 'write';
    case PermissionType.READWRITE:
      return 'readwrite';
    default:
      return 'none';
  }
}
