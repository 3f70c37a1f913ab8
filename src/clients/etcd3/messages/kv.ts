/** Messages of the service KV. Fields are named as in the protocol; 64-bit numbers are text in answers. */
import type { IKeyValue, IResponseHeader } from './common.ts';
import type { CompareResult, CompareTarget, SortOrder, SortTarget } from './enums.ts';

export interface IRangeRequest {
  key?: Buffer;
  range_end?: Buffer;
  limit?: string | number;
  revision?: string | number;
  sort_order?: SortOrder | keyof typeof SortOrder;
  sort_target?: SortTarget | keyof typeof SortTarget;
  serializable?: boolean;
  keys_only?: boolean;
  count_only?: boolean;
  min_mod_revision?: string | number;
  max_mod_revision?: string | number;
  min_create_revision?: string | number;
  max_create_revision?: string | number;
}

export interface IRangeResponse {
  header: IResponseHeader;
  kvs: IKeyValue[];
  more: boolean;
  count: string;
}

export interface IPutRequest {
  key?: Buffer;
  value?: Buffer;
  lease?: string | number;
  prev_kv?: boolean;
  ignore_value?: boolean;
  ignore_lease?: boolean;
}

export interface IPutResponse {
  header: IResponseHeader;
  prev_kv: IKeyValue;
}

export interface IDeleteRangeRequest {
  key?: Buffer;
  range_end?: Buffer;
  prev_kv?: boolean;
}

export interface IDeleteRangeResponse {
  header: IResponseHeader;
  deleted: string;
  prev_kvs: IKeyValue[];
}

export interface IRequestOp {
  request_range?: IRangeRequest;
  request_put?: IPutRequest;
  request_delete_range?: IDeleteRangeRequest;
  request_txn?: ITxnRequest;
}

export interface IResponseOp {
  response_range: IRangeResponse;
  response_put: IPutResponse;
  response_delete_range: IDeleteRangeResponse;
  response_txn: ITxnResponse;
}

export interface ICompare {
  result?: CompareResult | keyof typeof CompareResult;
  target?: CompareTarget | keyof typeof CompareTarget;
  key?: Buffer;
  version?: string | number;
  create_revision?: string | number;
  mod_revision?: string | number;
  value?: Buffer;
  lease?: string | number;
  range_end?: Buffer;
}

export interface ITxnRequest {
  compare?: ICompare[];
  success?: IRequestOp[];
  failure?: IRequestOp[];
}

export interface ITxnResponse {
  header: IResponseHeader;
  succeeded: boolean;
  responses: IResponseOp[];
}

export interface ICompactionRequest {
  revision?: string | number;
  physical?: boolean;
}

export interface ICompactionResponse {
  header: IResponseHeader;
}
