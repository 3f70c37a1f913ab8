/**
 * `quoin/etcd3`: the interface of the npm package `etcd3` on Quoin's client.
 *
 *     import { Etcd3 } from 'quoin/etcd3';
 *
 *     const client = new Etcd3({ hosts: '127.0.0.1:2379' });
 *     await client.put('greeting').value('hello');
 */
import { ClientOnPorts } from '../../clients/etcd3/etcd3.ts';
import { type Etcd3Options, HOST_DEFAULT, serverNameOf } from '../../clients/etcd3/options.ts';
import { AuthClient } from '../../clients/etcd3/rpc/auth-client.ts';
import { ClusterClient } from '../../clients/etcd3/rpc/cluster-client.ts';
import { KVClient } from '../../clients/etcd3/rpc/kv-client.ts';
import { LeaseClient } from '../../clients/etcd3/rpc/lease-client.ts';
import { MaintenanceClient } from '../../clients/etcd3/rpc/maintenance-client.ts';
import { WatchClient } from '../../clients/etcd3/rpc/watch-client.ts';
import { idlePorts } from '../../host/node/client/idle-ports.ts';
import { TlsPems } from '../../host/node/tls/tls-pems.ts';

export {
  ComparatorBuilder,
  comparator,
  compareTarget,
} from '../../clients/etcd3/builders/comparator-builder.ts';
export { DeleteBuilder } from '../../clients/etcd3/builders/delete-builder.ts';
export { MultiRangeBuilder } from '../../clients/etcd3/builders/multi-range-builder.ts';
export type { IOperation } from '../../clients/etcd3/builders/operation.ts';
export { PutBuilder } from '../../clients/etcd3/builders/put-builder.ts';
export { RangeBuilder } from '../../clients/etcd3/builders/range-builder.ts';
export { SingleRangeBuilder } from '../../clients/etcd3/builders/single-range-builder.ts';
export { WatchBuilder } from '../../clients/etcd3/builders/watch-builder.ts';
export type { CallOptions, CallOptionsFactory } from '../../clients/etcd3/call-options.ts';
export { Campaign } from '../../clients/etcd3/coordination/campaign.ts';
export { Election } from '../../clients/etcd3/coordination/election.ts';
export { ElectionObserver } from '../../clients/etcd3/coordination/election-observer.ts';
export { type ILeaseOptions, Lease } from '../../clients/etcd3/coordination/lease.ts';
export { Lock } from '../../clients/etcd3/coordination/lock.ts';
export { Watcher } from '../../clients/etcd3/coordination/watcher.ts';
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
} from '../../clients/etcd3/errors.ts';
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
} from '../../clients/etcd3/messages/auth.ts';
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
} from '../../clients/etcd3/messages/cluster.ts';
export type { IKeyValue, IResponseHeader } from '../../clients/etcd3/messages/common.ts';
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
} from '../../clients/etcd3/messages/enums.ts';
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
} from '../../clients/etcd3/messages/kv.ts';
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
} from '../../clients/etcd3/messages/lease.ts';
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
} from '../../clients/etcd3/messages/maintenance.ts';
export type {
  IEvent,
  IWatchCancelRequest,
  IWatchCreateRequest,
  IWatchProgressRequest,
  IWatchRequest,
  IWatchResponse,
} from '../../clients/etcd3/messages/watch.ts';
export { Namespace } from '../../clients/etcd3/namespace.ts';
export type { Etcd3Options, IOptions, IPolicy } from '../../clients/etcd3/options.ts';
export { type Rangable, Range } from '../../clients/etcd3/range.ts';
export { AuthClient } from '../../clients/etcd3/rpc/auth-client.ts';
export type { CallContext } from '../../clients/etcd3/rpc/calls.ts';
export { ClusterClient } from '../../clients/etcd3/rpc/cluster-client.ts';
export type { ICallable } from '../../clients/etcd3/rpc/connections.ts';
export { KVClient } from '../../clients/etcd3/rpc/kv-client.ts';
export { LeaseClient } from '../../clients/etcd3/rpc/lease-client.ts';
export { MaintenanceClient } from '../../clients/etcd3/rpc/maintenance-client.ts';
export type {
  IDuplexStream,
  IRequestStream,
  IResponseStream,
} from '../../clients/etcd3/rpc/message-channel.ts';
export { WatchClient } from '../../clients/etcd3/rpc/watch-client.ts';
export { type ISTMOptions, SoftwareTransaction } from '../../clients/etcd3/stm/software-transaction.ts';
export { type IPermissionRequest, type IPermissionResult, Role, User } from '../../clients/etcd3/users.ts';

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
