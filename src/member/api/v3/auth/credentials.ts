/**
 * Identifies the user of a call by its token, in the metadata `token` or else `authorization` (with or without `Bearer
 * `). Without a token, the user is the one named by the connection's certificate. With neither there is no user, and
 * the call is rejected while auth is enabled.
 */

import { type ServerCall, Status, type StreamCall } from '../../../../rpc/transport/index.ts';
import { Reason, type Refusal } from '../../../../rpc/wire/index.ts';
import type { AuthRefusal, AuthStore, Credentials } from '../../../../store/auth/index.ts';
import { authReason } from '../../../../store/state-machine/index.ts';
import type { IdentifyContinuation } from '../../../server/index.ts';
import { type ApiContext, type ReadContext, refuse } from '../context.ts';
import type { OpenEndedCalls } from '../open-ended-calls.ts';
import { isStreamHeld, isStreamTurnedAway, isTurnedAway } from '../turning-away.ts';
import { certifiedCaller, unlistedRefusal } from './certified-caller.ts';

const BEARER = 'Bearer ';

export function tokenOf(call: ServerCall): string | undefined {
  const token = call.metadata('token') ?? call.metadata('authorization');
  return token?.startsWith(BEARER) === true ? token.slice(BEARER.length) : token;
}

/**
 * A promotion is forwarded with a token, because the leader does not see the caller's
 * certificate.
 */
export function withTokenForLeader(
  context: ApiContext,
  call: ServerCall,
  next: (token: string | undefined) => void,
): void {
  const { machine, member, logins } = context;
  const token = tokenOf(call);
  const isMissing = token === undefined && machine.auth.enabled && !member.isLeader;
  const caller = isMissing ? certifiedCaller(context.machine.auth, call) : undefined;
  if (caller === undefined) return next(token);
  void logins
    .vouchFor(caller)
    .then((outcome) => (typeof outcome === 'string' ? next(outcome) : refuse(call, outcome)));
}

/** Authorizes a membership change that another member has forwarded with its caller's token. */
export function judgeAdmin(
  context: Pick<ApiContext, 'machine' | 'logins'>,
  token: string | undefined,
  done: (refusal: Refusal | undefined) => void,
): void {
  const { auth, permissions } = context.machine;
  if (!auth.enabled) return done(undefined);
  if (token === undefined) return done(authReason(permissions.admin(undefined)));
  context.logins.identify(token, (caller, doubt) => {
    done(caller === undefined ? (doubt ?? Reason.INVALID_AUTH_TOKEN) : authReason(permissions.admin(caller)));
  });
}

/**
 * Continues once the caller is identified. An invalid token ends the call. Tokens are ignored while auth is disabled.
 */
export function identify(
  context: ReadContext,
  call: ServerCall,
  next: (caller: Credentials | undefined) => void,
): void {
  if (!context.machine.auth.enabled) return next(undefined);
  const token = tokenOf(call);
  const known = callerNow(context, call, token);
  if (known !== undefined) return token !== undefined && call.finished ? undefined : next(known);
  if (isAnonymous(context, call, token)) return next(undefined);
  if (isAhead(context, token) && isTurnedAway(context, call)) return;
  call.enter?.('auth');
  resolve(context, call, token, (caller, doubt) => {
    call.enter?.('handle');
    if (caller !== undefined) next(caller);
    else refuse(call, doubt ?? Reason.INVALID_AUTH_TOKEN);
  });
}

function callerNow(
  context: ReadContext,
  call: ServerCall,
  token: string | undefined,
): Credentials | undefined {
  return token === undefined ? certifiedCaller(context.machine.auth, call) : context.logins.known(token);
}

/** For a call whose caller is not known: true if it has shown neither a token nor a certificate. */
function isAnonymous(context: ReadContext, call: ServerCall, token: string | undefined): boolean {
  return token === undefined && unlistedRefusal(context.machine.auth, call) === undefined;
}

/** True if an unknown token or certificate may be in an entry that this member has not applied yet. */
function isAhead(context: ReadContext, token: string | undefined): boolean {
  return token === undefined || context.logins.isAhead(token);
}

/** Continues unless the call ends while the member catches up. */
function resolve(
  context: ReadContext,
  call: ServerCall,
  token: string | undefined,
  next: IdentifyContinuation,
): void {
  const { auth } = context.machine;
  const waiting = context.member.turningAway?.waiting.add(call);
  const done: IdentifyContinuation = (caller, doubt) => {
    waiting?.delete(call);
    if (!call.finished) next(caller, doubt);
  };
  if (token !== undefined) return context.logins.identify(token, done);
  context.member.readBarrier((refusal) => {
    const caller = certifiedCaller(auth, call);
    done(caller, caller === undefined ? (refusal ?? unlistedRefusal(auth, call)) : undefined);
  });
}

