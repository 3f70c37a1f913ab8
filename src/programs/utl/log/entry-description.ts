/** Entries of the log for people, and as JSON. Passwords and tokens are left out of both. */

import type { EntryFormat } from '../../../member/server/index.ts';
import { type ConfChange, type ConfChangeStep, type Entry, EntryKind } from '../../../raft/index.ts';
import {
  AlarmRequest,
  AuthDisableRequest,
  AuthEnableRequest,
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
  ClusterVersion,
  CompactionRequest,
  type Compare,
  DeleteRangeRequest,
  DowngradeTarget,
  LeaseExpiry,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  LeaseTimes,
  MemberAttributes,
  MemberChange,
  type MessageType,
  ProtocolChange,
  PutRequest,
  ReplicatedRequestView,
  RequestKind,
  StateHash,
  TokenIssue,
  TxnRequest,
} from '../../../rpc/wire/index.ts';
import { goQuoted } from '../../tool/go-text.ts';
import { jsonText, messageJson, objectJson } from '../../tool/json.ts';

export interface EntryDescription {
  readonly index: number;
  readonly term: number;
  /** `put`, `txn`, `auth-enable`, `conf-change`, `empty`. */
  readonly kind: string;
  /** The user of the request; empty for none. */
  readonly user: string;
  readonly text: string;
  /** The request as JSON; undefined for none. */
  readonly json: string | undefined;
}

const MESSAGES: Readonly<Record<RequestKind, MessageType<never>>> = {
  [RequestKind.PUT]: PutRequest,
  [RequestKind.DELETE_RANGE]: DeleteRangeRequest,
  [RequestKind.TXN]: TxnRequest,
  [RequestKind.COMPACTION]: CompactionRequest,
  [RequestKind.LEASE_GRANT]: LeaseGrantRequest,
  [RequestKind.LEASE_REVOKE]: LeaseRevokeRequest,
  [RequestKind.LEASE_CHECKPOINT]: LeaseTimes,
  [RequestKind.LEASE_EXPIRE]: LeaseExpiry,
  [RequestKind.ALARM]: AlarmRequest,
  [RequestKind.MEMBER_ATTRIBUTES]: MemberAttributes,
  [RequestKind.CLUSTER_VERSION]: ClusterVersion,
  [RequestKind.DOWNGRADE_TARGET]: DowngradeTarget,
  [RequestKind.STATE_HASH]: StateHash,
  [RequestKind.PROTOCOL_CHANGE]: ProtocolChange,
  [RequestKind.AUTH_ENABLE]: AuthEnableRequest,
  [RequestKind.AUTH_DISABLE]: AuthDisableRequest,
  [RequestKind.AUTHENTICATE]: TokenIssue,
  [RequestKind.AUTH_USER_ADD]: AuthUserAddRequest,
  [RequestKind.AUTH_USER_DELETE]: AuthUserDeleteRequest,
  [RequestKind.AUTH_USER_CHANGE_PASSWORD]: AuthUserChangePasswordRequest,
  [RequestKind.AUTH_USER_GRANT_ROLE]: AuthUserGrantRoleRequest,
  [RequestKind.AUTH_USER_REVOKE_ROLE]: AuthUserRevokeRoleRequest,
  [RequestKind.AUTH_ROLE_ADD]: AuthRoleAddRequest,
  [RequestKind.AUTH_ROLE_DELETE]: AuthRoleDeleteRequest,
  [RequestKind.AUTH_ROLE_GRANT_PERMISSION]: AuthRoleGrantPermissionRequest,
  [RequestKind.AUTH_ROLE_REVOKE_PERMISSION]: AuthRoleRevokePermissionRequest,
} as Readonly<Record<RequestKind, MessageType<never>>>;

const SECRETS = { password: '', hashedPassword: '', token: '' };
/** Only enough of a value is shown to distinguish it from others. */
const VALUE_BYTES_SHOWN = 48;

const request = new ReplicatedRequestView();

/** Throws MalformedError if no member of a cluster with that format wrote the entry. */
export function describeEntry(entry: Entry, format: EntryFormat): EntryDescription {
  const { index, term, kind, data } = entry;
  if (kind !== EntryKind.NORMAL) {
    return { index, term, kind: 'conf-change', user: '', ...changeWords(format.decodeChange(entry)) };
  }
  if (data.length === 0 || !format.decodeRequest(entry, request)) {
    return { index, term, kind: 'empty', user: '', text: '', json: undefined };
  }
  const type = MESSAGES[request.kind] as MessageType<Record<string, unknown>>;
  const message = type.decodeUnchecked(request.buf, request.requestStart, request.requestEnd);
  const shown = { ...message };
  for (const name of Object.keys(SECRETS)) if (name in shown) shown[name] = '';
  const json = messageJson(type, shown);
  return {
    index,
    term,
    kind: kindName(request.kind),
    user: request.hasCredentials ? request.username() : '',
    text: requestText(request.kind, message) ?? json,
    json,
  };
}

