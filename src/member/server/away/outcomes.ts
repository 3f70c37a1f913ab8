/**
 * Says what a call gets from a member that cannot serve (docs/decisions/0025-a-broken-link.md). `api/v3/turning-away.table.txt` lists
 * every case. Clients repeat even a write after they were sent away, so this is asked only before anything of a call is proposed.
 */
import { Reason, type Refusal } from '../../../rpc/wire/index.ts';
import type { Absence } from './leader-contact.ts';
import {
  HUNG_DISK_DELAY_MS_MAX,
  PATIENT_CALL_MS,
  PATIENT_DELAY_MS_MAX,
  PATIENT_DELAY_SHARE,
  REFUSAL_DELAY_MS_MAX,
  REFUSAL_DELAY_SHARE,
  STREAM_REFUSAL_DELAY_MS,
} from './limits.ts';
import { type Client, movesOn, movesWatches } from './moving-clients.ts';

/** Clients know this error as DISK_STALLED, whatever its cause. */
export const TRY_ANOTHER_MEMBER: Refusal = Reason.DISK_STALLED;

export interface MemberState {
  readonly absence: Absence;
  /** For how long the member has had no contact with a leader. */
  readonly silentMs: number;
  /** See {@link LeaderContact.hasGivenUp}. */
  readonly hasGivenUp: boolean;
  /** True if the member can no longer hide a stall of its disk. */
  readonly isStalled: boolean;
  /** True once the member has ended the open streams in this outage, which lasts until it serves again. */
  readonly hasSentAway: boolean;
  readonly isLearner: boolean;
  /** True if some member sends no clients away when it is cut off, as etcd does not. */
  readonly isMixed: boolean;
}

/** The Go client also repeats a `repeatable` call after a timeout, so it outlasts a long outage in etcd. A `lock` waits for its turn. */
export type CallKind = 'watch' | 'renewal' | 'observer' | 'login' | 'repeatable' | 'lock' | 'other';

/**
 * How far a call has come:
 * - `new`: it has just arrived. A unary call is judged only if it needs new entries.
 * - `unidentified`: it is a stream whose token the member has not applied yet.
 * - `queued`: it is a write that has not been proposed.
 * - `waiting`: it waits for the leader, as for a read index.
 * - `open`: it is a stream that is being served.
 * - `loading`: it needs a record whose load hangs, and there are other members.
 */
export type Stage = 'new' | 'unidentified' | 'queued' | 'waiting' | 'open' | 'loading';

export interface Call {
  readonly kind: CallKind;
  readonly stage: Stage;
  readonly requiresLeader: boolean;
  readonly timeoutMs: number;
}

export interface Refused {
  readonly refusal: Refusal;
  readonly delayMs: number;
  /** True if the stream ends with REFUSED_STREAM, after which gRPC itself tries the next endpoint. */
  readonly isUnprocessed?: boolean;
  /** True if the client must be kept from connecting for a moment, so that only its other endpoints have a turn. */
  readonly keepsAway?: boolean;
}

/** After `serve` and `wait`, the call goes on as in etcd, where one that requires a leader is not admitted without one. */
export type Outcome = 'serve' | 'wait' | Refused;

const NO_LEADER: Refused = { refusal: Reason.NO_LEADER, delayMs: 0 };
const AWAY: Refused = { refusal: TRY_ANOTHER_MEMBER, delayMs: 0 };

export const isStream = (kind: CallKind): boolean =>
  kind === 'watch' || kind === 'renewal' || kind === 'observer';

const isCutOff = ({ absence }: MemberState): boolean => absence === 'cut-off' || absence === 'long-cut-off';

export function outcomeOf(state: MemberState, client: Client, call: Call): Outcome {
  const { kind, stage } = call;
  if (isHeld(state, client, call)) return 'wait';
  if (stage === 'loading') return hungLoad(client, call);
  if (state.absence === 'none' && !state.isStalled && !state.hasGivenUp) return 'serve';
  // After a cut, the contact may return at any moment, so the clients that are not known to move on wait.
  const isMoved = isCutOff(state) && movesOn(client);
  const isRefused = state.isStalled || isMoved;
  switch (stage) {
    case 'new':
      if (isStream(kind))
        return refusesStream(state, client, call) ? streamAway(state, client, call) : 'wait';
      if (isLoginForStream(state, client, call)) return awayAfter(REFUSAL_DELAY_MS_MAX, call);
      return isRefused ? unaryAway(state, client, call) : 'wait';
    case 'unidentified':
      return isRefused ? streamAway(state, client, call) : 'wait';
    case 'queued':
      return isRefused ? AWAY : 'wait';
    case 'waiting':
      // Nothing could delete the key of a lock, and no client opens an observer again.
      return isMoved && kind !== 'lock' && kind !== 'observer' ? AWAY : 'wait';
    case 'open':
      if (state.hasGivenUp && call.requiresLeader) return NO_LEADER;
      if (!endsStream(state, client, call)) return 'wait';
      // If such a watch came back, it would stay for the whole outage.
      return { ...AWAY, keepsAway: isEndedOnce(client, call) };
  }
}

