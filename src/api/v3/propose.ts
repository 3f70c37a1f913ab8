import type { Credentials } from '../../auth/index.js';
import type { Waiter } from '../../server/index.js';
import { authReason, contestedProposal } from '../../state-machine/index.js';
import type { ServerCall } from '../../transport/index.js';
import { type Refusal, RequestKind } from '../../wire/index.js';
import { identify } from './auth/credentials.js';
import { type ApiContext, refuse } from './context.js';
import { whenReadable } from './when-readable.js';

/** etcd's log checks no permission for compactions and lease grants, so their proposer must. */
export function refusalBefore(
  { machine }: ApiContext,
  kind: RequestKind,
  caller: Credentials | undefined,
): Refusal | undefined {
  if (!machine.protocol.usesEtcdFormat) return undefined;
  if (kind === RequestKind.COMPACTION) return authReason(machine.permissions.admin(caller));
  return kind === RequestKind.LEASE_GRANT ? authReason(machine.permissions.anyUser(caller)) : undefined;
}

/** Proposes the request in `buf[start, end)` on behalf of the caller. What it may do is mostly decided when it is applied. */
export function propose(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  buf: Uint8Array,
  start: number,
  end: number,
  waiter: Waiter = call,
): void {
  const { member, machine } = context;
  if (machine.auth.enabled) return proposeAsCaller(context, call, kind, buf, start, end, waiter);
  const refusal = contestedProposal(machine, kind, undefined, buf, start, end);
  if (refusal === undefined) member.propose(kind, buf, start, end, waiter);
  else refuse(call, refusal);
}

/** This is a separate function because V8 allocates a closure's variables on entry, whichever branch is taken. */
function proposeAsCaller(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  buf: Uint8Array,
  start: number,
  end: number,
  waiter: Waiter,
): void {
  const { member, machine } = context;
  identify(context, call, (caller) => {
    const refusal = refusalBefore(context, kind, caller);
    if (refusal !== undefined) refuse(call, refusal);
    else if (contestedProposal(machine, kind, caller, buf, start, end) === undefined) {
      member.propose(kind, buf, start, end, waiter, caller);
    } else proposeIfAllowedNow(context, call, kind, buf.slice(start, end), waiter);
  });
}

/** The permission that is missing may have been granted in an entry that this member has not applied yet. */
function proposeIfAllowedNow(
  context: ApiContext,
  call: ServerCall,
  kind: RequestKind,
  body: Uint8Array,
  waiter: Waiter,
): void {
  whenReadable(context, call, false, (caller) => {
    const refusal = contestedProposal(context.machine, kind, caller, body, 0, body.length);
    if (refusal === undefined) context.member.propose(kind, body, 0, body.length, waiter, caller);
    else refuse(call, refusal);
  });
}
