/** The meaning of a failed attempt: whether the request may be made again, and whether it may have been done. */
import { Status } from '../../../base/stdx/index.ts';
import type { ErrorReason } from '../reasons.ts';

export type NextStep = 'retry' | 'log-in' | 'give-up';

/** The server refused before it began: the same request may succeed later, or at another member. */
const UNBEGUN: ReadonlySet<ErrorReason> = new Set<ErrorReason>([
  'NO_LEADER',
  'NOT_FOR_LEARNER',
  'TOO_MANY_REQUESTS',
  'DISK_STALLED',
]);

/** A new token may help. A client that connected before auth was enabled has none, and gets `USER_EMPTY`. */
export const NEEDS_LOGIN: ReadonlySet<ErrorReason> = new Set<ErrorReason>([
  'INVALID_AUTH_TOKEN',
  'AUTH_OLD_REVISION',
  'USER_EMPTY',
]);

/** The server gave up while the request was on its way through the cluster. */
const UNDECIDED: ReadonlySet<ErrorReason> = new Set<ErrorReason>([
  'TIMEOUT',
  'TIMEOUT_LEADER_FAILED',
  'TIMEOUT_CONNECTION_LOST',
  'TIMEOUT_TRANSFER',
  'TIMEOUT_APPLIED_INDEX',
  'LEADER_CHANGED',
  'STOPPED',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
  'CONNECTION_LOST',
]);

/** Codes that stand for a decision, whatever the text. */
const DECIDED: ReadonlySet<number> = new Set([
  Status.INVALID_ARGUMENT,
  Status.NOT_FOUND,
  Status.ALREADY_EXISTS,
  Status.PERMISSION_DENIED,
  Status.FAILED_PRECONDITION,
  Status.OUT_OF_RANGE,
  Status.UNIMPLEMENTED,
  Status.UNAUTHENTICATED,
]);

export interface Failure {
  readonly code: number;
  readonly reason: ErrorReason;
  /** The transport knows that the server has not begun it. */
  readonly untouched: boolean;
}

export function nextStep(failure: Failure, isRepeatable: boolean, canLogIn: boolean): NextStep {
  const { code, reason, untouched } = failure;
  if (NEEDS_LOGIN.has(reason)) return canLogIn ? 'log-in' : 'give-up';
  if (reason === 'DEADLINE_EXCEEDED' || reason === 'CANCELLED') return 'give-up';
  if (untouched || UNBEGUN.has(reason)) return 'retry';
  return isRepeatable && (code === Status.UNAVAILABLE || UNDECIDED.has(reason)) ? 'retry' : 'give-up';
}

/** Of a write that failed so. */
export function mayHaveBeenDone({ code, reason, untouched }: Failure): boolean {
  if (untouched || UNBEGUN.has(reason) || DECIDED.has(code)) return false;
  return UNDECIDED.has(reason) || reason === 'OTHER';
}

/** The member will refuse others, too: leave it alone for a while. */
export function isMemberUnfit(reason: ErrorReason): boolean {
  return (
    reason === 'NO_LEADER' ||
    reason === 'NOT_FOR_LEARNER' ||
    reason === 'STOPPED' ||
    reason === 'DISK_STALLED'
  );
}
