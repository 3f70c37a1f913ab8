/**
 * `quoin/etcd3`: the interface of the npm package `etcd3` on Quoin's client.
 *
 *     import { Etcd3 } from 'quoin/etcd3';
 *
 *     const client = new Etcd3({ hosts: '127.0.0.1:2379' });
 *     await client.put('greeting').value('hello');
 */
import { ClientOnPorts } from '../../clients/etcd3/etcd3.js';
import { type Etcd3Options, HOST_DEFAULT, serverNameOf } from '../../clients/etcd3/options.js';
import { AuthClient } from '../../clients/etcd3/rpc/auth-client.js';
import { ClusterClient } from '../../clients/etcd3/rpc/cluster-client.js';
import { KVClient } from '../../clients/etcd3/rpc/kv-client.js';
import { LeaseClient } from '../../clients/etcd3/rpc/lease-client.js';
import { MaintenanceClient } from '../../clients/etcd3/rpc/maintenance-client.js';
import { WatchClient } from '../../clients/etcd3/rpc/watch-client.js';
import { idlePorts } from '../../host/node/client/idle-ports.js';
import { TlsPems } from '../../host/node/tls/tls-pems.js';

export {
  ComparatorBuilder,
  comparator,
  compareTarget,
} from '../../clients/etcd3/builders/comparator-builder.js';
export { DeleteBuilder } from '../../clients/etcd3/builders/delete-builder.js';
export { MultiRangeBuilder } from '../../clients/etcd3/builders/multi-range-builder.js';
export type { IOperation } from '../../clients/etcd3/builders/operation.js';
export { PutBuilder } from '../../clients/etcd3/builders/put-builder.js';
export { RangeBuilder } from '../../clients/etcd3/builders/range-builder.js';
export { SingleRangeBuilder } from '../../clients/etcd3/builders/single-range-builder.js';
export { WatchBuilder } from '../../clients/etcd3/builders/watch-builder.js';
export type { CallOptions, CallOptionsFactory } from '../../clients/etcd3/call-options.js';
export { Campaign } from '../../clients/etcd3/coordination/campaign.js';
export { Election } from '../../clients/etcd3/coordination/election.js';
export { ElectionObserver } from '../../clients/etcd3/coordination/election-observer.js';
export { type ILeaseOptions, Lease } from '../../clients/etcd3/coordination/lease.js';
export { Lock } from '../../clients/etcd3/coordination/lock.js';
export { Watcher } from '../../clients/etcd3/coordination/watcher.js';
export {
  ClientClosedError,
  ClientRuntimeError,
  castGrpcError,
  castGrpcErrorMessage,
  EtcdAuthenticationFailedError,
  EtcdError,
  EtcdInvalidAuthTokenError,
  EtcdLeaseInvalidError,
  EtcdLockFailedError,
  EtcdPermissionDeniedError,
  EtcdRoleExistsError,
  EtcdRoleNotFoundError,
  EtcdRoleNotGrantedError,
  EtcdUserExistsError,
  EtcdUserNotFoundError,
  EtcdWatchStreamEnded,
  GRPCAbortedError,
  GRPCAlreadyExistsError,
  GRPCCancelledError,
  GRPCDataLossError,
  GRPCDeadlineExceededError,
  GRPCFailedPreconditionError,
  GRPCGenericError,
  GRPCInternalError,
  GRPCInvalidArgumentError,
  GRPCNotFoundError,
  GRPCNotImplementedError,
  GRPCOutOfRangeError,
  GRPCProtocolError,
  GRPCResourceExhastedError,
  GRPCUnauthenticatedError,
  GRPCUnavailableError,
  GRPCUnknownError,
  isRecoverableError,
  NotCampaigningError,
  RecoverableError,
  STMConflictError,
} from '../../clients/etcd3/errors.js';
export type {
  IAuthDisableRequest,
  IAuthDisableResponse,
  IAuthEnableRequest,
  IAuthEnableResponse,
  IAuthenticateRequest,
  IAuthenticateResponse,
  IAuthRoleAddRequest,
  IAuthRoleAddResponse,
  IAuthRoleDeleteRequest,
  IAuthRoleDeleteResponse,
  IAuthRoleGetRequest,
  IAuthRoleGetResponse,
  IAuthRoleGrantPermissionRequest,
  IAuthRoleGrantPermissionResponse,
  IAuthRoleListRequest,
  IAuthRoleListResponse,
  IAuthRoleRevokePermissionRequest,
  IAuthRoleRevokePermissionResponse,
  IAuthStatusRequest,
  IAuthStatusResponse,
  IAuthUserAddRequest,
  IAuthUserAddResponse,
  IAuthUserChangePasswordRequest,
  IAuthUserChangePasswordResponse,
  IAuthUserDeleteRequest,
  IAuthUserDeleteResponse,
  IAuthUserGetRequest,
  IAuthUserGetResponse,
  IAuthUserGrantRoleRequest,
  IAuthUserGrantRoleResponse,
  IAuthUserListRequest,
  IAuthUserListResponse,
  IAuthUserRevokeRoleRequest,
  IAuthUserRevokeRoleResponse,
  IPermission,
  IRole,
  IUser,
  IUserAddOptions,
} from '../../clients/etcd3/messages/auth.js';
export type {
  IMember,
  IMemberAddRequest,
  IMemberAddResponse,
  IMemberListRequest,
  IMemberListResponse,
  IMemberPromoteRequest,
  IMemberPromoteResponse,
  IMemberRemoveRequest,
  IMemberRemoveResponse,
  IMemberUpdateRequest,
  IMemberUpdateResponse,
} from '../../clients/etcd3/messages/cluster.js';
export type { IKeyValue, IResponseHeader } from '../../clients/etcd3/messages/common.js';
export {
  AlarmAction,
  AlarmType,
  CompareResult,
  CompareTarget,
  DowngradeAction,
  EventType,
  FilterType,
  Isolation,
  LeaseState,
  Permission,
  SortOrder,
  SortTarget,
} from '../../clients/etcd3/messages/enums.js';
export type {
  ICompactionRequest,
  ICompactionResponse,
  ICompare,
  IDeleteRangeRequest,
  IDeleteRangeResponse,
  IPutRequest,
  IPutResponse,
  IRangeRequest,
  IRangeResponse,
  IRequestOp,
  IResponseOp,
  ITxnRequest,
  ITxnResponse,
} from '../../clients/etcd3/messages/kv.js';
export type {
  ILeaseCheckpoint,
  ILeaseCheckpointRequest,
  ILeaseCheckpointResponse,
  ILeaseGrantRequest,
  ILeaseGrantResponse,
  ILeaseKeepAliveRequest,
  ILeaseKeepAliveResponse,
  ILeaseLeasesRequest,
  ILeaseLeasesResponse,
  ILeaseRevokeRequest,
  ILeaseRevokeResponse,
  ILeaseStatus,
  ILeaseTimeToLiveRequest,
  ILeaseTimeToLiveResponse,
} from '../../clients/etcd3/messages/lease.js';
export type {
  IAlarmMember,
  IAlarmRequest,
  IAlarmResponse,
  IDefragmentRequest,
  IDefragmentResponse,
  IDowngradeRequest,
  IDowngradeResponse,
  IHashKVRequest,
  IHashKVResponse,
  IHashRequest,
  IHashResponse,
  IMoveLeaderRequest,
  IMoveLeaderResponse,
  ISnapshotRequest,
  ISnapshotResponse,
  IStatusRequest,
  IStatusResponse,
} from '../../clients/etcd3/messages/maintenance.js';
export type {
  IEvent,
  IWatchCancelRequest,
  IWatchCreateRequest,
  IWatchProgressRequest,
  IWatchRequest,
  IWatchResponse,
} from '../../clients/etcd3/messages/watch.js';
export { Namespace } from '../../clients/etcd3/namespace.js';
export type { Etcd3Options, IOptions, IPolicy } from '../../clients/etcd3/options.js';
export { type Rangable, Range } from '../../clients/etcd3/range.js';
export { AuthClient } from '../../clients/etcd3/rpc/auth-client.js';
export type { CallContext } from '../../clients/etcd3/rpc/calls.js';
export { ClusterClient } from '../../clients/etcd3/rpc/cluster-client.js';
export type { ICallable } from '../../clients/etcd3/rpc/connections.js';
export { KVClient } from '../../clients/etcd3/rpc/kv-client.js';
export { LeaseClient } from '../../clients/etcd3/rpc/lease-client.js';
export { MaintenanceClient } from '../../clients/etcd3/rpc/maintenance-client.js';
export type {
  IDuplexStream,
  IRequestStream,
  IResponseStream,
} from '../../clients/etcd3/rpc/message-channel.js';
export { WatchClient } from '../../clients/etcd3/rpc/watch-client.js';
export { type ISTMOptions, SoftwareTransaction } from '../../clients/etcd3/stm/software-transaction.js';
export { type IPermissionRequest, type IPermissionResult, Role, User } from '../../clients/etcd3/users.js';

/** The classes of the services by name. */
export const Services = {
  KV: KVClient,
  Watch: WatchClient,
  Lease: LeaseClient,
  Cluster: ClusterClient,
  Maintenance: MaintenanceClient,
  Auth: AuthClient,
};

/** A client with the interface of the `etcd3` package. It keeps the process alive only while a call, watch or lease is active. */
export class Etcd3 extends ClientOnPorts {
  /** Returns at once. The first call makes the connections. */
  constructor(options: Etcd3Options = { hosts: HOST_DEFAULT }) {
    const files = new TlsPems(options.credentials);
    super(options, idlePorts({ files: () => files, serverName: serverNameOf(options) }));
  }
}
