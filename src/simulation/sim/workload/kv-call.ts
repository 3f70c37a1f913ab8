/** A request of the workload as a call: its method and its bytes. */
import {
  CompactionRequest,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../../rpc/wire/index.ts';
import type { KvRequest } from '../check/model.ts';

export const KV_METHODS: Readonly<Record<KvRequest['kind'], string>> = {
  range: '/etcdserverpb.KV/Range',
  put: '/etcdserverpb.KV/Put',
  delete: '/etcdserverpb.KV/DeleteRange',
  txn: '/etcdserverpb.KV/Txn',
  compact: '/etcdserverpb.KV/Compact',
};

export function bytesOf(request: KvRequest): Uint8Array {
  switch (request.kind) {
    case 'range':
      return RangeRequest.toBytes(request.range);
    case 'put':
      return PutRequest.toBytes(request.put);
    case 'delete':
      return DeleteRangeRequest.toBytes(request.deletion);
    case 'txn':
      return TxnRequest.toBytes(request.txn);
    case 'compact':
      return CompactionRequest.toBytes(request.compaction);
  }
}