/** Returns the caller if it is known without waiting. Undefined means that {@link identify} must decide. */
export function knownCaller(context: ReadContext, call: ServerCall): Credentials | undefined {
  return callerNow(context, call, tokenOf(call));
}

/** The caller that a method needs: any, one with a name, or root. */
export type Needed = 'nothing' | 'user' | 'root';

export function refusalOf(
  context: ReadContext,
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

/** Authorizes a message of a stream whose token is already resolved. See {@link whenTokenKnown}. */
export function refusalNow(
  context: ApiContext,
  call: ServerCall,
  ask: (caller: Credentials | undefined) => AuthRefusal | undefined,
): Refusal | undefined {
  if (!context.machine.auth.enabled) return undefined;
  const token = tokenOf(call);
  const caller = callerNow(context, call, token);
  if (token !== undefined && caller === undefined) return Reason.INVALID_AUTH_TOKEN;
  return authReason(ask(caller));
}

/** The text of a Go error, which clients expect in the `cancel_reason` of a watch. */
export function cancelReasonOf({ code, message }: Refusal): string {
  return `rpc error: code = ${CODE_NAMES[code] ?? 'Unknown'} desc = ${message}`;
}

/** Returns the `cancel_reason` if the caller may not watch, or else undefined. */
export function watchRefusal(
  context: ApiContext,
  call: ServerCall,
  key: Uint8Array,
  rangeEnd: Uint8Array,
): string | undefined {
  const { permissions } = context.machine;
  const refusal = refusalNow(context, call, (caller) => permissions.range(caller, { key, rangeEnd }));
  return refusal && cancelReasonOf(refusal);
}

/** The code makes clients open another stream, and the text makes them log in first. */
export const LOG_IN_AGAIN: Refusal = { code: Status.UNAVAILABLE, message: Reason.INVALID_AUTH_TOKEN.message };

/** The user for whom a stream was admitted. */
export interface StreamUser {
  readonly name: string;
  readonly serial: number | undefined;
}

export function streamUserOf(auth: AuthStore, name: string | undefined): StreamUser | undefined {
  return name === undefined ? undefined : { name, serial: auth.serialOf(name) };
}

/**
 * Checks that an open stream may still read an interval. Only the present roles of its user count, so it outlasts its
 * token, as in etcd. The client must authenticate again if it was admitted while auth was disabled, or if its user has
 * another password or was created again, because the old credentials may have been stolen.
 */
export function refusalOfOpenStream(
  auth: AuthStore,
  user: StreamUser | undefined,
  { key, rangeEnd }: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array },
): Refusal | undefined {
  if (!auth.enabled) return undefined;
  if (user === undefined) return LOG_IN_AGAIN;
  const refusal = authReason(auth.check({ user: user.name, revision: auth.revision }, 'read', key, rangeEnd));
  return refusal ?? (auth.serialOf(user.name) === user.serial ? undefined : LOG_IN_AGAIN);
}

/**
 * Holds back a stream's messages until its token or certificate is resolved, which may take a moment on a member that has not seen it
 * yet. `open` then takes over the stream and receives them. If the token is invalid, each request is rejected
 * separately.
 */
export function whenTokenKnown(context: ApiContext, call: StreamCall, open: () => void): void {
  if (!context.machine.auth.enabled) return open();
  const token = tokenOf(call);
  if (callerNow(context, call, token) !== undefined || isAnonymous(context, call, token)) return open();
  if (isAhead(context, token) && isStreamTurnedAway(context, call, 'unidentified')) return;
  call.pause();
  const onResolved: IdentifyContinuation = (_caller, doubt) => {
    if (doubt === Reason.TIMEOUT && isStreamHeld(context, call))
      return resolve(context, call, token, onResolved);
    if (doubt !== undefined) return refuse(call, doubt);
    open();
    call.resume();
  };
  resolve(context, call, token, onResolved);
}

/** The name of {@link knownCaller}, or undefined while authentication is off. */
export function knownUser(context: ReadContext, call: ServerCall): string | undefined {
  return context.machine.auth.enabled ? knownCaller(context, call)?.user : undefined;
}

/** Has the calls that outlast their check, such as watches, end when their certificate is withdrawn. */
export function endCallsOfWithdrawn({ machine: { auth } }: ReadContext, open: OpenEndedCalls): void {
  const refusalOf = (call: ServerCall) =>
    tokenOf(call) === undefined ? unlistedRefusal(auth, call) : undefined;
  auth.listeners.add({ onAuthChange: () => (auth.enabled ? open.endEach(refusalOf) : undefined) });
}
