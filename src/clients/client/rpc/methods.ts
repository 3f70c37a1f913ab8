/** Every RPC of etcd's v3 API, with the messages it takes and gives, and what a client must know to call it. */
import {
  AlarmRequest,
  AlarmResponse,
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
  CampaignRequest,
  CampaignResponse,
  ChildrenRequest,
  ChildrenResponse,
  ClientsRequest,
  ClientsResponse,
  ClusterRequest,
  ClusterResponse,
  CompactionRequest,
  CompactionResponse,
  DefragmentRequest,
  DefragmentResponse,
  DeleteRangeRequest,
  DeleteRangeResponse,
  DowngradeRequest,
  DowngradeResponse,
  HashKVRequest,
  HashKVResponse,
  HashRequest,
  HashResponse,
  HealthCheckRequest,
  HealthCheckResponse,
  HistoryRequest,
  HistoryResponse,
  LeaderRequest,
  LeaderResponse,
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
  LeaseLeasesRequest,
  LeaseLeasesResponse,
  LeaseRevokeRequest,
  LeaseRevokeResponse,
  LeasesRequest,
  LeasesResponse,
  LeaseTimeToLiveRequest,
  LeaseTimeToLiveResponse,
  LockRequest,
  LockResponse,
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
  type MessageType,
  MoveLeaderRequest,
  MoveLeaderResponse,
  ProclaimRequest,
  ProclaimResponse,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  ResignRequest,
  ResignResponse,
  SearchRequest,
  SearchResponse,
  SnapshotPiece,
  SnapshotRequest,
  SnapshotResponse,
  StatusRequest,
  StatusResponse,
  TxnRequest,
  TxnResponse,
  UnlockRequest,
  UnlockResponse,
  UsageRequest,
  UsageResponse,
  WatchesRequest,
  WatchesResponse,
  WatchRequest,
  WatchResponse,
} from '../../../rpc/wire/index.ts';
import type { MethodTraits } from '../engine/call-options.ts';

export interface Method<Q, A> extends MethodTraits {
  readonly request: MessageType<Q>;
  readonly answer: MessageType<A>;
}

type Traits = Omit<MethodTraits, 'path'>;

function methods(traits: Traits) {
  return <Q, A>(path: string, request: MessageType<Q>, answer: MessageType<A>): Method<Q, A> => ({
    path,
    request,
    answer,
    ...traits,
  });
}

/** Reads, and writes that do the same when they are done twice. */
const repeatable = methods({ isRepeatable: true, needsLeader: true, isOpenEnded: false });
const write = methods({ isRepeatable: false, needsLeader: true, isOpenEnded: false });
/** Answered by the member that is asked. */
const local = methods({ isRepeatable: true, needsLeader: false, isOpenEnded: false });
const slow = methods({ isRepeatable: true, needsLeader: false, isOpenEnded: true });
const waiting = methods({ isRepeatable: true, needsLeader: true, isOpenEnded: true });

export const KV_METHODS = {
  range: repeatable('/etcdserverpb.KV/Range', RangeRequest, RangeResponse),
  put: write('/etcdserverpb.KV/Put', PutRequest, PutResponse),
  deleteRange: write('/etcdserverpb.KV/DeleteRange', DeleteRangeRequest, DeleteRangeResponse),
  txn: write('/etcdserverpb.KV/Txn', TxnRequest, TxnResponse),
  compact: write('/etcdserverpb.KV/Compact', CompactionRequest, CompactionResponse),
} as const;

export const LEASE_METHODS = {
  grant: write('/etcdserverpb.Lease/LeaseGrant', LeaseGrantRequest, LeaseGrantResponse),
  revoke: write('/etcdserverpb.Lease/LeaseRevoke', LeaseRevokeRequest, LeaseRevokeResponse),
  timeToLive: repeatable(
    '/etcdserverpb.Lease/LeaseTimeToLive',
    LeaseTimeToLiveRequest,
    LeaseTimeToLiveResponse,
  ),
  leases: repeatable('/etcdserverpb.Lease/LeaseLeases', LeaseLeasesRequest, LeaseLeasesResponse),
} as const;

export const CLUSTER_METHODS = {
  memberAdd: write('/etcdserverpb.Cluster/MemberAdd', MemberAddRequest, MemberAddResponse),
  memberRemove: write('/etcdserverpb.Cluster/MemberRemove', MemberRemoveRequest, MemberRemoveResponse),
  memberUpdate: write('/etcdserverpb.Cluster/MemberUpdate', MemberUpdateRequest, MemberUpdateResponse),
  memberList: repeatable('/etcdserverpb.Cluster/MemberList', MemberListRequest, MemberListResponse),
  memberPromote: write('/etcdserverpb.Cluster/MemberPromote', MemberPromoteRequest, MemberPromoteResponse),
} as const;

export const MAINTENANCE_METHODS = {
  alarm: repeatable('/etcdserverpb.Maintenance/Alarm', AlarmRequest, AlarmResponse),
  status: local('/etcdserverpb.Maintenance/Status', StatusRequest, StatusResponse),
  defragment: slow('/etcdserverpb.Maintenance/Defragment', DefragmentRequest, DefragmentResponse),
  hash: local('/etcdserverpb.Maintenance/Hash', HashRequest, HashResponse),
  hashKv: local('/etcdserverpb.Maintenance/HashKV', HashKVRequest, HashKVResponse),
  moveLeader: write('/etcdserverpb.Maintenance/MoveLeader', MoveLeaderRequest, MoveLeaderResponse),
  downgrade: write('/etcdserverpb.Maintenance/Downgrade', DowngradeRequest, DowngradeResponse),
} as const;

