/** Converts real responses to the form that the model returns. */
import { EMPTY_BYTES } from '../../../base/stdx/index.ts';
import {
  CompactionResponse,
  DeleteRangeResponse,
  PutResponse,
  RangeResponse,
  type ResponseHeader,
  type ResponseOp,
  TxnResponse,
} from '../../../rpc/wire/index.ts';
import { Violation } from '../violation.ts';
import type { KvRequest } from './model.ts';

export interface ComparableResponse {
  readonly revision: number;
  /** Encoded again, without headers. */
  readonly body: Uint8Array;
}

function withoutHeaders(op: ResponseOp): ResponseOp {
  const { responseRange, responsePut, responseDeleteRange, responseTxn } = op;
  if (responseRange !== undefined) return { ...op, responseRange: { ...responseRange, header: undefined } };
  if (responsePut !== undefined) return { ...op, responsePut: { ...responsePut, header: undefined } };
  if (responseDeleteRange !== undefined)
    return { ...op, responseDeleteRange: { ...responseDeleteRange, header: undefined } };
  if (responseTxn !== undefined) return { ...op, responseTxn: txnWithoutHeaders(responseTxn) };
  return op;
}

function txnWithoutHeaders(response: TxnResponse): TxnResponse {
  return { ...response, header: undefined, responses: response.responses.map(withoutHeaders) };
}

function revisionOf(header: ResponseHeader | undefined): number {
  if (header === undefined) throw new Violation('an answer came without a header');
  return header.revision;
}

export function comparable(kind: KvRequest['kind'], bytes: Uint8Array): ComparableResponse {
  switch (kind) {
    case 'range': {
      const response = RangeResponse.decode(bytes);
      const body = RangeResponse.toBytes({ ...response, header: undefined });
      return { revision: revisionOf(response.header), body };
    }
    case 'put': {
      const response = PutResponse.decode(bytes);
      return {
        revision: revisionOf(response.header),
        body: PutResponse.toBytes({ ...response, header: undefined }),
      };
    }
    case 'delete': {
      const response = DeleteRangeResponse.decode(bytes);
      const body = DeleteRangeResponse.toBytes({ ...response, header: undefined });
      return { revision: revisionOf(response.header), body };
    }
    case 'txn': {
      const response = TxnResponse.decode(bytes);
      return {
        revision: revisionOf(response.header),
        body: TxnResponse.toBytes(txnWithoutHeaders(response)),
      };
    }
    case 'compact':
      return { revision: revisionOf(CompactionResponse.decode(bytes).header), body: EMPTY_BYTES };
  }
}
