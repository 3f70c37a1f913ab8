/** The parts that everything in a namespace works with. */
import type { Renewals, WatchHub } from '../client/index.ts';
import { KeyPrefix } from './key-prefix.ts';
import type { Connections } from './rpc/connections.ts';
import type { KVClient } from './rpc/kv-client.ts';
import type { LeaseClient } from './rpc/lease-client.ts';

export interface Scope {
  readonly connections: Connections;
  readonly kv: KVClient;
  readonly leaseClient: LeaseClient;
  readonly watches: WatchHub;
  /** The watchers that have emitted `connecting` and are not connected yet. */
  readonly attaching: Set<object>;
  readonly renewals: Renewals;
  readonly prefix: KeyPrefix;
}

/** A scope in the scope. */
export function inside(scope: Scope, prefix: Buffer): Scope {
  return { ...scope, prefix: new KeyPrefix(Buffer.concat([scope.prefix.bytes, prefix])) };
}
