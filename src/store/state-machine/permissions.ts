/**
 * Checks a user's permissions. Each request that names a key is traversed in one place so that no part is missed: both
 * branches of a transaction, nested transactions, compares, previous values, and the keys attached to a lease.
 *
 * The rules are etcd's, with its 2026 advisories applied (nested transactions, `prev_kv`, leases, open watches).
 */

import { EMPTY_BYTES } from '../../base/stdx/index.ts';
import type {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
} from '../../rpc/wire/index.ts';
import type { AuthRefusal, AuthStore, Credentials } from '../auth/index.ts';

/** Finds the keys of a lease; undefined if there is no such lease. */
export interface LeaseKeys {
  keysOf(lease: bigint): Iterable<Uint8Array> | undefined;
}

type Asked = AuthRefusal | undefined;

/** The checks within a transaction that older releases of etcd skip. */
export interface SkippedChecks {
  readonly nested: boolean;
  /** The checks of a put's `prev_kv` and of the keys attached to its lease. */
  readonly putOptions: boolean;
}

const NONE_SKIPPED: SkippedChecks = { nested: false, putOptions: false };

export class Permissions {
  readonly #auth: AuthStore;
  readonly #leases: LeaseKeys;

  constructor(auth: AuthStore, leases: LeaseKeys) {
    this.#auth = auth;
    this.#leases = leases;
  }

  range(caller: Credentials | undefined, request: Pick<RangeRequest, 'key' | 'rangeEnd'>): Asked {
    return this.#auth.check(caller, 'read', request.key, request.rangeEnd);
  }

  /** {@link range} for the single key `buf[start, end)`. */
  readKey(caller: Credentials | undefined, buf: Uint8Array, start: number, end: number): Asked {
    return this.#auth.checkKey(caller, 'read', buf, start, end);
  }

  /** {@link put} of the key `buf[start, end)`, without a lease and the previous value. */
  writeKey(caller: Credentials | undefined, buf: Uint8Array, start: number, end: number): Asked {
    return this.#auth.checkKey(caller, 'write', buf, start, end);
  }

  put(caller: Credentials | undefined, request: Pick<PutRequest, 'key' | 'lease' | 'prevKv'>): Asked {
    return (
      this.#auth.check(caller, 'write', request.key, EMPTY_BYTES) ??
      this.#attach(caller, request.lease) ??
      (request.prevKv ? this.#auth.check(caller, 'read', request.key, EMPTY_BYTES) : undefined)
    );
  }

  deleteRange(
    caller: Credentials | undefined,
    request: Pick<DeleteRangeRequest, 'key' | 'rangeEnd' | 'prevKv'>,
  ): Asked {
    return (
      this.#auth.check(caller, 'write', request.key, request.rangeEnd) ??
      (request.prevKv ? this.#auth.check(caller, 'read', request.key, request.rangeEnd) : undefined)
    );
  }

  /** Checks both branches of the transaction. An empty transaction needs no permission. */
  txn(caller: Credentials | undefined, request: TxnRequest, skipped = NONE_SKIPPED): Asked {
    for (const { key, rangeEnd } of request.compare) {
      const refusal = this.#auth.check(caller, 'read', key, rangeEnd);
      if (refusal !== undefined) return refusal;
    }
    for (const branch of [request.success, request.failure]) {
      for (const op of branch) {
        const refusal = this.#op(caller, op, skipped);
        if (refusal !== undefined) return refusal;
      }
    }
    return undefined;
  }

  #op(caller: Credentials | undefined, op: RequestOp, skipped: SkippedChecks): Asked {
    if (op.requestRange !== undefined) return this.range(caller, op.requestRange);
    if (op.requestPut !== undefined) {
      const { key } = op.requestPut;
      return skipped.putOptions ? this.writeKey(caller, key, 0, key.length) : this.put(caller, op.requestPut);
    }
    if (op.requestDeleteRange !== undefined) return this.deleteRange(caller, op.requestDeleteRange);
    if (op.requestTxn !== undefined && !skipped.nested) return this.txn(caller, op.requestTxn, skipped);
    return undefined;
  }

  /** Revoking a lease deletes its keys and renewing it preserves them, so both need write permission on them. */
  changeLease(caller: Credentials | undefined, lease: bigint): Asked {
    return this.#identify(caller) ?? this.#everyKey(caller, 'write', lease);
  }

  /**
   * Checks a revocation as etcd does. The root role passes at any revision, and anyone may revoke a lease without keys.
   */
  revokeAsEtcd(caller: Credentials | undefined, lease: bigint): Asked {
    return this.admin(caller) === undefined ? undefined : this.#everyKey(caller, 'write', lease);
  }

  /** Listing the keys of a lease needs read permission on them. */
  readLeaseKeys(caller: Credentials | undefined, lease: bigint): Asked {
    return this.#identify(caller) ?? this.#everyKey(caller, 'read', lease);
  }

  /** For requests that need a user, but no permission. */
  anyUser(caller: Credentials | undefined): Asked {
    return this.#identify(caller);
  }

  /**
   * A read that names no key needs no permission, but etcd rejects it if the credentials are outdated (doSerialize).
   */
  upToDate(caller: Credentials | undefined): Asked {
    const isOld = this.#auth.enabled && caller !== undefined && caller.revision < this.#auth.revision;
    return isOld ? 'old-revision' : undefined;
  }

  admin(caller: Credentials | undefined): Asked {
    return this.#auth.checkAdmin(caller);
  }

  #identify(caller: Credentials | undefined): Asked {
    return this.#auth.enabled && caller === undefined ? 'user-empty' : undefined;
  }

  /** Attaching a key to a lease requires write permission on all keys that the lease already has. */
  #attach(caller: Credentials | undefined, lease: bigint): Asked {
    return lease === 0n ? undefined : this.#everyKey(caller, 'write', lease);
  }

  #everyKey(caller: Credentials | undefined, access: 'read' | 'write', lease: bigint): Asked {
    if (!this.#auth.enabled) return undefined;
    const isRoot = this.#auth.checkAdmin(caller) === undefined;
    for (const key of this.#leases.keysOf(lease) ?? []) {
      const refusal = this.#auth.check(caller, access, key, EMPTY_BYTES);
      // For root the result is the same for every key.
      if (refusal !== undefined || isRoot) return refusal;
    }
    return undefined;
  }
}
