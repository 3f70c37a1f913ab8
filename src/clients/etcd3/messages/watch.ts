/** Messages of the service Watch. Fields are named as in the protocol; 64-bit numbers are text in answers. */
import type { IKeyValue, IResponseHeader } from './common.ts';
import type { EventType, FilterType } from './enums.ts';

export interface IWatchCreateRequest {
  key?: Buffer;
  range_end?: Buffer;
  start_revision?: string | number;
  progress_notify?: boolean;
  filters?: (FilterType | keyof typeof FilterType)[];
  prev_kv?: boolean;
  watch_id?: string | number;
  fragment?: boolean;
}

export interface IWatchCancelRequest {
  watch_id?: string | number;
}

export type IWatchProgressRequest = Record<never, never>;

export interface IWatchRequest {
  create_request?: IWatchCreateRequest;
  cancel_request?: IWatchCancelRequest;
  progress_request?: IWatchProgressRequest;
}

export interface IEvent {
  type: keyof typeof EventType;
  kv: IKeyValue;
  prev_kv: IKeyValue;
}

export interface IWatchResponse {
  header: IResponseHeader;
  watch_id: string;
  created: boolean;
  canceled: boolean;
  compact_revision: string;
  cancel_reason: string;
  fragment: boolean;
  events: IEvent[];
}
