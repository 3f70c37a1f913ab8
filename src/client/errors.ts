/** Everything the client throws or rejects with. */
import { Status } from '../stdx/index.js';
import { type ErrorReason, reasonOf } from './reasons.js';

export interface ErrorDetails {
  /** Default: according to the message. */
  readonly reason?: ErrorReason;
  readonly mayHaveBeenDone?: boolean;
  readonly endpoint?: string | undefined;
  readonly cause?: unknown;
}

/**
 * A request failed, or the client cannot do what it was asked. `message` is the server's text (etcd's, as its other
 * clients know it), or says what went wrong on the way.
 */
export class EtcdError extends Error {
  override readonly name: string = 'EtcdError';
  /** gRPC status code. */
  readonly code: number;
  /** The kind of error, as a word that does not change between versions. */
  readonly reason: ErrorReason;
  /**
   * True if a write was sent and its fate is unknown: it may have been done, or may be done yet. Such writes are not
   * repeated by the client; read before you do.
   */
  readonly mayHaveBeenDone: boolean;
  /** The endpoint that answered, or was asked last. */
  readonly endpoint: string | undefined;

  constructor(code: number, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.reason = details.reason ?? reasonOf(code, message);
    this.mayHaveBeenDone = details.mayHaveBeenDone ?? false;
    this.endpoint = details.endpoint;
  }
}

/** The revisions that were asked for are compacted: read the present state and go on from there. */
export class CompactedError extends EtcdError {
  override readonly name = 'CompactedError';
  /** The first revision that can still be had. */
  readonly compactRevision: number;

  constructor(compactRevision: number, endpoint?: string) {
    super(Status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision has been compacted', {
      reason: 'COMPACTED',
      endpoint,
    });
    this.compactRevision = compactRevision;
  }
}

/** The caller's `AbortSignal` was aborted; `cause` is the signal's reason. */
export class CancelledError extends EtcdError {
  /** As with every other function that takes a signal. */
  override readonly name = 'AbortError';

  constructor(cause: unknown, mayHaveBeenDone = false) {
    super(Status.CANCELLED, 'the operation was aborted', { reason: 'CANCELLED', cause, mayHaveBeenDone });
  }
}

/** A key was not as the caller said (`ifRevision`), or a transaction met others again and again. Nothing was written. */
export class ConflictError extends EtcdError {
  override readonly name = 'ConflictError';

  constructor(message: string) {
    super(Status.ABORTED, message, { reason: 'CONFLICT' });
  }
}

/** A lease ended, or could not be kept alive in time; with it what it held: keys, locks, leadership. */
export class LeaseLostError extends EtcdError {
  override readonly name = 'LeaseLostError';
  readonly lease: bigint;

  constructor(lease: bigint, message: string) {
    super(Status.NOT_FOUND, message, { reason: 'LEASE_LOST' });
    this.lease = lease;
  }
}

/** A stored value is not what the codec takes. */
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

/** The deadline came before the request was sent. */
export function deadlineExceeded(): EtcdError {
  return new EtcdError(Status.DEADLINE_EXCEEDED, 'context deadline exceeded');
}

/** An option or argument that cannot be meant. */
export function invalidArgument(message: string): EtcdError {
  return new EtcdError(Status.INVALID_ARGUMENT, message, { reason: 'INVALID_ARGUMENT' });
}

/** True if an error is the client's, with this reason. */
export function hasReason(error: unknown, reason: ErrorReason): error is EtcdError {
  return error instanceof EtcdError && error.reason === reason;
}
