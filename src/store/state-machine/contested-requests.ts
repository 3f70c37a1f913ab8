/**
 * A contested request is one that the newest etcd refuses and some older release carries out (`membership/etcd-release.ts`).
 * Quoin never proposes one. When an etcd member has put one into the log, Quoin does what its etcd peers do, because a write that
 * they acknowledged must not be missing here.
 */

import { encodeLossless } from '../../base/stdx/index.ts';
import {
  decodeTxnRequest,
  encodeReplicatedRequest,
  Reason,
  type Refusal,
  ReplicatedRequestView,
  RequestKind,
} from '../../rpc/wire/index.ts';
import type { AuthStore, Credentials } from '../auth/index.ts';
import type { Quirk } from '../membership/index.ts';
import type { Alarms } from './alarms.ts';
import { isAuthKind } from './apply-auth.ts';
import { authReason } from './auth-reason.ts';
import { BACKWARD_RANGE, hasDoubtfulRange } from './backward-ranges.ts';
import type { AgreedVersion } from './cluster-version.ts';
import { credentialsOf, EntryPermissions } from './entry-permissions.ts';
import type { EtcdPeers } from './etcd-peers.ts';
import type { LogProtocol } from './log-protocol.ts';
import type { Permissions } from './permissions.ts';

interface Judges {
  readonly alarms: Alarms;
  readonly auth: AuthStore;
  readonly permissions: Permissions;
  readonly protocol: LogProtocol;
  readonly version: AgreedVersion;
  readonly etcdPeers: EtcdPeers;
}

/** From this cluster version on, no member loses its permission checks to an alarm. */
const ALARM_KEEPS_AUTH_SINCE = 6;

/** Called for a committed request that an alarm or a permission forbids. True if the etcd members carry it out anyway. */
export function isCarriedOutByEtcd(machine: Judges, request: ReplicatedRequestView): boolean {
  const { etcdPeers, protocol } = machine;
  if (!protocol.usesEtcdFormat || etcdPeers.lastRelease === '' || !isCarriedOutBySome(machine, request))
    return false;
  etcdPeers.contestedCount++;
  return refusalWith(machine, request, (quirk) => etcdPeers.follows(quirk, request.isFromEtcd)) === undefined;
}

/** The error for the request in `buf[start, end)` if it is contested, and must therefore stay out of the log. */
export function contestedProposal(
  machine: Judges,
  kind: RequestKind,
  caller: Credentials | undefined,
  buf: Uint8Array,
  start: number,
  end: number,
): Refusal | undefined {
  const { alarms, auth, permissions } = machine;
  const txn = kind === RequestKind.TXN && auth.enabled ? decodeTxnRequest(buf, start, end) : undefined;
  const isPermitted = txn === undefined || permissions.txn(caller, txn) === undefined;
  if (isPermitted && txn && caller && hasDoubtfulRange(auth, caller.user, txn)) return BACKWARD_RANGE;
  if (isPermitted && !alarms.isAnyRaised) return undefined;
  const credentials = caller && { username: encodeLossless(caller.user), authRevision: caller.revision };
  const request = new ReplicatedRequestView();
  request.decode(encodeReplicatedRequest(kind, 0, credentials, buf, start, end));
  const isContested =
    isCarriedOutBySome(machine, request) || (hasRange(request) && alarms.refusalOf(request) === undefined);
  return isContested ? refusalWith(machine, request, () => false) : undefined;
}

/** Before 3.7, the etcd members that were not asked drop the ranges of a transaction, and only then check its permissions. */
function hasRange({ kind, buf, requestStart, requestEnd }: ReplicatedRequestView): boolean {
  if (kind !== RequestKind.TXN) return false;
  const { success, failure } = decodeTxnRequest(buf, requestStart, requestEnd);
  return [...success, ...failure].some((op) => op.requestRange !== undefined);
}

function isCarriedOutBySome(machine: Judges, request: ReplicatedRequestView): boolean {
  const isPossible = (quirk: Quirk): boolean =>
    quirk !== 'alarm-disables-auth' || machine.version.minor < ALARM_KEEPS_AUTH_SINCE;
  return refusalWith(machine, request, isPossible) === undefined;
}

/** The checks of alarms and permissions, as made by a release that has these quirks. */
function refusalWith(
  { alarms, auth, permissions }: Judges,
  request: ReplicatedRequestView,
  has: (quirk: Quirk) => boolean,
): Refusal | undefined {
  const { kind, buf, requestStart, requestEnd } = request;
  const txn = kind === RequestKind.TXN ? decodeTxnRequest(buf, requestStart, requestEnd) : undefined;
  const byAlarm = alarms.refusalOf(request);
  const hasOnlyNestedPuts =
    txn !== undefined && [...txn.success, ...txn.failure].every((op) => op.requestPut === undefined);
  const isFree = byAlarm === Reason.NO_SPACE && hasOnlyNestedPuts && has('nested-put-free');
  if (byAlarm !== undefined && !isFree) return byAlarm;
  if (!auth.enabled || kind === RequestKind.AUTHENTICATE) return undefined;
  if (alarms.isAnyRaised && has('alarm-disables-auth')) return undefined;
  const caller = credentialsOf(request);
  if (isAuthKind(kind)) return authReason(permissions.admin(caller));
  if (txn === undefined) return authReason(new EntryPermissions(permissions).check(request));
  return authReason(
    permissions.txn(caller, txn, {
      nested: has('nested-txn-unchecked'),
      putOptions: has('txn-put-unchecked'),
    }),
  );
}