/** jetcd reports each error and then resumes the watch. A listener that opens a new one therefore doubles the watchers each time. */
function isEndedOnce(client: Client, call: Call): boolean {
  return client.kind === 'jetcd' && call.kind === 'watch' && !call.requiresLeader;
}

export function isHeld({ hasSentAway }: MemberState, client: Client, call: Call): boolean {
  return hasSentAway && isEndedOnce(client, call);
}

function awayAfter(delayMs: number, { timeoutMs }: Call): Refused {
  return { ...AWAY, delayMs: Math.ceil(Math.min(delayMs, timeoutMs * REFUSAL_DELAY_SHARE)) };
}

/** No other member may serve either, and etcd's Go client limits its attempts. Ours only has a deadline. */
function unaryAway(state: MemberState, client: Client, call: Call): Refused {
  if (!isCutOff(state)) return AWAY;
  if (call.requiresLeader) return NO_LEADER;
  if (client.kind !== 'go') return AWAY;
  const isPatient = call.kind === 'repeatable' && call.timeoutMs > PATIENT_CALL_MS;
  const patientMs = isPatient ? Math.min(state.silentMs * PATIENT_DELAY_SHARE, PATIENT_DELAY_MS_MAX) : 0;
  return awayAfter(Math.max(patientMs, REFUSAL_DELAY_MS_MAX), call);
}

/** The Go client's login before a stream requires a leader if the stream does, and `no leader` would end that stream for good. */
function isLoginForStream({ absence }: MemberState, client: Client, call: Call): boolean {
  const isRecent = absence === 'leaderless' || absence === 'cut-off';
  return isRecent && call.kind === 'login' && call.requiresLeader && client.kind === 'go';
}

/** The refusal is delayed, because some clients open the next stream without a pause. */
function streamAway(state: MemberState, client: Client, call: Call): Refused {
  const renewsAfterLogin = client.logsIn && call.kind === 'renewal';
  if (state.absence === 'long-cut-off' && call.requiresLeader && !renewsAfterLogin) return NO_LEADER;
  const delayMs = movesWatches(client) ? STREAM_REFUSAL_DELAY_MS : REFUSAL_DELAY_MS_MAX;
  // With two endpoints, the turn after a login would always be this member's. gRPC repeats any stream but that of the Go client's `KeepAlive`.
  const keepsAway = renewsAfterLogin && client.kind === 'go' && (state.isStalled || isCutOff(state));
  return { ...awayAfter(delayMs, call), isUnprocessed: client.logsIn, keepsAway };
}

/** `no leader` would end a stream for good, although the member may be about to find that it is cut off. */
function refusesStream(state: MemberState, client: Client, call: Call): boolean {
  if (state.isLearner) return false;
  if (endsStream(state, client, call)) return true;
  return state.absence === 'leaderless' && call.requiresLeader && leavesWithoutLeader(state, client, call);
}

/** Any other stream stays open, because its client would come back at once, or never. */
function endsStream(state: MemberState, client: Client, call: Call): boolean {
  if (isCutOff(state) && leavesWithoutLeader(state, client, call)) return true;
  return state.isStalled && leavesStalledDisk(client, call);
}

/** A login that times out at a member which sends nobody away would end the watch for good. */
function leavesWithoutLeader({ isMixed }: MemberState, client: Client, call: Call): boolean {
  return isResumed(client, call) && !(call.kind === 'watch' && client.logsIn && isMixed);
}

function leavesStalledDisk(client: Client, call: Call): boolean {
  return call.kind !== 'renewal' && (isResumed(client, call) || call.requiresLeader);
}

/** True if the client opens this stream again at another member. No client is known to do that for an election's observer. */
function isResumed(client: Client, { kind }: Call): boolean {
  return kind === 'watch' ? movesWatches(client) : kind === 'renewal' && movesOn(client);
}

/** The disks of all members may hang together, and etcd's Go client would use up its attempts within two seconds. */
function hungLoad(client: Client, call: Call): Outcome {
  if (isStream(call.kind)) return leavesStalledDisk(client, call) ? AWAY : 'wait';
  return client.kind === 'go' ? awayAfter(HUNG_DISK_DELAY_MS_MAX, call) : AWAY;
}
