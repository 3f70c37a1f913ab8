/**
 * The protobuf messages of the etcd v3 API and of Quoin's additions to it, and the format of replicated requests.
 *
 * Each `rpc-*.ts` file describes messages as tables of fields, which the codec in `message.ts` interprets. `hot` has
 * faster, specialised codecs for the most frequent messages. `rpc-methods.ts` lists the RPCs, `refusal.ts` the errors
 * that clients receive, and `replicated-request.ts` describes the data of a log entry. Start with `message.ts` and
 * `rpc-kv.ts`.
 */
export { Permission, PermissionType, Role, User, UserAddOptions } from './auth.js';
export { missesCancelReason, WATCHER_DENIED } from './denied-watchers.js';
export type { Empty } from './empty.js';
export { type EnumType, Kind, type MessageCodec } from './field.js';
export { ResponseHeader } from './header.js';
export { DeleteRangeRequestView } from './hot/delete-range-request.js';
export { GuardedPutView } from './hot/guarded-put.js';
export { HeaderEncoder } from './hot/header-encoder.js';
export { PutRequestView } from './hot/put-request.js';
export { RangeRequestView } from './hot/range-request.js';
export { TxnKey } from './hot/txn-keys.js';
export { decodeTxnRequest, decodeTxnRequestWithin } from './hot/txn-request.js';
export { Event, EventType, KeyValue } from './kv.js';
export { decodeTimeToLive, encodeLeaseKeys, LEASE_KEY_FIELD } from './lease-keys.js';
export {
  LeaseExpiry,
  LeaseFileRecord,
  LeaseRecord,
  LeaseRenewals,
  LeaseRenewalTtls,
  LeaseTimes,
} from './lease-messages.js';
export { beginLength, endLength } from './length-prefix.js';
export { MESSAGE_DEPTH_MAX } from './limits.js';
export { isDefault, type MessageField, MessageType, writeValue } from './message.js';
export { Reason, type Refusal } from './refusal.js';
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
} from './replicated-messages.js';
export {
  type Credentials,
  encodeReplicatedRequest,
  OVERLONG_REVISION,
  ReplicatedRequestView,
  readAuthRevision,
  replicatedRequestBytes,
  writeReplicatedRequest,
} from './replicated-request.js';
export { RequestKind } from './request-kind.js';
export { etcdRequestBytes } from './request-size.js';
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
} from './rpc-auth.js';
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
} from './rpc-cluster.js';
export { asCondition, CONDITION_PATH, MemberCondition, MemberConflict } from './rpc-condition.js';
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
} from './rpc-election.js';
export {
  HealthCheckRequest,
  HealthCheckResponse,
  HealthListRequest,
  HealthListResponse,
  ServingStatus,
  StatusesEntry,
} from './rpc-health.js';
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
} from './rpc-inspection.js';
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
} from './rpc-kv.js';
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
} from './rpc-lease.js';
export { LockRequest, LockResponse, UnlockRequest, UnlockResponse } from './rpc-lock.js';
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
} from './rpc-maintenance.js';
export { CONSISTENCY_METADATA, RPC_METHODS, type RpcMethod, WRITE_PATHS } from './rpc-methods.js';
export { RequestStep, SlowRequest } from './rpc-slow-requests.js';
export {
  FilterType,
  WatchCancelRequest,
  WatchCreateRequest,
  WatchProgressRequest,
  WatchRequest,
  WatchResponse,
} from './rpc-watch.js';
export { WIRE_LENGTH } from './tag.js';
export { API_VERSION, QUOIN_VERSION } from './version.js';
export { endIdleWatchStream } from './watch-end.js';
