/**
 * A key in a restored snapshot can refer to a lease that is missing. If that ID were granted again, the key would belong to the
 * new lease only on the members that restart afterwards, and only they would delete it. The grant must be applied as etcd applies
 * it, so it is refused before it is proposed.
 */
import { decodeUtf8 } from '../../../../base/stdx/index.js';
import { type ServerCall, Status } from '../../../../rpc/transport/index.js';
import type { Refusal } from '../../../../rpc/wire/index.js';
import { authReason } from '../../../../store/state-machine/index.js';
import { identify } from '../auth/credentials.js';
import { type ApiContext, refuse } from '../context.js';

const ID_OF_MISSING_LEASE: Refusal = {
  code: Status.FAILED_PRECONDITION,
  message:
    "etcdserver: keys still refer to an earlier lease with this ID (use another ID, or delete those keys; the member's log names one)",
};

export class OrphanGuard {
  readonly #context: ApiContext;
  /** The number of keys at the last warning about each ID. A warning searches all keys, so a mere retry gets none. */
  readonly #warnedCounts = new Map<bigint, number>();

  constructor(context: ApiContext) {
    this.#context = context;
  }

  /** Returns false if it has taken the call over to refuse it. */
  admitsGrant(call: ServerCall, id: bigint): boolean {
    const { lessor, permissions } = this.#context.machine;
    if (lessor.orphanCountOf(id) === 0) return true;
    identify(this.#context, call, (caller) => {
      const refusal = authReason(permissions.anyUser(caller));
      if (refusal === undefined) this.#warn(id);
      refuse(call, refusal ?? ID_OF_MISSING_LEASE);
    });
    return false;
  }

  #warn(id: bigint): void {
    const { lessor, store } = this.#context.machine;
    const count = lessor.orphanCountOf(id);
    if (this.#warnedCounts.get(id) === count) return;
    this.#warnedCounts.set(id, count);
    let key: Uint8Array | undefined;
    store.forEachLeased((keyId, lease) => {
      if (lease === id) key ??= store.copyKey(keyId);
    });
    if (key === undefined) return;
    this.#context.log.log(
      'warn',
      'refused to grant a lease, because keys refer to a missing lease with its ID',
      {
        'lease-id': id.toString(16),
        'key-count': count,
        key: decodeUtf8(key, 0, key.length),
        remedy: 'delete these keys, or put them again with another lease or none',
      },
    );
  }
}
