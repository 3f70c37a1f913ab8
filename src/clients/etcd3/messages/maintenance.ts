/** Messages of the service Maintenance. Fields are named as in the protocol; 64-bit numbers are text in answers. */
import type { IResponseHeader } from './common.ts';
import type { AlarmAction, AlarmType, DowngradeAction } from './enums.ts';

export interface IAlarmRequest {
  action?: AlarmAction | keyof typeof AlarmAction;
  memberID?: string | number;
  alarm?: AlarmType | keyof typeof AlarmType;
}

export interface IAlarmMember {
  memberID: string;
  alarm: keyof typeof AlarmType;
}

export interface IAlarmResponse {
  header: IResponseHeader;
  alarms: IAlarmMember[];
}

export type IStatusRequest = Record<never, never>;

export interface IStatusResponse {
  header: IResponseHeader;
  version: string;
  dbSize: string;
  leader: string;
  raftIndex: string;
  raftTerm: string;
  raftAppliedIndex: string;
  errors: string[];
  dbSizeInUse: string;
  isLearner: boolean;
  storageVersion: string;
  dbSizeQuota: string;
}

export type IDefragmentRequest = Record<never, never>;

export interface IDefragmentResponse {
  header: IResponseHeader;
}

export type IHashRequest = Record<never, never>;

export interface IHashResponse {
  header: IResponseHeader;
  hash: number;
}

export interface IHashKVRequest {
  revision?: string | number;
}

export interface IHashKVResponse {
  header: IResponseHeader;
  hash: number;
  compact_revision: string;
  hash_revision: string;
}

export type ISnapshotRequest = Record<never, never>;

export interface ISnapshotResponse {
  header: IResponseHeader;
  remaining_bytes: string;
  blob: Buffer;
  version: string;
}

export interface IMoveLeaderRequest {
  targetID?: string | number;
}

export interface IMoveLeaderResponse {
  header: IResponseHeader;
}

export interface IDowngradeRequest {
  action?: DowngradeAction | keyof typeof DowngradeAction;
  version?: string;
}

export interface IDowngradeResponse {
  header: IResponseHeader;
  version: string;
}