export const ENTRY_KINDS: readonly string[] = [
  'conf-change',
  'empty',
  ...Object.values(RequestKind).map(kindName),
];

function kindName(kind: RequestKind): string {
  const [name] = Object.entries(RequestKind).find(([, number]) => number === kind)!;
  return name.toLowerCase().replaceAll('_', '-');
}

function changeWords({ changes, context }: ConfChange): Pick<EntryDescription, 'text' | 'json'> {
  const stepText = ({ type, nodeId }: ConfChangeStep): string => `${type} ${nodeId.toString(16)}`;
  const { peerUrls, isPromotion } = MemberChange.decode(context);
  const steps = changes.map(stepText).join(', ');
  const json = objectJson({
    changes: `[${changes.map((step) => jsonText(stepText(step))).join(',')}]`,
    peerURLs: JSON.stringify(peerUrls),
  });
  return { text: [steps, ...peerUrls, ...(isPromotion ? ['(promotion)'] : [])].join(' '), json };
}

/** Formats the most common requests. Returns undefined for the others, which are shown as JSON. */
function requestText(kind: RequestKind, message: unknown): string | undefined {
  switch (kind) {
    case RequestKind.PUT:
      return putText(message as PutRequest);
    case RequestKind.DELETE_RANGE:
      return rangeText(message as DeleteRangeRequest);
    case RequestKind.TXN:
      return txnText(message as TxnRequest);
    case RequestKind.COMPACTION:
      return `revision ${(message as CompactionRequest).revision}`;
    case RequestKind.LEASE_GRANT:
      return `${leaseText((message as LeaseGrantRequest).id)} ttl ${(message as LeaseGrantRequest).ttl}s`;
    case RequestKind.LEASE_REVOKE:
      return leaseText((message as LeaseRevokeRequest).id);
    case RequestKind.LEASE_EXPIRE:
      return (message as LeaseExpiry).ids.map(leaseText).join(' ');
    default:
      return undefined;
  }
}

function putText({ key, value, lease, ignoreValue }: PutRequest): string {
  const what = ignoreValue ? '(value kept)' : valueText(value);
  return `${goQuoted(key)} = ${what}${lease === 0n ? '' : ` lease ${leaseText(lease)}`}`;
}

function rangeText({ key, rangeEnd }: Pick<DeleteRangeRequest, 'key' | 'rangeEnd'>): string {
  return rangeEnd.length === 0 ? goQuoted(key) : `[${goQuoted(key)}, ${goQuoted(rangeEnd)})`;
}

function txnText({ compare, success, failure }: TxnRequest): string {
  const operations = (list: TxnRequest['success']): string =>
    list
      .map(({ requestPut, requestDeleteRange, requestRange, requestTxn }) => {
        if (requestPut !== undefined) return `put ${putText(requestPut)}`;
        if (requestDeleteRange !== undefined) return `delete ${rangeText(requestDeleteRange)}`;
        if (requestRange !== undefined) return `get ${rangeText(requestRange)}`;
        return requestTxn === undefined ? 'nothing' : `(${txnText(requestTxn)})`;
      })
      .join(', ');
  const conditions = compare.map(compareText).join(' and ');
  const otherwise = failure.length === 0 ? '' : ` else ${operations(failure)}`;
  return `${conditions === '' ? '' : `if ${conditions}: `}${operations(success)}${otherwise}`;
}

const TARGETS = ['version', 'create', 'mod', 'value', 'lease'];
const RESULTS = ['=', '>', '<', '!='];

function compareText({ key, rangeEnd, target, result, ...given }: Compare): string {
  const { version, createRevision, modRevision, value, lease } = given;
  const operand =
    value === undefined ? (version ?? createRevision ?? modRevision ?? lease ?? 0) : valueText(value);
  const keys = rangeEnd.length === 0 ? goQuoted(key) : rangeText({ key, rangeEnd });
  return `${TARGETS[target] ?? target}(${keys}) ${RESULTS[result] ?? result} ${operand}`;
}

function valueText(value: Uint8Array): string {
  if (value.length <= VALUE_BYTES_SHOWN) return goQuoted(value);
  return `${goQuoted(value.subarray(0, VALUE_BYTES_SHOWN))}... (${value.length} bytes)`;
}

function leaseText(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16).padStart(16, '0');
}
