/**
 * `quoin/client`: a client for Quoin and etcd (3.4 to 3.7).
 *
 *     import { connect } from 'quoin/client';
 *
 *     await using client = connect({ endpoints: ['127.0.0.1:2379'] });
 *     await client.put('greeting', 'hello');
 */
import { Client } from '../client/index.js';
import { type ClientOptions, settled } from './client-options.js';

export {
  type Access,
  type Alarm,
  type Auth,
  bytes,
  type CallOptions,
  CancelledError,
  type Change,
  Client,
  type Codec,
  type CodecLike,
  CompactedError,
  type Condition,
  ConflictError,
  type DeleteChange,
  type DeleteOptions,
  type DeleteResult,
  type Difference,
  type Draft,
  type Election,
  type Entry,
  type ErrorReason,
  EtcdError,
  type Follow,
  type FollowOptions,
  fromSchema,
  type GetOptions,
  type HoldOptions,
  hasReason,
  InvalidValueError,
  json,
  type Key,
  type KeyConditions,
  type KeySelection,
  Keyspace,
  type Leader,
  type Leadership,
  type Lease,
  type LeaseLike,
  LeaseLostError,
  type LeaseOptions,
  type Listing,
  type ListOptions,
  type Lock,
  type Maintenance,
  type Members,
  type MessageStream,
  type Operation,
  type Operator,
  type PutChange,
  type PutOptions,
  type PutResult,
  type Revision,
  type RolePermission,
  type Roles,
  type Rpcs,
  type Service,
  type StandardSchema,
  type Step,
  type TransactionKeys,
  type TxnPlan,
  type TxnResult,
  text,
  type User,
  type Users,
  type Watch,
  type WatchOptions,
} from '../client/index.js';

export type { ClientOptions, TlsOptions } from './client-options.js';
export type { OpenTelemetryApi } from './open-telemetry.js';
export type { ServiceRecords } from './service-records.js';

/** Returns at once; the first request connects. */
export function connect(options: ClientOptions | string | readonly string[] = {}): Client {
  return new Client(...settled(options));
}
