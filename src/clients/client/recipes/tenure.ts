/** One attempt to acquire something, and the time in which it is held: a lease, and the keys that were claimed under it. */
import type { KeyValue } from '../../../rpc/wire/index.ts';
import { onAbort } from '../abort.ts';
import { EXPIRES, GUARDS, OptionRules } from '../checks/options.ts';
import { rule, SECONDS } from '../checks/values.ts';
import { CALL_RULES, type CallOptions } from '../engine/call-options.ts';
import { Deadline } from '../engine/deadline.ts';
import type { ClientContext } from '../keys/context.ts';
import { revocationOf } from '../lease/cleanup.ts';
import { Lease } from '../lease/lease.ts';
import { Claim } from './claim.ts';

/** The options for acquiring a lock, a leadership, a permit or a barrier. */
export interface HoldOptions extends CallOptions {
  /** How long to wait for it. By default the wait has no limit. */
  readonly timeoutMs?: number | undefined;
  /** If this process dies, others can acquire it after this many seconds. Default: 10. */
  readonly ttl?: number | undefined;
  /** Holds it under this lease instead of a new one. `ttl` then has no effect. A lease can hold each lock only once. */
  readonly lease?: Lease | undefined;
}

export const HOLD_RULES = {
  ...CALL_RULES,
  ttl: SECONDS,
  lease: rule('a lease from client.lease() or client.adoptLease()', (value) => value instanceof Lease),
};
export const HOLD_CRITICAL = [EXPIRES, GUARDS, ['wait', 'blocking', 'shared', 'limit', 'permits', 'prefix']];
export const HOLD_OPTIONS = new OptionRules(HOLD_RULES, ...HOLD_CRITICAL);

export class Tenure {
  readonly context: ClientContext;
  readonly lease: Lease;
  /** The first one stands for the holder. */
  readonly claims: Claim[] = [];
  /** The last revision at which the claims were seen. */
  revision = 0;
  /** Called with a claimed key that was read again, because changes may have been missed or undone. */
  repair: ((kv: KeyValue) => Promise<void>) | undefined;
  readonly #isBorrowed: boolean;
  #revoking: Promise<void> | undefined;

  constructor(context: ClientContext, lease: Lease, isBorrowed: boolean) {
    this.context = context;
    this.lease = lease;
    this.#isBorrowed = isBorrowed;
    if (isBorrowed) return;
    const revocation = revocationOf(lease.id);
    context.cleanup.keep(revocation);
    onAbort(lease.signal, () => context.cleanup.forget(revocation));
  }

  claim(key: Uint8Array): Claim {
    const claim = new Claim(this.context, this.lease, this.#isBorrowed, key);
    this.claims.push(claim);
    return claim;
  }

  /** Removes the keys, in the background. After a failure it can be called again. */
  free(options?: CallOptions): Promise<void> {
    const work = this.#isBorrowed
      ? Promise.all(this.claims.map((claim) => claim.drop())).then(() => {})
      : (this.#revoking ??= this.lease.startRevoking(options));
    work.catch(() => {
      this.#revoking = undefined;
    });
    return work;
  }
}

/**
 * Runs `steps` under a lease. Resolves with the tenure if they return true. If they return false or fail, or the caller gives
 * up, whatever they have claimed is removed.
 */
export async function acquire(
  context: ClientContext,
  what: string,
  options: HoldOptions,
  steps: (tenure: Tenure, deadline: Deadline) => Promise<boolean>,
): Promise<Tenure | undefined> {
  let tenure: Tenure | undefined;
  let isHeld = false;
  try {
    isHeld = await Deadline.run(context.engine, what, options, async (deadline) => {
      const grant = (limits: CallOptions) => context.leases.grant({ ...limits, ttl: options.ttl });
      const lease = options.lease ?? (await deadline.whenConnected(grant));
      tenure = new Tenure(context, lease, options.lease !== undefined);
      deadline.endWith(lease.signal);
      // A candidate that is cut off from its endpoints cannot take its turn, and must not block those behind it.
      lease.isWorthRenewing = async () => false;
      const isAcquired = await steps(tenure, deadline).finally(() => {
        lease.isWorthRenewing = undefined;
      });
      if (!lease.isAlive) throw lease.signal.reason;
      deadline.signal.throwIfAborted();
      return isAcquired;
    });
    return isHeld ? tenure : undefined;
  } finally {
    if (!isHeld && tenure !== undefined) await context.cleanup.waitBriefly(tenure.free());
  }
}
