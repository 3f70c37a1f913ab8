/**
 * Checks permissions when an entry is applied, identically on every member. Users and roles may have changed since it
 * was proposed, in which case its credentials have an old revision (etcd's authApplierV3).
 */

import { compareSlices, copyOf, EMPTY_BYTES } from '../../base/stdx/index.ts';
import {
  DeleteRangeRequestView,
  decodeTxnRequest,
  LeaseRevokeRequest,
  PutRequestView,
  type ReplicatedRequestView,
  RequestKind,
} from '../../rpc/wire/index.ts';
import type { AuthRefusal, Credentials } from '../auth/index.ts';
import type { Permissions } from './permissions.ts';

export class EntryPermissions {
  readonly #permissions: Permissions;
  readonly #put = new PutRequestView();
  readonly #delete = new DeleteRangeRequestView();
  /** The last name that was decoded. */
  #nameBytes = EMPTY_BYTES;
  #name = '';

  constructor(permissions: Permissions) {
    this.#permissions = permissions;
  }

  /** Consecutive entries usually have the same user, so the decoded name is cached. */
  #callerOf(request: ReplicatedRequestView): Credentials | undefined {
    if (!request.hasCredentials) return undefined;
    const { buf, usernameStart: start, usernameEnd: end } = request;
    const bytes = this.#nameBytes;
    if (compareSlices(bytes, 0, bytes.length, buf, start, end) !== 0) {
      this.#nameBytes = copyOf(buf, start, end);
      this.#name = request.username();
    }
    return { user: this.#name, revision: request.authRevision };
  }

  /** Called only while auth is enabled. Internal requests need no permission. `usesEtcdFormat` describes the log. */
  check(request: ReplicatedRequestView, usesEtcdFormat = true): AuthRefusal | undefined {
    const { buf, requestStart: start, requestEnd: end } = request;
    const caller = this.#callerOf(request);
    switch (request.kind) {
      case RequestKind.PUT: {
        const put = this.#put;
        put.decode(buf, start, end);
        const { lease, prevKv } = put;
        if (lease === 0n && !prevKv) return this.#permissions.writeKey(caller, buf, put.keyStart, put.keyEnd);
        return this.#permissions.put(caller, { key: buf.subarray(put.keyStart, put.keyEnd), lease, prevKv });
      }
      case RequestKind.DELETE_RANGE: {
        const view = this.#delete;
        view.decode(buf, start, end);
        return this.#permissions.deleteRange(caller, {
          key: buf.subarray(view.keyStart, view.keyEnd),
          rangeEnd: buf.subarray(view.rangeEndStart, view.rangeEndEnd),
          prevKv: view.prevKv,
        });
      }
      case RequestKind.TXN:
        return this.#permissions.txn(caller, decodeTxnRequest(buf, start, end));
      case RequestKind.COMPACTION:
        return this.#permissions.admin(caller);
      case RequestKind.LEASE_GRANT:
        return this.#permissions.anyUser(caller);
      case RequestKind.LEASE_REVOKE: {
        const { id } = LeaseRevokeRequest.decode(buf, start, end);
        return usesEtcdFormat
          ? this.#permissions.revokeAsEtcd(caller, id)
          : this.#permissions.changeLease(caller, id);
      }
      default:
        return undefined;
    }
  }
}

export function credentialsOf(request: ReplicatedRequestView): Credentials | undefined {
  if (!request.hasCredentials) return undefined;
  return { user: request.username(), revision: request.authRevision };
}
