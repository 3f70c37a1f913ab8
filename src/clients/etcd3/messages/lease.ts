/** Messages of the service Lease. Fields are named as in the protocol; 64-bit numbers are text in answers. */
import type { IResponseHeader } from './common.ts';

export interface ILeaseGrantRequest {
  TTL?: string | number;
  ID?: string | number;
}

export interface ILeaseGrantResponse {
  header: IResponseHeader;
  ID: string;
  TTL: string;
  error: string;
}

export interface ILeaseRevokeRequest {
  ID?: string | number;
}

export interface ILeaseRevokeResponse {
  header: IResponseHeader;
}

export interface ILeaseCheckpoint {
  ID?: string | number;
  remaining_TTL?: string | number;
}

export interface ILeaseCheckpointRequest {
  checkpoints?: ILeaseCheckpoint[];
}

export interface ILeaseCheckpointResponse {
  header: IResponseHeader;
}

export interface ILeaseKeepAliveRequest {
  ID?: string | number;
}

export interface ILeaseKeepAliveResponse {
  header: IResponseHeader;
  ID: string;
  TTL: string;
}

export interface ILeaseTimeToLiveRequest {
  ID?: string | number;
  keys?: boolean;
}

export interface ILeaseTimeToLiveResponse {
  header: IResponseHeader;
  ID: string;
  TTL: string;
  grantedTTL: string;
  keys: Buffer[];
}

export type ILeaseLeasesRequest = Record<never, never>;

export interface ILeaseStatus {
  ID: string;
}

export interface ILeaseLeasesResponse {
  header: IResponseHeader;
  leases: ILeaseStatus[];
}
