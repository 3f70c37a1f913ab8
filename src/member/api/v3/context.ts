/** The services' common parts. */
import type { LogSink, RefusalReason } from '../../../base/platform/index.ts';
import { type ByteWriter, MalformedError } from '../../../base/stdx/index.ts';
import { type ServerCall, Status } from '../../../rpc/transport/index.ts';
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import type { StateMachine } from '../../../store/state-machine/index.ts';
import { type Logins, type Member, overloaded } from '../../server/index.ts';
import type { Traffic } from '../fairness/traffic.ts';

export interface ApiOptions {
  readonly maxTxnOps: number;
  /** `X.Y.Z`: what Status and /version report. */
  readonly version: string;
}

/** What reads need. A standby has this much, but no member. */
export interface ReadContext {
  readonly member: Pick<
    Member,
    | 'isLearner'
    | 'hasLeader'
    | 'expectsLeader'
    | 'hasFailed'
    | 'readsAreLocal'
    | 'readBarrier'
    | 'header'
    | 'clock'
  > &
    Partial<Pick<Member, 'maintenance' | 'isStopped' | 'turningAway'>>;
  readonly machine: StateMachine;
  readonly logins: Logins;
  readonly options: ApiOptions;
  readonly traffic: Traffic;
  readonly log: LogSink;
  /** Responses are built here and copied out immediately. Nothing keeps it across event-loop iterations. */
  readonly scratch: ByteWriter;
}

export interface ApiContext extends ReadContext {
  readonly member: Member;
}

/** How much memory the scratch buffer may keep after a large response. */
const SCRATCH_BYTES_KEPT = 4 * 1024 * 1024;

/** Returns the scratch buffer, emptied. */
export function emptyScratch(context: ReadContext): ByteWriter {
  context.scratch.resetWithin(SCRATCH_BYTES_KEPT);
  return context.scratch;
}

/** A read in several steps begins again if this changes, which includes that auth is enabled. */
export function authRevisionOf({ machine: { auth } }: ReadContext): number {
  return auth.enabled ? auth.revision : -1;
}

export function refuse(call: ServerCall, refusal: Refusal): void {
  call.finish(refusal.code, refusal.message);
}

export function refuseOverloaded(context: ReadContext, call: ServerCall, reason: RefusalReason): void {
  refuse(call, overloaded(context.traffic.refusals, reason));
}

const LEARNER_UNAVAILABLE: Refusal = { ...Reason.NOT_FOR_LEARNER, code: Status.UNAVAILABLE };

/**
 * Returns a learner's error with the code that makes the client try another member. That is UNAVAILABLE, as in etcd 3.5,
 * except for etcd's Go client since 3.6, which states its version and looks for FAILED_PRECONDITION.
 */
export function learnerRefusal(call: ServerCall): Refusal {
  const [major = 0, minor = 0] = (call.metadata('client-api-version') ?? '').split('.').map(Number);
  return major > 3 || (major === 3 && minor >= 6) ? Reason.NOT_FOR_LEARNER : LEARNER_UNAVAILABLE;
}

export const RESPONSE_TOO_LONG: Refusal = {
  code: Status.RESOURCE_EXHAUSTED,
  message: 'grpc: trying to send message larger than max',
};

/** Returns the error for a response above `bytesMax`, a share of the member's memory. */
export function tooLongFor(bytesMax: number, advice = 'set a limit, or read fewer keys at once'): Refusal {
  const reason = `this member has memory for a response of ${bytesMax} bytes; ${advice}`;
  return { ...RESPONSE_TOO_LONG, message: `${RESPONSE_TOO_LONG.message} (${reason})` };
}

/** V8's errors for a response that no buffer can hold. The client asked for too much, and the member is healthy. */
const RESPONSE_TOO_LARGE = /Array buffer allocation failed|Invalid typed array length/;

/** Answers a request that cannot be decoded, as grpc-go does; rethrows what is not the client's fault. */
export function refuseMalformed(call: ServerCall, error: unknown): void {
  if (error instanceof RangeError && RESPONSE_TOO_LARGE.test(error.message)) {
    return refuse(call, RESPONSE_TOO_LONG);
  }
  if (!(error instanceof MalformedError)) throw error;
  call.finish(Status.INTERNAL, `grpc: error unmarshalling request: ${error.message}`);
}

/** Like {@link refuseMalformed}, for a stream message, for which grpc-go has a different text. */
export function refuseMalformedMessage(call: ServerCall, error: unknown): void {
  if (!(error instanceof MalformedError)) throw error;
  call.finish(Status.INTERNAL, `grpc: failed to unmarshal the received message: ${error.message}`);
}

/**
 * Runs the checks that precede any request, and returns false if the call was rejected. A learner serves only harmless
 * requests that may be stale (`servesLearner`). The metadata `hasleader: true` asks for an error while no leader is
 * known.
 */
export function admit(context: ReadContext, call: ServerCall, servesLearner = false): boolean {
  const { member } = context;
  if (member.hasFailed) {
    refuse(call, Reason.STOPPED);
    return false;
  }
  if (member.isLearner && !servesLearner) {
    refuse(call, learnerRefusal(call));
    return false;
  }
  if (member.hasLeader || call.metadata('hasleader') !== 'true' || member.expectsLeader) return true;
  refuse(call, Reason.NO_LEADER);
  return false;
}
