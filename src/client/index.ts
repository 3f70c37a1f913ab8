export type { Alarm, Maintenance } from './admin/maintenance.js';
export type { Members } from './admin/members.js';
export type { Access, Auth, KeySelection, RolePermission, Roles, Users } from './admin/users.js';
export { Client, type ClientOptions } from './client.js';
export type { CallOptions } from './engine/call-options.js';
export { type Endpoint, parseEndpoint } from './engine/endpoint.js';
export { Engine, type EngineOptions } from './engine/engine.js';
export { isMemberUnfit, nextStep } from './engine/fate.js';
export type { Link } from './engine/link.js';
export type { User } from './engine/login.js';
export type { CallTrace, ClientPorts, Tracer } from './engine/ports.js';
export type { StreamCall } from './engine/stream-call.js';
export {
  CancelledError,
  CompactedError,
  ConflictError,
  EtcdError,
  hasReason,
  InvalidValueError,
  invalidArgument,
  LeaseLostError,
} from './errors.js';
export {
  bytes,
  type Codec,
  type CodecLike,
  fromSchema,
  json,
  type StandardSchema,
  text,
} from './keys/codec.js';
export type { Entry } from './keys/entry.js';
export { decodeKey, encodeKey, type Key, type KeyRange, prefixEnd, rangeOfPrefix } from './keys/key.js';
export { type DeleteResult, Keyspace, type PutResult } from './keys/keyspace.js';
export type { Listing } from './keys/listing.js';
export type {
  DeleteOptions,
  FollowOptions,
  GetOptions,
  LeaseLike,
  ListOptions,
  PutOptions,
  WatchOptions,
} from './keys/options.js';
export type { TransactionKeys } from './keys/transaction-keys.js';
export type { Condition, KeyConditions, Operation, Operator, TxnPlan, TxnResult } from './keys/txn.js';
export type { Lease } from './lease/lease.js';
export type { LeaseOptions } from './lease/leases.js';
export { Renewals } from './lease/renewals.js';
export type { Election, Leader, Leadership } from './locks/election.js';
export type { HoldOptions, Lock } from './locks/locks.js';
export { type ErrorReason, reasonOf } from './reasons.js';
export type { Draft } from './rpc/draft.js';
export type { MessageStream } from './rpc/message-stream.js';
export {
  AUTH_METHODS,
  CLUSTER_METHODS,
  ELECTION_METHODS,
  HEALTH_METHODS,
  KEEP_ALIVE,
  KV_METHODS,
  LEASE_METHODS,
  LOCK_METHODS,
  MAINTENANCE_METHODS,
  type Method,
  SNAPSHOT,
  WATCH,
} from './rpc/methods.js';
export { Rpcs, type Service } from './rpc/rpc.js';
export type { Difference, Follow, Step } from './watch/follow.js';
export type { Change, DeleteChange, PutChange, Revision, Watch } from './watch/watch.js';
export { type Watcher, WatchHub, type WatchSink } from './watch/watch-hub.js';
