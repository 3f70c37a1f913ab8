/**
 * Refuses the calls that a member cannot serve while its disk is stalled or it is cut off, so that their clients try another member.
 * Clients repeat even a write after this error, so a call gets it only before anything of it is proposed.
 */
import type { MethodHandler, ServerCall, ServiceTable, StreamCall } from '../../../rpc/transport/index.ts';
import { Reason } from '../../../rpc/wire/index.ts';
import { isOwnClient, movesOn, movesWatches } from '../../server/index.ts';
import { type ApiContext, type ReadContext, refuse } from './context.ts';
import {
  PATIENT_CALL_MS,
  PATIENT_DELAY_MS_MAX,
  PATIENT_DELAY_SHARE,
  REFUSAL_DELAY_MS_MAX,
  REFUSAL_DELAY_SHARE,
  STREAM_REFUSAL_DELAY_MS,
} from './limits.ts';
import { KEEP_ALIVE, OBSERVE, type OpenEndedCalls, WAITS, WATCH } from './open-ended-calls.ts';

/**
 * Every call of these needs new entries. The services for keys and leases, and the list of members, also have calls that go on, and
 * check each one themselves.
 */
const DEPENDENT =
  /^\/(etcdserverpb\.(Auth\/|Cluster\/Member(?!List)|Maintenance\/(Alarm|Downgrade))|v3lockpb\.|v3electionpb\.)/;

const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';

/** Clients open these again by themselves, if at all. */
const STREAMS = [WATCH, OBSERVE, KEEP_ALIVE];

const requiresLeader = (call: ServerCall): boolean => call.metadata('hasleader') === 'true';
export const isGoClient = (call: ServerCall): boolean => movesOn(call) && !isOwnClient(call);

/** True if the client opens this stream again at another member. No client is known to do that for an election's observer. */
const isResumed = (call: ServerCall): boolean =>
  call.path === WATCH ? movesWatches(call) : call.path === KEEP_ALIVE && movesOn(call);

/** etcd's Go client logs in before each stream. */
const logsInFor = (stream: ServerCall): boolean =>
  stream.metadata('token') !== undefined &&
  stream.metadata('user-agent')?.includes('grpc-go/') === true &&
  movesOn(stream);

/** A login that times out at a member which sends nobody away would end the watch for good. */
function leavesWithoutLeader({ member }: ApiContext, stream: ServerCall): boolean {
  return isResumed(stream) && !(stream.path === WATCH && logsInFor(stream) && member.turningAway.isMixed);
}

/** True if the member has lost its leader, and may be about to find that it is cut off. */
const isLeaderless = ({ member }: ReadContext): boolean =>
  !member.hasLeader && !member.expectsLeader && member.turningAway?.mayBeCutOff === true;

/** The calls that the Go client also repeats after a timeout, and that therefore outlast a long outage in etcd. */
const REPEATABLE = /^\/etcdserverpb\.(KV\/Range|Lease\/)/;

/** No other member may serve either, and etcd's Go client limits its attempts. Ours only has a deadline. */
function cutOffDelayOf({ member }: ReadContext, call: ServerCall): number {
  if (!isGoClient(call)) return 0;
  if (call.timeoutMs <= PATIENT_CALL_MS || !REPEATABLE.test(call.path)) return REFUSAL_DELAY_MS_MAX;
  const delayMs = member.turningAway!.silentMs * PATIENT_DELAY_SHARE;
  return Math.min(Math.max(delayMs, REFUSAL_DELAY_MS_MAX), PATIENT_DELAY_MS_MAX);
}

/** The Go client's login before a stream requires a leader if the stream does, and `no leader` would end that stream for good. */
function isLoginForStream(context: ReadContext, call: ServerCall): boolean {
  if (call.path !== AUTHENTICATE || !requiresLeader(call) || !isGoClient(call)) return false;
  return isLeaderless(context) && context.member.turningAway?.isLongCutOff === false;
}

/** The delay ends early once the member serves again, so that the client's next attempt comes soon. */
function refuseAfter({ member }: ReadContext, call: ServerCall, delayMs: number, before?: () => void): void {
  const turningAway = member.turningAway!;
  const refusal = turningAway.refusal();
  if (delayMs === 0) return refuse(call, refusal);
  const wait = (leftMs: number): void => {
    const stepMs = Math.min(leftMs, STREAM_REFUSAL_DELAY_MS);
    member.clock.setTimer(stepMs, () => {
      if (leftMs > stepMs && !call.finished && (turningAway.isOn || !member.hasLeader))
        return wait(leftMs - stepMs);
      before?.();
      refuse(call, refusal);
    });
  };
  wait(Math.ceil(Math.min(delayMs, call.timeoutMs * REFUSAL_DELAY_SHARE)));
}

