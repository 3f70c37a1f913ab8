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
export { onAbort } from './abort.js';
export type { Alarm, Maintenance } from './admin/maintenance.js';
export type { Members } from './admin/members.js';
export type { Access, Auth, KeySelection, RolePermission, Roles, Users } from './admin/users.js';
export { NAMES_CLUSTER, OptionRules, type Warn, withWord } from './checks/options.js';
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
} from './checks/values.js';
export { Client, type ClientOptions } from './client.js';
export { CLIENT_CRITICAL, CLIENT_RULES } from './client-rules.js';
export type { CallOptions } from './engine/call-options.js';
export {
  type Endpoint,
  mayFollow,
  parseEndpoint,
  parseEndpoints,
  refuseCredentials,
} from './engine/endpoint.js';
export { Engine, type EngineOptions } from './engine/engine.js';
export { isMemberUnfit, nextStep } from './engine/fate.js';
export type { Link } from './engine/link.js';
export type { User } from './engine/login.js';
export { syncEndpoints } from './engine/member-sync.js';
export {
  type CallTrace,
  type ClientPorts,
  MisconfiguredError,
  type Simulation,
  type Tracer,
} from './engine/ports.js';
export type { ClientEvents, ClientStatus } from './engine/status.js';
export type { StreamCall } from './engine/stream-call.js';
export { retry } from './engine/timers.js';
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
export type { Operations } from './keys/operations.js';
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
} from './keys/options.js';
export type { TransactionKeys } from './keys/transaction-keys.js';
export type { Condition, KeyConditions, Operation, Operator, TxnPlan, TxnResult } from './keys/txn.js';
export type { Lease } from './lease/lease.js';
export { leaseTime } from './lease/lease-time.js';
export type { LeaseOptions } from './lease/leases.js';
export { Renewals, type Renewed } from './lease/renewals.js';
export { CALL_TIMEOUT_MS } from './limits.js';
export type { Namespace } from './namespace.js';
export { type ErrorReason, reasonOf } from './reasons.js';
export type { Barrier } from './recipes/barrier.js';
export type { Election, Leader, Leadership } from './recipes/election.js';
export { type GrpcModule, registerGrpcResolver } from './recipes/grpc-resolver.js';
export type { Lock, LockOptions, ReadWriteLock, Semaphore } from './recipes/locks.js';
export type { Queue } from './recipes/queue.js';
export type { RegisterOptions, Registration, RegistrationEvents } from './recipes/registration.js';
export type { Instance, ServiceRegistry } from './recipes/services.js';
export type { HoldOptions } from './recipes/tenure.js';
export type { Draft } from './rpc/draft.js';
export type { MessageStream } from './rpc/message-stream.js';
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
} from './rpc/methods.js';
export { Rpcs, type Service } from './rpc/rpc.js';
export type { Follow, FollowEvents } from './watch/follow.js';
export { type HistoryChange, type Position, probeOf, SeenHistory } from './watch/seen-history.js';
export type { Difference, Step } from './watch/steps.js';
export type { Change, DeleteChange, PutChange, Revision, Watch } from './watch/watch.js';
export { needsLogin, type Watcher, WatchHub, type WatchSink } from './watch/watch-hub.js';
