/**
 * Refusals under an alarm that some members of etcd's do not share: they carry the request out, and differ from then on.
 * A member of 3.5 checks no permissions once it has applied an alarm, and before 3.5.33 and 3.6.14 a put in a nested
 * transaction passes NOSPACE. Such requests are best kept out of the log; if another member has put one there, it is told.
 */
import type { Credentials } from '../auth/index.js';
import { encodeUtf8 } from '../stdx/index.js';
import {
  decodeTxnRequest,
  encodeReplicatedRequest,
  Reason,
  type Refusal,
  ReplicatedRequestView,
  RequestKind,
} from '../wire/index.js';
import { isAuthKind } from './apply-auth.js';
import { authReason } from './auth-reason.js';
import { credentialsOf, EntryPermissions } from './entry-permissions.js';
import type { StateMachine } from './state-machine.js';

/** Minor versions of the cluster from which all members refuse alike. */
const ETCD_KEEPS_PERMISSIONS = 6;
const ETCD_COUNTS_NESTED_PUTS = 7;

function mayBeContested({ alarms, protocol, version }: StateMachine): boolean {
  return alarms.isAnyRaised && protocol.isEtcds && version.minor < ETCD_COUNTS_NESTED_PUTS;
}

/** Why the request is refused as things are now, if that is such a refusal. */
export function contestedRefusal(machine: StateMachine, request: ReplicatedRequestView): Refusal | undefined {
  if (!mayBeContested(machine) || request.kind === RequestKind.AUTHENTICATE) return undefined;
  const { alarms, auth, permissions, version } = machine;
  const isAuth = isAuthKind(request.kind);
  const byAlarm = isAuth ? undefined : alarms.refusalOf(request);
  if (byAlarm !== undefined)
    return byAlarm === Reason.NO_SPACE && hidesItsPuts(request) ? byAlarm : undefined;
  if (!auth.enabled || version.minor >= ETCD_KEEPS_PERMISSIONS) return undefined;
  return authReason(
    isAuth ? permissions.admin(credentialsOf(request)) : new EntryPermissions(permissions).check(request),
  );
}

/** The same for the request in `buf[start, end)`, which is about to be proposed. */
export function contestedProposal(
  machine: StateMachine,
  kind: RequestKind,
  caller: Credentials | undefined,
  buf: Uint8Array,
  start: number,
  end: number,
): Refusal | undefined {
  if (!mayBeContested(machine)) return undefined;
  const credentials = caller && { username: encodeUtf8(caller.user), authRevision: caller.revision };
  const request = new ReplicatedRequestView();
  request.decode(encodeReplicatedRequest(kind, 0, credentials, buf, start, end));
  return contestedRefusal(machine, request);
}

function hidesItsPuts({ kind, buf, requestStart, requestEnd }: ReplicatedRequestView): boolean {
  if (kind !== RequestKind.TXN) return false;
  const { success, failure } = decodeTxnRequest(buf, requestStart, requestEnd);
  return [...success, ...failure].every(({ requestPut }) => requestPut === undefined);
}
