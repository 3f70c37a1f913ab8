/**
 * The protobuf messages of the etcd v3 API and of Quoin's additions to it, and the format of replicated requests.
 *
 * Each `rpc-*.ts` file describes messages as tables of fields, which the codec in `message.ts` interprets. `hot` has
 * faster, specialised codecs for the most frequent messages. `rpc-methods.ts` lists the RPCs, `refusal.ts` the errors
 * that clients receive, and `replicated-request.ts` describes the data of a log entry. Start with `message.ts` and
 * `rpc-kv.ts`.
 */
export { Permission, PermissionType, Role, User, UserAddOptions } from './auth.ts';
export { missesCancelReason, WATCHER_DENIED } from './denied-watchers.ts';
export type { Empty } from './empty.ts';
export { type EnumType, Kind, type MessageCodec } from './field.ts';
export { ResponseHeader } from './header.ts';
export { DeleteRangeRequestView } from './hot/delete-range-request.ts';
export { GuardedPutView } from './hot/guarded-put.ts';
export { HeaderEncoder } from './hot/header-encoder.ts';
export { PutRequestView } from './hot/put-request.ts';
export { RangeRequestView } from './hot/range-request.ts';
export { TxnKey } from './hot/txn-keys.ts';
export { decodeTxnRequest, decodeTxnRequestWithin } from './hot/txn-request.ts';
export { Event, EventType, KeyValue } from './kv.ts';
export { decodeTimeToLive, encodeLeaseKeys, LEASE_KEY_FIELD } from './lease-keys.ts';
export {
  LeaseExpiry,
  LeaseFileRecord,
  LeaseRecord,
  LeaseRenewals,
  LeaseRenewalTtls,
  LeaseTimes,
} from './lease-messages.ts';
export { beginLength, endLength } from './length-prefix.ts';
export { MESSAGE_DEPTH_MAX } from './limits.ts';
export { isDefault, type MessageField, MessageType, writeValue } from './message.ts';
export { Reason, type Refusal, refusalFrom } from './refusal.ts';
export {
  AS_OF_ENTRY,
  ClusterVersion,
  DowngradeTarget,
  MemberAttributes,
  MemberChange,
  MemberChangeVerdict,
  ProtocolChange,
  StateHash,
  TokenIssue,
} from './replicated-messages.ts';
export {
  type Credentials,
  encodeReplicatedRequest,
  OVERLONG_REVISION,
  ReplicatedRequestView,
  readAuthRevision,
  replicatedRequestBytes,
  writeReplicatedRequest,
} from './replicated-request.ts';
export { RequestKind } from './request-kind.ts';
export { etcdRequestBytes } from './request-size.ts';
export {
  AuthDisableRequest,
  AuthDisableResponse,
  AuthEnableRequest,
  AuthEnableResponse,
  AuthenticateRequest,
  AuthenticateResponse,
  AuthRoleAddRequest,
  AuthRoleAddResponse,
  AuthRoleDeleteRequest,
  AuthRoleDeleteResponse,
  AuthRoleGetRequest,
  AuthRoleGetResponse,
  AuthRoleGrantPermissionRequest,
  AuthRoleGrantPermissionResponse,
  AuthRoleListRequest,
  AuthRoleListResponse,
  AuthRoleRevokePermissionRequest,
  AuthRoleRevokePermissionResponse,
  AuthStatusRequest,
  AuthStatusResponse,
  AuthUserAddRequest,
  AuthUserAddResponse,
  AuthUserChangePasswordRequest,
  AuthUserChangePasswordResponse,
  AuthUserDeleteRequest,
  AuthUserDeleteResponse,
  AuthUserGetRequest,
  AuthUserGetResponse,
  AuthUserGrantRoleRequest,
  AuthUserGrantRoleResponse,
  AuthUserListRequest,
  AuthUserListResponse,
  AuthUserRevokeRoleRequest,
  AuthUserRevokeRoleResponse,
} from './rpc-auth.ts';
export {
  Member,
  MemberAddRequest,
  MemberAddResponse,
  MemberListRequest,
  MemberListResponse,
  MemberPromoteRequest,
  MemberPromoteResponse,
  MemberRemoveRequest,
  MemberRemoveResponse,
  MemberUpdateRequest,
  MemberUpdateResponse,
} from './rpc-cluster.ts';
export { asCondition, CONDITION_PATH, MemberCondition, MemberConflict } from './rpc-condition.ts';
export {
  CampaignRequest,
  CampaignResponse,
  LeaderKey,
  LeaderRequest,
  LeaderResponse,
  ProclaimRequest,
  ProclaimResponse,
  ResignRequest,
  ResignResponse,
} from './rpc-election.ts';
export {
  HealthCheckRequest,
  HealthCheckResponse,
  HealthListRequest,
  HealthListResponse,
  ServingStatus,
  StatusesEntry,
} from './rpc-health.ts';
export {
  AutomaticAction,
  Child,
  ChildrenRequest,
  ChildrenResponse,
  ClientLoad,
  ClientsRequest,
  ClientsResponse,
  ClusterRequest,
  ClusterResponse,
  FollowerProgress,
  HistoryRequest,
  HistoryResponse,
  KeyChange,
  KeyState,
  LeaseSummary,
  LeasesRequest,
  LeasesResponse,
  MemberReport,
  MemberView,
  RevisionChanges,
  SearchHit,
  SearchRequest,
  SearchResponse,
  UsageRequest,
  UsageResponse,
  WatchedRange,
  WatchesRequest,
  WatchesResponse,
} from './rpc-inspection.ts';
export {
  CompactionRequest,
  CompactionResponse,
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  DeleteRangeResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  RequestOp,
  ResponseOp,
  SortOrder,
  SortTarget,
  TxnRequest,
  TxnResponse,
} from './rpc-kv.ts';
export {
  LeaseCheckpoint,
  LeaseCheckpointRequest,
  LeaseCheckpointResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  LeaseStatus,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
} from './rpc-lease.ts';
export { LockRequest, LockResponse, UnlockRequest, UnlockResponse } from './rpc-lock.ts';
export {
  AlarmAction,
  AlarmMember,
  AlarmRequest,
  AlarmResponse,
  AlarmType,
  DefragmentRequest,
  DefragmentResponse,
  DowngradeAction,
  DowngradeInfo,
  DowngradeRequest,
  DowngradeResponse,
  DowngradeVersionTestRequest,
  HashKVRequest,
  HashKVResponse,
  HashRequest,
  HashResponse,
  MoveLeaderRequest,
  MoveLeaderResponse,
  SnapshotRequest,
  SnapshotResponse,
  StatusRequest,
  StatusResponse,
} from './rpc-maintenance.ts';
export { CONSISTENCY_METADATA, RPC_METHODS, type RpcMethod, WRITE_PATHS } from './rpc-methods.ts';
export { RequestStep, SlowRequest } from './rpc-slow-requests.ts';
export {
  FilterType,
  WatchCancelRequest,
  WatchCreateRequest,
  WatchProgressRequest,
  WatchRequest,
  WatchResponse,
} from './rpc-watch.ts';
export { SnapshotPiece } from './snapshot-piece.ts';
export { WIRE_LENGTH } from './tag.ts';
export { API_VERSION, QUOIN_VERSION } from './version.ts';
export { endIdleWatchStream } from './watch-end.ts';