export const AUTH_METHODS = {
  authEnable: write('/etcdserverpb.Auth/AuthEnable', AuthEnableRequest, AuthEnableResponse),
  authDisable: write('/etcdserverpb.Auth/AuthDisable', AuthDisableRequest, AuthDisableResponse),
  authStatus: repeatable('/etcdserverpb.Auth/AuthStatus', AuthStatusRequest, AuthStatusResponse),
  authenticate: repeatable('/etcdserverpb.Auth/Authenticate', AuthenticateRequest, AuthenticateResponse),
  userAdd: write('/etcdserverpb.Auth/UserAdd', AuthUserAddRequest, AuthUserAddResponse),
  userGet: repeatable('/etcdserverpb.Auth/UserGet', AuthUserGetRequest, AuthUserGetResponse),
  userList: repeatable('/etcdserverpb.Auth/UserList', AuthUserListRequest, AuthUserListResponse),
  userDelete: write('/etcdserverpb.Auth/UserDelete', AuthUserDeleteRequest, AuthUserDeleteResponse),
  userChangePassword: write(
    '/etcdserverpb.Auth/UserChangePassword',
    AuthUserChangePasswordRequest,
    AuthUserChangePasswordResponse,
  ),
  userGrantRole: write(
    '/etcdserverpb.Auth/UserGrantRole',
    AuthUserGrantRoleRequest,
    AuthUserGrantRoleResponse,
  ),
  userRevokeRole: write(
    '/etcdserverpb.Auth/UserRevokeRole',
    AuthUserRevokeRoleRequest,
    AuthUserRevokeRoleResponse,
  ),
  roleAdd: write('/etcdserverpb.Auth/RoleAdd', AuthRoleAddRequest, AuthRoleAddResponse),
  roleGet: repeatable('/etcdserverpb.Auth/RoleGet', AuthRoleGetRequest, AuthRoleGetResponse),
  roleList: repeatable('/etcdserverpb.Auth/RoleList', AuthRoleListRequest, AuthRoleListResponse),
  roleDelete: write('/etcdserverpb.Auth/RoleDelete', AuthRoleDeleteRequest, AuthRoleDeleteResponse),
  roleGrantPermission: write(
    '/etcdserverpb.Auth/RoleGrantPermission',
    AuthRoleGrantPermissionRequest,
    AuthRoleGrantPermissionResponse,
  ),
  roleRevokePermission: write(
    '/etcdserverpb.Auth/RoleRevokePermission',
    AuthRoleRevokePermissionRequest,
    AuthRoleRevokePermissionResponse,
  ),
} as const;

export const ELECTION_METHODS = {
  campaign: waiting('/v3electionpb.Election/Campaign', CampaignRequest, CampaignResponse),
  proclaim: write('/v3electionpb.Election/Proclaim', ProclaimRequest, ProclaimResponse),
  leader: repeatable('/v3electionpb.Election/Leader', LeaderRequest, LeaderResponse),
  resign: write('/v3electionpb.Election/Resign', ResignRequest, ResignResponse),
} as const;

export const LOCK_METHODS = {
  /** A lock is held by its lease: a client that asks twice holds it once. */
  lock: waiting('/v3lockpb.Lock/Lock', LockRequest, LockResponse),
  unlock: write('/v3lockpb.Lock/Unlock', UnlockRequest, UnlockResponse),
} as const;

export const HEALTH_METHODS = {
  check: local('/grpc.health.v1.Health/Check', HealthCheckRequest, HealthCheckResponse),
} as const;

export const INSPECTION_METHODS = {
  cluster: local('/quoinpb.Inspection/Cluster', ClusterRequest, ClusterResponse),
  children: repeatable('/quoinpb.Inspection/Children', ChildrenRequest, ChildrenResponse),
  search: repeatable('/quoinpb.Inspection/Search', SearchRequest, SearchResponse),
  usage: repeatable('/quoinpb.Inspection/Usage', UsageRequest, UsageResponse),
  history: repeatable('/quoinpb.Inspection/History', HistoryRequest, HistoryResponse),
  watches: local('/quoinpb.Inspection/Watches', WatchesRequest, WatchesResponse),
  leases: local('/quoinpb.Inspection/Leases', LeasesRequest, LeasesResponse),
  clients: local('/quoinpb.Inspection/Clients', ClientsRequest, ClientsResponse),
} as const;

export const RANGE_STREAM = waiting('/etcdserverpb.KV/RangeStream', RangeRequest, RangeStreamResponse);
export const SNAPSHOT = slow('/etcdserverpb.Maintenance/Snapshot', SnapshotRequest, SnapshotResponse);
export const SNAPSHOT_PIECES = slow(SNAPSHOT.path, SnapshotRequest, SnapshotPiece);
export const OBSERVE = waiting('/v3electionpb.Election/Observe', LeaderRequest, LeaderResponse);
export const WATCH = waiting('/etcdserverpb.Watch/Watch', WatchRequest, WatchResponse);
export const KEEP_ALIVE = waiting(
  '/etcdserverpb.Lease/LeaseKeepAlive',
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
);
export const HEALTH_WATCH = slow('/grpc.health.v1.Health/Watch', HealthCheckRequest, HealthCheckResponse);
