/**
 * The user of a call: that of its token, in metadata `token` or else `authorization` (with or without `Bearer `); without a
 * token, the user whom the certificate of the connection names. With neither there is none, and permissions refuse the call
 * once auth is on.
 */
import type { AuthRefusal, Credentials } from '../../../auth/index.js';
import { authReason } from '../../../state-machine/index.js';
import { type ServerCall, Status, type StreamCall } from '../../../transport/index.js';
import { Reason, type Refusal } from '../../../wire/index.js';
import { type ApiContext, refuse } from '../context.js';

const BEARER = 'Bearer ';

export function tokenOf(call: ServerCall): string | undefined {
  const token = call.metadata('token') ?? call.metadata('authorization');
  return token?.startsWith(BEARER) === true ? token.slice(BEARER.length) : token;
}

/** By etcd's protocol a promotion is passed on with a token: the leader does not see the caller's certificate. */
export function withTokenForLeader(
  context: ApiContext,
  call: ServerCall,
  next: (token: string | undefined) => void,
): void {
  const { machine, member, logins } = context;
  const token = tokenOf(call);
  const isMissing =
    token === undefined && machine.auth.enabled && machine.protocol.usesEtcdFormat && !member.isLeader;
  const caller = isMissing ? certifiedCaller(context, call) : undefined;
  if (caller === undefined) return next(token);
  void logins
    .vouchFor(caller)
    .then((outcome) => (typeof outcome === 'string' ? next(outcome) : refuse(call, outcome)));
}

/** Decides about a change of the members that another member has passed on, with its caller's token. */
export function judgeAdmin(
  context: Pick<ApiContext, 'machine' | 'logins'>,
  token: string | undefined,
  done: (refusal: Refusal | undefined) => void,
): void {
  const { auth, permissions } = context.machine;
  if (!auth.enabled) return done(undefined);
  if (token === undefined) return done(authReason(permissions.admin(undefined)));
  context.logins.identify(token, (caller) => {
    done(caller === undefined ? Reason.INVALID_AUTH_TOKEN : authReason(permissions.admin(caller)));
  });
}

/**
 * The user whom the call's certificate names, with present permissions. Not for calls by a gateway: there the
 * certificate is the gateway's (etcd's rule, and its mark).
 */
export function certifiedCaller(context: ApiContext, call: ServerCall): Credentials | undefined {
  const user = call.certifiedName;
  if (user === undefined || call.metadata('grpcgateway-accept') !== undefined) return undefined;
  return { user, revision: context.machine.auth.revision };
}

/** Goes on once the caller is known; an invalid token ends the call. Without auth tokens do not count. */
export function identify(
  context: ApiContext,
  call: ServerCall,
  next: (caller: Credentials | undefined) => void,
): void {
  if (!context.machine.auth.enabled) return next(undefined);
  const token = tokenOf(call);
  if (token === undefined) return next(certifiedCaller(context, call));
  context.logins.identify(token, (caller) => {
    if (call.finished) return;
    if (caller === undefined) refuse(call, Reason.INVALID_AUTH_TOKEN);
    else next(caller);
  });
}

/** The caller, if that is known without waiting. Undefined says nothing: {@link identify} will. */
export function knownCaller(context: ApiContext, call: ServerCall): Credentials | undefined {
  const token = tokenOf(call);
  return token === undefined ? certifiedCaller(context, call) : context.logins.known(token);
}

/** The caller that a method needs: any, one with a name, or root. */
export type Needed = 'nothing' | 'user' | 'root';

export function refusalOf(
  context: ApiContext,
  caller: Credentials | undefined,
  needed: Needed,
): Refusal | undefined {
  const { permissions } = context.machine;
  if (needed === 'nothing') return undefined;
  return authReason(needed === 'user' ? permissions.anyUser(caller) : permissions.admin(caller));
}

const CODE_NAMES: Readonly<Record<number, string>> = {
  [Status.INVALID_ARGUMENT]: 'InvalidArgument',
  [Status.PERMISSION_DENIED]: 'PermissionDenied',
  [Status.UNAUTHENTICATED]: 'Unauthenticated',
};

/** Decides about a message of a stream whose token is known by now, see {@link whenTokenKnown}. */
export function refusalNow(
  context: ApiContext,
  call: ServerCall,
  ask: (caller: Credentials | undefined) => AuthRefusal | undefined,
): Refusal | undefined {
  if (!context.machine.auth.enabled) return undefined;
  const token = tokenOf(call);
  const caller = token === undefined ? certifiedCaller(context, call) : context.logins.known(token);
  if (token !== undefined && caller === undefined) return Reason.INVALID_AUTH_TOKEN;
  return authReason(ask(caller));
}

/** Why the caller may not watch, in the words of a Go error, which clients know; undefined if it may. */
export function watchRefusal(
  context: ApiContext,
  call: ServerCall,
  key: Uint8Array,
  rangeEnd: Uint8Array,
): string | undefined {
  const { permissions } = context.machine;
  const refusal = refusalNow(context, call, (caller) => permissions.range(caller, { key, rangeEnd }));
  if (refusal === undefined) return undefined;
  return `rpc error: code = ${CODE_NAMES[refusal.code] ?? 'Unknown'} desc = ${refusal.message}`;
}

/**
 * Holds a stream's messages back until its token is known, which may take a moment on the member that sees it first; then
 * `open` takes the stream over, and gets them. With an unknown token each request is refused by itself.
 */
export function whenTokenKnown(context: ApiContext, call: StreamCall, open: () => void): void {
  const token = context.machine.auth.enabled ? tokenOf(call) : undefined;
  if (token === undefined || context.logins.known(token) !== undefined) return open();
  const held: Uint8Array[] = [];
  let isCancelled = false;
  let isHalfClosed = false;
  call.onMessage = (message, start, end) => void held.push(message.slice(start, end));
  call.onHalfClose = () => {
    isHalfClosed = true;
  };
  call.onCancel = () => {
    isCancelled = true;
  };
  context.logins.identify(token, () => {
    if (isCancelled) return;
    open();
    for (const message of held) call.onMessage?.(message, 0, message.length);
    if (isHalfClosed) call.onHalfClose?.();
  });
}