/** Returns true if the unary call, which needs new entries, has been refused or will be. */
export function isTurnedAway(context: ReadContext, call: ServerCall): boolean {
  const { turningAway } = context.member;
  if (isLoginForStream(context, call)) refuseAfter(context, call, REFUSAL_DELAY_MS_MAX);
  else if (turningAway?.refuses(call) !== true) return false;
  else if (turningAway.isCutOff && requiresLeader(call)) refuse(call, Reason.NO_LEADER);
  else refuseAfter(context, call, turningAway.isCutOff ? cutOffDelayOf(context, call) : 0);
  return true;
}

/** Refuses a new stream, after a delay, because some clients open the next one without a pause. */
export function turnStreamAway(context: ReadContext, call: StreamCall): void {
  const { member } = context;
  // With two endpoints, the turn after a login is always this member's. After REFUSED_STREAM, gRPC itself tries the next endpoint.
  const isRepeated = logsInFor(call);
  if (member.turningAway?.isLongCutOff && requiresLeader(call) && !(isRepeated && call.path === KEEP_ALIVE))
    return refuse(call, Reason.NO_LEADER);
  const delayMs = movesWatches(call) ? STREAM_REFUSAL_DELAY_MS : REFUSAL_DELAY_MS_MAX;
  refuseAfter(context, call, delayMs, () => isRepeated && call.markUnprocessed?.());
}

/** Any other stream stays open, because its client would come back at once, or never. */
function endsStream(context: ApiContext, call: ServerCall): boolean {
  const { turningAway } = context.member;
  if (turningAway.isCutOff && leavesWithoutLeader(context, call)) return true;
  return turningAway.cause === 'disk' && leavesStalledDisk(call);
}

export function leavesStalledDisk(stream: ServerCall): boolean {
  return stream.path !== KEEP_ALIVE && (isResumed(stream) || requiresLeader(stream));
}

/** `no leader` would end a stream for good, although the member may be about to find that it is cut off. */
function refusesStream(context: ApiContext, call: ServerCall): boolean {
  if (context.member.isLearner) return false;
  return (
    endsStream(context, call) ||
    (isLeaderless(context) && requiresLeader(call) && leavesWithoutLeader(context, call))
  );
}

/** Returns the same services, with the checks before the methods that always need them. */
export function turningAway(context: ApiContext, services: ServiceTable): ServiceTable {
  const guard = (path: string, handler: MethodHandler): MethodHandler => {
    if (handler.kind === 'stream') {
      const { kind, handle } = handler;
      if (!STREAMS.includes(path)) return handler;
      return {
        kind,
        handle: (call) => (refusesStream(context, call) ? turnStreamAway(context, call) : handle(call)),
      };
    }
    const { kind, handle } = handler;
    if (!DEPENDENT.test(path)) return handler;
    return {
      kind,
      handle: (call, buf, start, end) => isTurnedAway(context, call) || handle(call, buf, start, end),
    };
  };
  return new Map([...services].map(([path, handler]) => [path, guard(path, handler)]));
}

/** Ends the open calls when the member begins to turn clients away. `beforeEnd` tells watches where to resume. */
export function endCallsWhenTurningAway(
  context: ApiContext,
  open: OpenEndedCalls,
  beforeEnd: () => void,
): void {
  const { turningAway } = context.member;
  const refusal = () => turningAway.refusal();
  turningAway.onBegin.push(() => {
    beforeEnd();
    open.endEach((call) => STREAMS.includes(call.path) && endsStream(context, call), refusal);
    if (!turningAway.isCutOff) return;
    // A wait for a lock goes on, because nothing could delete its key.
    for (const call of turningAway.waitingCalls() as ServerCall[])
      if (!call.finished && movesOn(call) && call.path !== OBSERVE && !WAITS.includes(call.path))
        refuse(call, refusal());
  });
  turningAway.onStranded = () =>
    open.endEach(
      (call) => WAITS.includes(call.path),
      () => Reason.TIMEOUT,
    );
}
