/** Every call by service and method, with what it takes. */
import type * as Auth from '../messages/auth.ts';
import type * as Cluster from '../messages/cluster.ts';
import type * as Kv from '../messages/kv.ts';
import type * as Lease from '../messages/lease.ts';
import type * as Maintenance from '../messages/maintenance.ts';

/** Takes no message. */
type Nothing = undefined;
type Stream = 'stream';

interface Calls {
  KV: {
    range: Kv.IRangeRequest;
    put: Kv.IPutRequest;
    deleteRange: Kv.IDeleteRangeRequest;
    txn: Kv.ITxnRequest;
    compact: Kv.ICompactionRequest;
  };
  Watch: { watch: Stream };
  Lease: {
    leaseGrant: Lease.ILeaseGrantRequest;
    leaseRevoke: Lease.ILeaseRevokeRequest;
    leaseKeepAlive: Stream;
    leaseTimeToLive: Lease.ILeaseTimeToLiveRequest;
    leaseLeases: Nothing;
  };
  Cluster: {
    memberAdd: Cluster.IMemberAddRequest;
    memberRemove: Cluster.IMemberRemoveRequest;
    memberUpdate: Cluster.IMemberUpdateRequest;
    memberList: Cluster.IMemberListRequest;
    memberPromote: Cluster.IMemberPromoteRequest;
  };
  Maintenance: {
    alarm: Maintenance.IAlarmRequest;
    status: Nothing;
    defragment: Nothing;
    hash: Nothing;
    hashKV: Maintenance.IHashKVRequest;
    snapshot: Stream;
    moveLeader: Maintenance.IMoveLeaderRequest;
    downgrade: Maintenance.IDowngradeRequest;
  };
  Auth: {
    authEnable: Nothing;
    authDisable: Nothing;
    authStatus: Nothing;
    authenticate: Auth.IAuthenticateRequest;
    userAdd: Auth.IAuthUserAddRequest;
    userGet: Auth.IAuthUserGetRequest;
    userList: Nothing;
    userDelete: Auth.IAuthUserDeleteRequest;
    userChangePassword: Auth.IAuthUserChangePasswordRequest;
    userGrantRole: Auth.IAuthUserGrantRoleRequest;
    userRevokeRole: Auth.IAuthUserRevokeRoleRequest;
    roleAdd: Auth.IAuthRoleAddRequest;
    roleGet: Auth.IAuthRoleGetRequest;
    roleList: Nothing;
    roleDelete: Auth.IAuthRoleDeleteRequest;
    roleGrantPermission: Auth.IAuthRoleGrantPermissionRequest;
    roleRevokePermission: Auth.IAuthRoleRevokePermissionRequest;
  };
}

export type ServiceName = keyof Calls;

type ContextOf<S, M, Q> = Q extends Stream
  ? { service: S; method: M; isStream: true }
  : Q extends undefined
    ? { service: S; method: M; isStream: false }
    : { service: S; method: M; isStream: false; params: Q };

/** Describes a call to the function in `defaultCallOptions`. */
export type CallContext = {
  [S in ServiceName]: { [M in keyof Calls[S]]: ContextOf<S, M, Calls[S][M]> }[keyof Calls[S]];
}[ServiceName];
