/**
 * Refuses the calls that a member cannot serve while its disk is stalled or it is cut off, so that their clients try another member.
 * Clients repeat even a write after this error, so a call gets it only before anything of it is proposed.
 */
import type { MethodHandler, ServerCall, ServiceTable, StreamCall } from '../../../rpc/transport/index.ts';
import { Reason } from '../../../rpc/wire/index.ts';
import { type CallKind, type Refused, STREAM_REFUSAL_DELAY_MS } from '../../server/index.ts';
import { type ApiContext, type ReadContext, refuse } from './context.ts';
import { KEEP_ALIVE, OBSERVE, type OpenEndedCalls, WAITS, WATCH } from './open-ended-calls.ts';

/**
 * Every call of these needs new entries. The services for keys and leases, and the list of members, also have calls that go on, and
 * check each one themselves.
 */
const DEPENDENT =
  /^\/(etcdserverpb\.(Auth\/|Cluster\/Member(?!List)|Maintenance\/(Alarm|Downgrade))|v3lockpb\.|v3electionpb\.)/;

const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';
const REPEATABLE = /^\/etcdserverpb\.(KV\/Range|Lease\/)/;

/** Clients open these again by themselves, if at all. */
const STREAMS = new Map<string, CallKind>([
  [WATCH, 'watch'],
  [KEEP_ALIVE, 'renewal'],
  [OBSERVE, 'observer'],
]);

function unaryKindOf({ path }: ServerCall): CallKind {
  if (path === AUTHENTICATE) return 'login';
  if (WAITS.includes(path)) return 'lock';
  return REPEATABLE.test(path) ? 'repeatable' : 'other';
}

const kindOf = (call: ServerCall): CallKind => STREAMS.get(call.path) ?? unaryKindOf(call);

/** The delay ends early once the member serves again, so that the client's next attempt comes soon. */
function refuseAfterDelay(
  { member }: ReadContext,
  call: ServerCall,
  refused: Refused,
  before?: () => void,
): void {
  const turningAway = member.turningAway!;
  const refusal = turningAway.count(refused);
  if (refused.delayMs === 0) return refuse(call, refusal);
  const wait = (leftMs: number): void => {
    const stepMs = Math.min(leftMs, STREAM_REFUSAL_DELAY_MS);
    member.clock.setTimer(stepMs, () => {
      if (leftMs > stepMs && !call.finished && (turningAway.isOn || !member.hasLeader))
        return wait(leftMs - stepMs);
      before?.();
      refuse(call, refusal);
    });
  };
  wait(refused.delayMs);
}

/** Returns true if the unary call, which needs new entries, has been refused or will be. */
export function isTurnedAway(context: ReadContext, call: ServerCall): boolean {
  const { turningAway, hasLeader } = context.member;
  // Every request comes this way, so a healthy member does without the table.
  if (turningAway === undefined || (hasLeader && !turningAway.isOn)) return false;
  const refused = turningAway.judge(call, unaryKindOf(call), 'new');
  if (refused !== undefined) refuseAfterDelay(context, call, refused);
  return refused !== undefined;
}

/** Returns true if the new stream has been refused or will be. */
export function isStreamTurnedAway(
  context: ApiContext,
  call: StreamCall,
  stage: 'new' | 'unidentified',
): boolean {
  const refused = context.member.turningAway.judge(call, kindOf(call), stage);
  if (refused === undefined) return false;
  // Only a new token shows that the client has just logged in at another member. One with a fixed token may know no other.
  const token = call.metadata('token')!;
  if (
    refused.keepsAway &&
    context.logins.known(token) === undefined &&
    context.member.turningAway.isNewToken(token, context.member.clock.now())
  )
    call.source?.keepAway?.();
  refuseAfterDelay(context, call, refused, () => refused.isUnprocessed && call.markUnprocessed?.());
  return true;
}

/** True if the stream must wait for the end of the outage, and may not even time out. */
export function isStreamHeld({ member }: ApiContext, call: StreamCall): boolean {
  return member.turningAway.holds(call, kindOf(call));
}

/** Returns the same services, with the checks before the methods that always need them. */
export function turningAway(context: ApiContext, services: ServiceTable): ServiceTable {
  const guard = (path: string, handler: MethodHandler): MethodHandler => {
    if (handler.kind === 'stream') {
      const { kind, handle } = handler;
      if (!STREAMS.has(path)) return handler;
      return { kind, handle: (call) => isStreamTurnedAway(context, call, 'new') || handle(call) };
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

/** Ends the open calls when the member begins to turn clients away, or has had no leader for long. `beforeEnd` tells watches where to resume. */
export function endCallsWhenTurningAway(
  context: ApiContext,
  open: OpenEndedCalls,
  beforeEnd: () => void,
): void {
  const { turningAway } = context.member;
  const endStreams = (): void =>
    open.endEach((call) => {
      const refused = STREAMS.has(call.path) ? turningAway.judge(call, kindOf(call), 'open') : undefined;
      if (refused?.keepsAway) call.source?.keepAway?.();
      return refused && turningAway.count(refused);
    });
  turningAway.onBegin.push(() => {
    beforeEnd();
    endStreams();
    for (const call of turningAway.waitingCalls() as ServerCall[]) {
      const refusal = call.finished ? undefined : turningAway.refusalOf(call, kindOf(call), 'waiting');
      if (refusal !== undefined) refuse(call, refusal);
    }
  });
  turningAway.onGiveUp = endStreams;
  turningAway.onStranded = () =>
    open.endEach((call) => (WAITS.includes(call.path) ? Reason.TIMEOUT : undefined));
}
