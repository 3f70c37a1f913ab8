/** Prints key-value responses, alone or as parts of a transaction's response. */

import { hexEscaped } from '../../tool/go-text.js';
import type { Output } from '../../tool/output.js';
import {
  DeleteRangeResponse,
  type KeyValue,
  PutResponse,
  RangeResponse,
  type ResponseOp,
  TxnResponse,
} from '../../wire/index.js';
import { field, headerFields, kvFields } from './fields.js';
import { messageFormats, type View } from './view.js';

function pair(out: Output, { key, value }: KeyValue, isHex: boolean, valueOnly = false): void {
  const shown = (bytes: Uint8Array): string | Uint8Array => (isHex ? hexEscaped(bytes) : bytes);
  if (!valueOnly) out.line(shown(key));
  out.line(shown(value));
}

export function rangeView(answer: RangeResponse, valueOnly = false): View {
  return {
    ...messageFormats(RangeResponse, answer),
    simple(out, isHex) {
      for (const kv of answer.kvs) pair(out, kv, isHex, valueOnly);
    },
    fields(out) {
      headerFields(out, answer.header);
      for (const kv of answer.kvs) kvFields(out, '', kv);
      field(out, 'More', answer.more);
      field(out, 'Count', answer.count);
    },
  };
}

export function putView(answer: PutResponse): View {
  const { header, prevKv } = answer;
  return {
    ...messageFormats(PutResponse, answer),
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

export function deleteView(answer: DeleteRangeResponse): View {
  return {
    ...messageFormats(DeleteRangeResponse, answer),
    simple(out, isHex) {
      out.line(String(answer.deleted));
      for (const kv of answer.prevKvs) pair(out, kv, isHex);
    },
    fields(out) {
      headerFields(out, answer.header);
      field(out, 'Deleted', answer.deleted);
      for (const kv of answer.prevKvs) kvFields(out, 'Prev', kv);
    },
  };
}

export function txnView(answer: TxnResponse): View {
  const parts = answer.responses.map(partView);
  return {
    ...messageFormats(TxnResponse, answer),
    simple(out, isHex) {
      out.line(answer.succeeded ? 'SUCCESS' : 'FAILURE');
      for (const part of parts) {
        out.line();
        part.simple(out, isHex);
      }
    },
    fields(out) {
      headerFields(out, answer.header);
      field(out, 'Succeeded', answer.succeeded);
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
