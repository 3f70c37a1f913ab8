/** Errors by class, so that callers can distinguish them. */

import { Status } from '../../base/stdx/index.ts';
import { hasReason, EtcdError as RequestError } from '../client/index.ts';

/** Marks errors after which a retry may succeed. */
export const RecoverableError: unique symbol = Symbol('RecoverableError');

export function isRecoverableError(error: Error): boolean {
  return RecoverableError in error;
}

/** The package was used in a way that it does not support. */
export class ClientRuntimeError extends Error {}

/** A method was called after the client was closed. */
export class ClientClosedError extends Error {
  constructor(namespace: string) {
    super(`Tried to call a ${namespace} method on etcd3, but the client was already closed`);
  }
}

/** The base class of gRPC errors. */
export class GRPCGenericError extends Error {}
export class GRPCProtocolError extends GRPCGenericError {}
export class GRPCInternalError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCCancelledError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCUnknownError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCInvalidArgumentError extends GRPCGenericError {}
export class GRPCDeadlineExceededError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCNotFoundError extends GRPCGenericError {}
export class GRPCAlreadyExistsError extends GRPCGenericError {}
/** The misspelling is that of the `etcd3` package. */
export class GRPCResourceExhastedError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCFailedPreconditionError extends GRPCGenericError {}
export class GRPCAbortedError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCNotImplementedError extends GRPCGenericError {}
export class GRPCOutOfRangeError extends GRPCGenericError {}
export class GRPCDataLossError extends GRPCGenericError {}
export class GRPCUnavailableError extends GRPCGenericError {
  [RecoverableError] = true;
}
export class GRPCUnauthenticatedError extends GRPCGenericError {}

/** An error from etcd that has no more specific class. */
export class EtcdError extends Error {}
/** The lease has expired or was revoked. */
export class EtcdLeaseInvalidError extends Error {
  constructor(leaseID: string) {
    super(`Lease ${leaseID} is expired or revoked`);
  }
}
export class EtcdRoleExistsError extends Error {}
export class EtcdUserExistsError extends Error {}
export class EtcdRoleNotGrantedError extends Error {}
export class EtcdRoleNotFoundError extends Error {}
export class EtcdUserNotFoundError extends Error {}
/** Another client holds the lock. */
export class EtcdLockFailedError extends Error {}
export class EtcdAuthenticationFailedError extends Error {}
export class EtcdInvalidAuthTokenError extends Error {}
export class EtcdPermissionDeniedError extends Error {}
export class EtcdWatchStreamEnded extends Error {
  constructor() {
    super('The etcd watch stream was unexpectedly ended');
  }
}
/** The campaign has ended. */
export class NotCampaigningError extends Error {}
/** A software transaction still had conflicts after its last retry. */
export class STMConflictError extends Error {
  constructor() {
    super('A conflict occurred executing the software transaction');
  }
}

type ErrorClass = new (message: string) => Error;

const BY_TEXT: readonly (readonly [string, ErrorClass])[] = [
  ['etcdserver: role name already exists', EtcdRoleExistsError],
  ['etcdserver: user name already exists', EtcdUserExistsError],
  ['etcdserver: role is not granted to the user', EtcdRoleNotGrantedError],
  ['etcdserver: role name not found', EtcdRoleNotFoundError],
  ['etcdserver: user name not found', EtcdUserNotFoundError],
  ['etcdserver: authentication failed, invalid user ID or password', EtcdAuthenticationFailedError],
  ['etcdserver: invalid auth token', EtcdInvalidAuthTokenError],
  ['etcdserver: permission denied', EtcdPermissionDeniedError],
  ['etcdserver: requested lease not found', EtcdLeaseInvalidError],
];

/** By gRPC's status code. */
const BY_CODE: Readonly<Record<number, ErrorClass>> = {
  [Status.CANCELLED]: GRPCCancelledError,
  [Status.UNKNOWN]: GRPCUnknownError,
  [Status.INVALID_ARGUMENT]: GRPCInvalidArgumentError,
  [Status.DEADLINE_EXCEEDED]: GRPCDeadlineExceededError,
  [Status.NOT_FOUND]: GRPCNotFoundError,
  [Status.ALREADY_EXISTS]: GRPCAlreadyExistsError,
  [Status.PERMISSION_DENIED]: EtcdPermissionDeniedError,
  [Status.RESOURCE_EXHAUSTED]: GRPCResourceExhastedError,
  [Status.FAILED_PRECONDITION]: GRPCFailedPreconditionError,
  [Status.ABORTED]: GRPCAbortedError,
  [Status.OUT_OF_RANGE]: GRPCOutOfRangeError,
  [Status.UNIMPLEMENTED]: GRPCNotImplementedError,
  [Status.INTERNAL]: GRPCInternalError,
  [Status.UNAVAILABLE]: GRPCUnavailableError,
  [Status.DATA_LOSS]: GRPCDataLossError,
  [Status.UNAUTHENTICATED]: GRPCUnauthenticatedError,
};

function classByText(message: string): ErrorClass | undefined {
  return BY_TEXT.find(([text]) => message.includes(text))?.[1];
}

/** Creates the error that corresponds to one of etcd's messages. */
export function castGrpcErrorMessage(message: string): Error {
  return new (classByText(message) ?? EtcdError)(message);
}

/** Converts a gRPC error to one of this package's classes. Errors of other classes are returned unchanged. */
export function castGrpcError<T extends Error>(error: T): Error {
  if (error.constructor !== Error) return error;
  const { message } = error;
  const { code } = error as { code?: unknown };
  const byCode = typeof code === 'number' ? BY_CODE[code] : undefined;
  const fallback = message.includes('etcdserver:') ? EtcdError : GRPCGenericError;
  const cast = new (classByText(message) ?? byCode ?? fallback)(message);
  cast.cause = error;
  return cast;
}

const CODE_NAMES = new Map(Object.entries(Status).map(([name, code]) => [code as number, name]));

/** The error for what our client rejects with; others are passed on. */
export function errorOf(error: unknown, service: string): Error {
  if (!(error instanceof RequestError)) return error as Error;
  if (hasReason(error, 'CLOSED')) return new ClientClosedError(service);
  const { code, message } = error;
  const text = `${code} ${CODE_NAMES.get(code) ?? 'UNKNOWN'}: ${message}`;
  const cast = castGrpcError(Object.assign(new Error(text), { code }));
  cast.cause = error;
  return cast;
}
