/** The spans that etcd 3.7 creates for its unary operations, with its names and attributes. Values are never among them. */

import { EMPTY_BYTES, MalformedError } from '../../base/stdx/index.ts';
import type { SpanAttributes } from '../../rpc/transport/index.ts';
import {
  CompactionRequest,
  DeleteRangeRequest,
  decodeTxnRequestWithin,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
} from '../../rpc/wire/index.ts';
import { isReadOnlyTxn } from '../../store/state-machine/index.ts';

export interface Operation {
  readonly name: string;
  readonly attributes: SpanAttributes;
}

/** A larger transaction gets no attributes, because decoding it a second time would take too much time and memory. */
const TXN_ITEMS_MAX = 4096;

const keyOf = (op: RequestOp): Uint8Array =>
  (op.requestPut ?? op.requestRange ?? op.requestDeleteRange)?.key ?? EMPTY_BYTES;

function typeOf(op: RequestOp): string {
  if (op.requestPut !== undefined) return 'put';
  if (op.requestRange !== undefined) return 'range';
  if (op.requestDeleteRange !== undefined) return 'delete_range';
  return op.requestTxn === undefined ? '' : 'txn';
}

function txnAttributes(message: Uint8Array): SpanAttributes {
  const txn = decodeTxnRequestWithin(message, 0, message.length, TXN_ITEMS_MAX);
  if (txn === undefined) return {};
  const { compare, success, failure } = txn;
  return {
    compare_first_key: compare.find(({ key }) => key.length > 0)?.key ?? '',
    success_first_key: success.map(keyOf).find((key) => key.length > 0) ?? '',
    success_first_type: success.map(typeOf).find((type) => type !== '') ?? '',
    success_first_lease: success.find(({ requestPut }) => requestPut)?.requestPut?.lease ?? -1,
    compare_len: compare.length,
    success_len: success.length,
    failure_len: failure.length,
    read_only: isReadOnlyTxn(txn),
  };
}

function rangeAttributes(message: Uint8Array): SpanAttributes {
  const { key, rangeEnd, revision, limit, countOnly, keysOnly } = RangeRequest.decode(message);
  return {
    range_begin: key,
    range_end: rangeEnd,
    rev: revision,
    limit,
    count_only: countOnly,
    keys_only: keysOnly,
  };
}

function deleteAttributes(message: Uint8Array): SpanAttributes {
  const { key, rangeEnd } = DeleteRangeRequest.decode(message);
  return { range_begin: key, range_end: rangeEnd };
}

function compactAttributes(message: Uint8Array): SpanAttributes {
  const { physical, revision } = CompactionRequest.decode(message);
  return { is_physical: physical, rev: revision };
}

function grantAttributes(message: Uint8Array): SpanAttributes {
  const { id, ttl } = LeaseGrantRequest.decode(message);
  return { id, ttl };
}

const OPERATIONS = new Map<
  string,
  readonly [name: string, describe: (message: Uint8Array) => SpanAttributes]
>([
  ['/etcdserverpb.KV/Range', ['range', rangeAttributes]],
  ['/etcdserverpb.KV/Put', ['put', (message) => ({ key: PutRequest.decode(message).key })]],
  ['/etcdserverpb.KV/DeleteRange', ['delete_range', deleteAttributes]],
  ['/etcdserverpb.KV/Txn', ['txn', txnAttributes]],
  ['/etcdserverpb.KV/Compact', ['compact', compactAttributes]],
  ['/etcdserverpb.Lease/LeaseGrant', ['lease_grant', grantAttributes]],
  [
    '/etcdserverpb.Lease/LeaseRevoke',
    ['lease_revoke', (message) => ({ id: LeaseRevokeRequest.decode(message).id })],
  ],
]);

/** Returns undefined if etcd has no span for the method, or if the request is malformed, which its handler reports. */
export function operationOf(path: string, message: Uint8Array): Operation | undefined {
  const [name, describe] = OPERATIONS.get(path) ?? [];
  try {
    return name === undefined ? undefined : { name, attributes: describe!(message) };
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
}
