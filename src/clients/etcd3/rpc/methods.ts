/** The client's methods by the names that callers of this package use. */
import {
  AUTH_METHODS,
  CLUSTER_METHODS,
  KEEP_ALIVE,
  KV_METHODS,
  LEASE_METHODS,
  MAINTENANCE_METHODS,
  type Method,
  SNAPSHOT,
  WATCH,
} from '../../client/index.ts';
import { ClientRuntimeError } from '../errors.ts';

type AnyMethod = Method<object, object>;

const METHODS: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  KV: KV_METHODS,
  Watch: { watch: WATCH },
  Lease: {
    leaseGrant: LEASE_METHODS.grant,
    leaseRevoke: LEASE_METHODS.revoke,
    leaseKeepAlive: KEEP_ALIVE,
    leaseTimeToLive: LEASE_METHODS.timeToLive,
    leaseLeases: LEASE_METHODS.leases,
  },
  Cluster: CLUSTER_METHODS,
  Maintenance: { ...MAINTENANCE_METHODS, hashKV: MAINTENANCE_METHODS.hashKv, snapshot: SNAPSHOT },
  Auth: AUTH_METHODS,
};

export function methodOf(service: string, method: string): AnyMethod {
  const found = METHODS[service]?.[method];
  if (found === undefined) throw new ClientRuntimeError(`There is no method ${service}.${method}`);
  return found as AnyMethod;
}
