/** Messages of the service Cluster. Fields are named as in the protocol; 64-bit numbers are text in answers. */
import type { IResponseHeader } from './common.ts';

export interface IMember {
  ID: string;
  name: string;
  peerURLs: string[];
  clientURLs: string[];
  isLearner: boolean;
}

export interface IMemberAddRequest {
  peerURLs?: string[];
  isLearner?: boolean;
}

export interface IMemberAddResponse {
  header: IResponseHeader;
  member: IMember;
  members: IMember[];
}

export interface IMemberRemoveRequest {
  ID?: string | number;
}

export interface IMemberRemoveResponse {
  header: IResponseHeader;
  members: IMember[];
}

export interface IMemberUpdateRequest {
  ID?: string | number;
  peerURLs?: string[];
}

export interface IMemberUpdateResponse {
  header: IResponseHeader;
  members: IMember[];
}

export interface IMemberListRequest {
  linearizable?: boolean;
}

export interface IMemberListResponse {
  header: IResponseHeader;
  members: IMember[];
}

export interface IMemberPromoteRequest {
  ID?: string | number;
}

export interface IMemberPromoteResponse {
  header: IResponseHeader;
  members: IMember[];
}
