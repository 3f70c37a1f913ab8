/** Prints key-value responses, alone or as parts of a transaction's response. */

import {
  DeleteRangeResponse,
  type KeyValue,
  PutResponse,
  RangeResponse,
  type ResponseOp,
  TxnResponse,
} from '../../../rpc/wire/index.ts';
import { hexEscaped } from '../../tool/go-text.ts';
import type { Output } from '../../tool/output.ts';
import { field, headerFields, kvFields } from './fields.ts';
import { messageFormats, type View } from './view.ts';

function pair(out: Output, { key, value }: KeyValue, isHex: boolean, valueOnly = false): void {
  const shown = (bytes: Uint8Array): Uint8Array => (isHex ? hexEscaped(bytes) : bytes);
  if (!valueOnly) out.line(shown(key));
  out.line(shown(value));
}

export function rangeView(response: RangeResponse, valueOnly = false): View {
  return {
    ...messageFormats(RangeResponse, response),
    simple(out, isHex) {
      for (const kv of response.kvs) pair(out, kv, isHex, valueOnly);
    },
    fields(out) {
      headerFields(out, response.header);
      for (const kv of response.kvs) kvFields(out, '', kv);
      field(out, 'More', response.more);
      field(out, 'Count', response.count);
    },
  };
}

export function putView(response: PutResponse): View {
  const { header, prevKv } = response;
  return {
    ...messageFormats(PutResponse, response),
    simple(out, isHex) {
      out.line('OK');
      if (prevKv !== undefined) pair(out, prevKv, isHex);
    },
    fields(out) {
      headerFields(out, header);
      if (prevKv !== undefined) kvFields(out, 'Prev', prevKv);
    },
  };
}

export function deleteView(response: DeleteRangeResponse): View {
  return {
    ...messageFormats(DeleteRangeResponse, response),
    simple(out, isHex) {
      out.line(String(response.deleted));
      for (const kv of response.prevKvs) pair(out, kv, isHex);
    },
    fields(out) {
      headerFields(out, response.header);
      field(out, 'Deleted', response.deleted);
      for (const kv of response.prevKvs) kvFields(out, 'Prev', kv);
    },
  };
}

export function txnView(response: TxnResponse): View {
  const parts = response.responses.map(partView);
  return {
    ...messageFormats(TxnResponse, response),
    simple(out, isHex) {
      out.line(response.succeeded ? 'SUCCESS' : 'FAILURE');
      for (const part of parts) {
        out.line();
        part.simple(out, isHex);
      }
    },
    fields(out) {
      headerFields(out, response.header);
      field(out, 'Succeeded', response.succeeded);
      for (const part of parts) part.fields!(out);
    },
  };
}

function partView({ responseRange, responsePut, responseDeleteRange, responseTxn }: ResponseOp): View {
  if (responseRange !== undefined) return rangeView(responseRange);
  if (responsePut !== undefined) return putView(responsePut);
  if (responseDeleteRange !== undefined) return deleteView(responseDeleteRange);
  return txnView(responseTxn!);
}
