import type { ServerCall } from '../../../rpc/transport/index.ts';
import { Reason, type Refusal, RequestKind } from '../../../rpc/wire/index.ts';
import type { Credentials } from '../../../store/auth/index.ts';
import { authReason, contestedProposal } from '../../../store/state-machine/index.ts';
import { overloaded, type Waiter } from '../../server/index.ts';
import {
  READ_BYTES_PER_COST,
  SMALL_RESPONSE_BYTES,
  WRITE_COST,
  WRITTEN_BYTES_PER_COST,
} from '../fairness/limits.ts';
import type { Share } from '../fairness/shares.ts';
import { TXN_COPIES } from '../fairness/traffic.ts';
import { identify } from './auth/credentials.ts';
import { type ApiContext, refuse, refuseOverloaded } from './context.ts';
import { isTurnedAway } from './turning-away.ts';
import { whenReadable } from './when-readable.ts';

/** etcd's log checks no permission for compactions and lease grants, so their proposer must. */
export function refusalBefore(
  { machine }: ApiContext,
  kind: RequestKind,
  caller: Credentials | undefined,
): Refusal | undefined {
  if (kind === RequestKind.COMPACTION) return authReason(machine.permissions.admin(caller));
  return kind === RequestKind.LEASE_GRANT ? authReason(machine.permissions.anyUser(caller)) : undefined;
}

/** What a write takes beyond its own bytes. See `fairness/limits.ts`. */
export interface WriteTerms {
  readonly cost: number;
  readonly responseBytes: number;
  /** Receives the response instead of the call. Such a write does not wait for its turn. */
  readonly waiter?: Waiter;
}

const PLAIN: WriteTerms = { cost: 0, responseBytes: 0 };

interface Write {
  readonly call: ServerCall;
  readonly kind: RequestKind;
  readonly buf: Uint8Array;
  readonly start: number;
  readonly end: number;
  readonly terms: WriteTerms;
}

/** Proposes the request in `buf[start, end)` on behalf of the caller. What it may do is mostly decided when it is applied. */
export function propose(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  buf: Uint8Array,
  start: number,
  end: number,
  terms = PLAIN,
): void {
  const { machine } = context;
  const write = { call, kind, buf, start, end, terms };
  context.member.abandoned.noteRequest(call, end - start);
  if (machine.auth.enabled) return proposeAsCaller(context, write);
  const refusal = contestedProposal(machine, kind, undefined, buf, start, end);
  if (refusal === undefined) proposeInTurn(context, write, undefined);
  else refuse(call, refusal);
}

// Closures have their own functions, because V8 allocates captured variables on entry, whichever branch is taken.

function proposeAsCaller(context: ApiContext, write: Write): void {
  const { call, kind, buf, start, end } = write;
  identify(context, call, (caller) => {
    const refusal = refusalBefore(context, kind, caller);
    if (refusal !== undefined) refuse(call, refusal);
    else if (contestedProposal(context.machine, kind, caller, buf, start, end) === undefined) {
      proposeInTurn(context, write, caller);
    } else proposeIfAllowedNow(context, write);
  });
}

/** The permission that is missing may have been granted in an entry that this member has not applied yet. */
function proposeIfAllowedNow(context: ApiContext, write: Write): void {
  const { call, kind, buf, start, end } = write;
  whenReadable(context, call, false, (caller) => {
    const refusal = contestedProposal(context.machine, kind, caller, buf, start, end);
    if (refusal === undefined) proposeInTurn(context, write, caller);
    else refuse(call, refusal);
  });
}

function proposeInTurn(context: ApiContext, write: Write, caller: Credentials | undefined): void {
  const { call, kind, buf, start, end, terms } = write;
  const { member, traffic } = context;
  if (isTurnedAway(context, call)) return;
  if (terms.waiter !== undefined) return member.propose(kind, buf, start, end, terms.waiter, caller);
  const share = traffic.shares.of(call, caller?.user);
  if (call.source?.refusesWrites === true) {
    traffic.shares.noteRefused(share);
    return refuseOverloaded(context, call, 'stalled-writes');
  }
  const claim =
    terms.responseBytes > SMALL_RESPONSE_BYTES
      ? Math.min(terms.responseBytes * TXN_COPIES, traffic.rangeBytesMax)
      : 0;
  if (claim > 0 && !traffic.responses.claim(call, claim))
    return waitForMemory(context, write, caller, share, claim);
  const cost = Math.ceil(
    WRITE_COST +
      terms.cost +
      (end - start) / WRITTEN_BYTES_PER_COST +
      terms.responseBytes / READ_BYTES_PER_COST,
  );
  if (traffic.writes.admits(share, cost))
    member.propose(kind, buf, start, end, traffic.writes.pass(call, share, cost), caller);
  else waitForTurn(context, write, caller, share, cost);
}

function waitForMemory(
  context: ApiContext,
  write: Write,
  caller: Credentials | undefined,
  share: Share,
  bytes: number,
): void {
  const run = (): void => proposeInTurn(context, write, caller);
  const { call, start, end } = write;
  const deadline = context.member.abandoned.deadlineOf(call);
  context.traffic.responses.wait(share, { call, requestBytes: end - start, deadline, bytes, run });
}

function waitForTurn(
  { member, traffic: { writes, shares, refusals } }: ApiContext,
  { call, kind, buf, start, end }: Write,
  caller: Credentials | undefined,
  share: Share,
  cost: number,
): void {
  const run = (): void => {
    member.turningAway.waiting.delete(call);
    const waiter = writes.pass(call, share, cost);
    // Unlike a timeout, this error tells the client that the write is safe to repeat.
    if (member.hasLeader && member.abandoned.refusalOf(call, member.clock.now()) === Reason.TIMEOUT) {
      const { code, message } = overloaded(refusals, 'write-queue');
      shares.noteRefused(share);
      waiter.finish(code, message);
      return;
    }
    const { turningAway } = member;
    const refusal = turningAway.isOn ? turningAway.refusalOf(call, 'other', 'queued') : undefined;
    if (refusal === undefined) member.propose(kind, buf, start, end, waiter, caller);
    else waiter.finish(refusal.code, refusal.message);
  };
  member.turningAway.waiting.add(call);
  writes.wait(share, { call, requestBytes: end - start, deadline: member.abandoned.deadlineOf(call), run });
}
