/** Everything the client throws or rejects with. */
import { Status } from '../../base/stdx/index.ts';
import { jsonOf } from './json.ts';
import { type ErrorReason, reasonOf } from './reasons.ts';

export interface ErrorDetails {
  /** Default: derived from the code and the message. */
  readonly reason?: ErrorReason;
  readonly mayHaveBeenDone?: boolean;
  readonly endpoint?: string | undefined;
  readonly cause?: unknown;
}

/** A program can contain several copies of the client. This mark names an error's class in all of them. */
const KIND = Symbol.for('quoin.errorKind');

type Marked = { readonly [KIND]?: string } | null | undefined;

/** The base class of all errors of the client. `message` is the server's text, or describes a failure on the way to it. */
export class EtcdError extends Error {
  override readonly name: string = 'EtcdError';
  /** The gRPC status code. */
  readonly code: number;
  /** The kind of error. Unlike messages, these names do not change between versions. */
  readonly reason: ErrorReason;
  /**
   * True if a write was sent and its outcome is unknown: it may have been applied, or may still be. The client does not
   * retry such a write. Read the key before you do.
   */
  readonly mayHaveBeenDone: boolean;
  /** The endpoint that responded, or the last one that was tried. */
  readonly endpoint: string | undefined;

  constructor(code: number, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.reason = details.reason ?? reasonOf(code, message);
    this.mayHaveBeenDone = details.mayHaveBeenDone ?? false;
    this.endpoint = details.endpoint;
  }

  /** The error's fields and its message, for loggers. */
  toJSON(): Record<string, unknown> {
    return jsonOf({ ...this, message: this.message });
  }
}

/** The requested revision has been compacted. Read the current state and continue from there. */
export class CompactedError extends EtcdError {
  override readonly name = 'CompactedError';
  /** The oldest revision that is still available. */
  readonly compactRevision: number;

  constructor(compactRevision: number, endpoint?: string) {
    super(Status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision has been compacted', {
      reason: 'COMPACTED',
      endpoint,
    });
    this.compactRevision = compactRevision;
  }
}

/** The caller's `AbortSignal` was aborted. `cause` is the signal's reason. */
export class CancelledError extends EtcdError {
  /** The same name as in Node.js's own functions that take a signal. */
  override readonly name = 'AbortError';

  constructor(cause: unknown, mayHaveBeenDone = false) {
    super(Status.CANCELLED, 'the operation was aborted', { reason: 'CANCELLED', cause, mayHaveBeenDone });
  }
}

/** A condition such as `ifRevision` did not hold, or a transaction kept conflicting with others. Nothing was written. */
export class ConflictError extends EtcdError {
  override readonly name = 'ConflictError';

  constructor(message: string) {
    super(Status.ABORTED, message, { reason: 'CONFLICT' });
  }
}

/** A lease expired, was revoked or could not be renewed in time; or a lock or leadership is no longer held. */
export class LeaseLostError extends EtcdError {
  override readonly name = 'LeaseLostError';
  /** The id of the lease. */
  readonly lease: bigint;

  constructor(lease: bigint, message: string) {
    super(Status.NOT_FOUND, message, { reason: 'LEASE_LOST' });
    this.lease = lease;
  }
}

/** The codec or schema cannot decode a stored value. */
export class InvalidValueError extends EtcdError {
  override readonly name = 'InvalidValueError';
  readonly key: string;

  constructor(key: string, message: string, cause?: unknown) {
    super(Status.DATA_LOSS, `value of ${JSON.stringify(key)}: ${message}`, {
      reason: 'INVALID_VALUE',
      cause,
    });
    this.key = key;
  }
}

const CLASSES = {
  EtcdError,
  CompactedError,
  CancelledError,
  ConflictError,
  LeaseLostError,
  InvalidValueError,
};
for (const [kind, errorClass] of Object.entries(CLASSES)) {
  Object.defineProperty(errorClass.prototype, KIND, { value: kind });
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    value(this: object, error: Marked): boolean {
      // A program's own subclass inherits this function.
      if (this !== errorClass) return Function.prototype[Symbol.hasInstance].call(this, error);
      return errorClass === EtcdError ? error?.[KIND] !== undefined : error?.[KIND] === kind;
    },
  });
}

/** The deadline passed before the request was sent. */
export function deadlineExceeded(cause?: EtcdError): EtcdError {
  const text = `context deadline exceeded${cause === undefined ? '' : `: ${cause.message}`}`;
  return new EtcdError(Status.DEADLINE_EXCEEDED, text, { cause });
}

/** An option or argument is wrong. Nothing was sent. */
export function invalidArgument(message: string, cause?: unknown): EtcdError {
  return new EtcdError(Status.INVALID_ARGUMENT, message, { reason: 'INVALID_ARGUMENT', cause });
}

/** True if `error` is an `EtcdError` with this reason. */
export function hasReason<R extends ErrorReason>(
  error: unknown,
  reason: R,
): error is EtcdError & { readonly reason: R; readonly stack: string } {
  // With `stack`, the type is narrower than `EtcdError` even if R is every reason. TypeScript would otherwise rule out all other errors.
  return error instanceof EtcdError && error.reason === reason;
}

/**
 * An error that arises in a socket's callback has only the client's own frames. Called in the `catch` of an async function,
 * this gives it the stack of the functions that await the result. Successful calls pay nothing for it.
 */
export function withCallerStack(error: unknown): unknown {
  const v8 = Error as { captureStackTrace?(error: object, above: unknown): void };
  if (error instanceof EtcdError) v8.captureStackTrace?.(error, withCallerStack);
  return error;
}

/** The cluster may have recovered by the next attempt. */
export function isTransient(error: unknown): error is EtcdError {
  if (!(error instanceof EtcdError) || error.reason === 'CLOSED' || error instanceof CancelledError)
    return false;
  return (
    error.mayHaveBeenDone ||
    error.code === Status.UNAVAILABLE ||
    error.code === Status.DEADLINE_EXCEEDED ||
    error.reason === 'TOO_MANY_REQUESTS' ||
    error.reason === 'AUTH_OLD_REVISION'
  );
}
