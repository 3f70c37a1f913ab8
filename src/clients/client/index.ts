/**
 * Quoin's client for the etcd v3 API, which applications and Quoin's own tools use. It does not depend on Node.js: the
 * caller supplies the clock and the connections (`engine/ports.ts`), so it also runs in the simulator.
 *
 * - `engine` manages connections, authentication, deadlines and retries, and `rpc` offers the raw RPCs.
 * - `keys`, `watch`, `lease` and `admin` implement the high-level API, and `checks` validates its arguments.
 * - `recipes` builds locks, elections, queues, barriers and service registration on that API.
 *
 * Start with `client.ts` and `namespace.ts` for the API, and with `engine/engine.ts` to follow a request.
 */
export { onAbort } from './abort.ts';
export type { Alarm, Maintenance } from './admin/maintenance.ts';
export type { Members } from './admin/members.ts';
export type { Access, Auth, KeySelection, RolePermission, Roles, Users } from './admin/users.ts';
export { NAMES_CLUSTER, OptionRules, type Warn, withWord } from './checks/options.ts';
export {
  ANYTHING,
  BOOLEAN,
  COUNT,
  checkValue,
  FUNCTION,
  isBytes,
  isObject,
  MILLISECONDS,
  OBJECT,
  rule,
  SIGNAL,
  STRING,
} from './checks/values.ts';
export { Client, type ClientOptions } from './client.ts';
export { CLIENT_CRITICAL, CLIENT_RULES } from './client-rules.ts';
export type { CallOptions } from './engine/call-options.ts';
export {
  type Endpoint,
  mayFollow,
  parseEndpoint,
  parseEndpoints,
  refuseCredentials,
} from './engine/endpoint.ts';
export { Engine, type EngineOptions } from './engine/engine.ts';
export { isMemberUnfit, NEEDS_LOGIN, nextStep } from './engine/fate.ts';
export type { Link } from './engine/link.ts';
export type { User } from './engine/login.ts';
export { syncEndpoints } from './engine/member-sync.ts';
export {
  type CallTrace,
  type ClientPorts,
  MisconfiguredError,
  type Simulation,
  type Tracer,
} from './engine/ports.ts';
export type { ClientEvents, ClientStatus } from './engine/status.ts';
export type { StreamCall } from './engine/stream-call.ts';
export { retry } from './engine/timers.ts';
export {
  CancelledError,
  CompactedError,
  ConflictError,
  EtcdError,
  hasReason,
  InvalidValueError,
  invalidArgument,
  isTransient,
  LeaseLostError,
} from './errors.ts';
export {
  bytes,
  type Codec,
  type CodecLike,
  fromSchema,
  json,
  type StandardSchema,
  text,
} from './keys/codec.ts';
export type { Entry } from './keys/entry.ts';
export { decodeKey, encodeKey, type Key, type KeyRange, prefixEnd, rangeOfPrefix } from './keys/key.ts';
export { type DeleteResult, Keyspace, type PutResult } from './keys/keyspace.ts';
export type { Listing } from './keys/listing.ts';
export type { Operations } from './keys/operations.ts';
export type {
  DeleteAllOptions,
  DeleteOptions,
  Fence,
  FencedOptions,
  FollowOptions,
  GetOptions,
  LeaseLike,
  ListOptions,
  PutOptions,
  RangeOptions,
  UpdateOptions,
  WatchOptions,
} from './keys/options.ts';
export type { TransactionKeys } from './keys/transaction-keys.ts';
export type { Condition, KeyConditions, Operation, Operator, TxnPlan, TxnResult } from './keys/txn.ts';
export type { Lease } from './lease/lease.ts';
export { leaseTime } from './lease/lease-time.ts';
export type { LeaseOptions } from './lease/leases.ts';
export { Renewals, type Renewed } from './lease/renewals.ts';
export { CALL_TIMEOUT_MS } from './limits.ts';
export type { Namespace } from './namespace.ts';
export { cancelReasonOf, type ErrorReason, reasonOf } from './reasons.ts';
export type { Barrier } from './recipes/barrier.ts';
export type { Election, Leader, Leadership } from './recipes/election.ts';
export { type GrpcModule, registerGrpcResolver } from './recipes/grpc-resolver.ts';
export type { Lock, LockOptions, ReadWriteLock, Semaphore } from './recipes/locks.ts';
export type { Queue } from './recipes/queue.ts';
export type { RegisterOptions, Registration, RegistrationEvents } from './recipes/registration.ts';
export type { Instance, ServiceRegistry } from './recipes/services.ts';
export type { HoldOptions } from './recipes/tenure.ts';
export type { Draft } from './rpc/draft.ts';
export type { MessageStream } from './rpc/message-stream.ts';
export {
  AUTH_METHODS,
  CLUSTER_METHODS,
  ELECTION_METHODS,
  HEALTH_METHODS,
  INSPECTION_METHODS,
  KEEP_ALIVE,
  KV_METHODS,
  LEASE_METHODS,
  LOCK_METHODS,
  MAINTENANCE_METHODS,
  type Method,
  SNAPSHOT,
  WATCH,
} from './rpc/methods.ts';
export { Rpcs, type Service } from './rpc/rpc.ts';
export type { Follow, FollowEvents } from './watch/follow.ts';
export { type HistoryChange, type Position, probeOf, SeenHistory } from './watch/seen-history.ts';
export type { Difference, Step } from './watch/steps.ts';
export type { Change, DeleteChange, PutChange, Revision, Watch } from './watch/watch.ts';
export { needsLogin, type Watcher, WatchHub, type WatchSink } from './watch/watch-hub.ts';
