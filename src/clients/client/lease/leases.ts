/** Grants leases, and takes over existing ones. */

import { Status } from '../../../base/stdx/index.ts';
import { Reason } from '../../../rpc/wire/index.ts';
import type { CallOptions } from '../engine/call-options.ts';
import type { Engine } from '../engine/engine.ts';
import { EtcdError, hasReason, isTransient } from '../errors.ts';
import type { Rpcs } from '../rpc/rpc.ts';
import { type Cleanup, revocationOf } from './cleanup.ts';
import type { Fallback } from './fallback.ts';
import { Lease, type LeaseObserver, type LeaseParts } from './lease.ts';
import { leaseTime } from './lease-time.ts';
import { Renewals } from './renewals.ts';

export interface LeaseOptions extends CallOptions {
  /** The time to live: the lease expires this many seconds after its last renewal. Default: 10. */
  readonly ttl?: number | undefined;
}

export interface Grant {
  readonly id: bigint;
  readonly ttl: number;
  /** The lease lives for at least `ttl` seconds from this time. */
  readonly askedAt: number;
}

const TTL_DEFAULT = 10;
const GRANTS_MAX = 5;

export class Leases {
  readonly #parts: LeaseParts;
  readonly #rpc: Rpcs;

  constructor(engine: Engine, rpc: Rpcs, cleanup: Cleanup, fallback: Fallback) {
    this.#parts = { engine, cleanup, fallback, renewals: new Renewals(engine), alive: new Map() };
    this.#rpc = rpc;
  }

  /** A new lease, kept alive until it is revoked or released. */
  async grant({ ttl = TTL_DEFAULT, ...options }: LeaseOptions = {}): Promise<Lease> {
    const grant = await this.grantOnce(ttl, options);
    const waitedMs = leaseTime(this.#parts.engine.ports.clock) - grant.askedAt;
    if (waitedMs < (grant.ttl * 1000) / 2) return this.#keepAlive(grant);
    // After a long wait for a connection, that lease would count as lost at once.
    void this.#parts.cleanup.start(revocationOf(grant.id));
    return this.#keepAlive(await this.grantOnce(ttl, options));
  }

  /** A new lease that nobody renews. */
  async grantOnce(seconds: number, options: CallOptions): Promise<Grant> {
    const id = this.#newId();
    const ttl = Math.ceil(seconds);
    const askedAt = leaseTime(this.#parts.engine.ports.clock);
    for (let attempt = 1; ; attempt++) {
      try {
        return { id, ttl: (await this.#rpc.lease.grant({ id, ttl }, options)).ttl, askedAt };
      } catch (error) {
        // The id is ours alone: if it exists, an earlier attempt was applied.
        if (attempt > 1 && hasReason(error, 'LEASE_EXISTS')) return { id, ttl, askedAt };
        const isUndecided = error instanceof EtcdError && error.mayHaveBeenDone;
        if (isUndecided && isTransient(error) && attempt < GRANTS_MAX) continue;
        if (isUndecided || attempt > 1) void this.#parts.cleanup.start(revocationOf(id));
        throw error;
      }
    }
  }

  /** Keeps a lease alive that was granted elsewhere. */
  async adopt(id: bigint, options: CallOptions): Promise<Lease> {
    const { engine } = this.#parts;
    const askedAt = leaseTime(engine.ports.clock);
    const stream = this.#rpc.keepAlive({ ...options, timeoutMs: options.timeoutMs ?? engine.timeoutMs });
    stream.send({ id });
    const renewed = await engine.busy('a lease', stream.next()).finally(() => stream.cancel());
    const ttl = renewed.value?.ttl ?? 0;
    if (ttl <= 0) throw new EtcdError(Status.NOT_FOUND, Reason.LEASE_NOT_FOUND.message);
    return this.#parts.alive.get(id) ?? this.#keepAlive({ id, ttl, askedAt });
  }

  /** Keeps a lease alive that has just been renewed, on behalf of somebody else. */
  keepFor(id: bigint, ttl: number, observer: LeaseObserver): Lease {
    return this.#keepAlive({ id, ttl, askedAt: leaseTime(this.#parts.engine.ports.clock) }, observer);
  }

  /** Renews every lease now, so that those which the cluster no longer has count as lost. */
  renewAll(): void {
    for (const lease of this.#parts.alive.values()) lease.renewNow();
  }

  #keepAlive({ id, ttl, askedAt }: Grant, observer?: LeaseObserver): Lease {
    const lease = new Lease(this.#parts, id, ttl, askedAt, observer);
    if (!lease.signal.aborted) this.#parts.alive.set(id, lease);
    return lease;
  }

  /** Positive and not 0, like the ids that servers choose. */
  #newId(): bigint {
    let id = 0n;
    for (const byte of this.#parts.engine.ports.random.bytes(8)) id = (id << 8n) | BigInt(byte);
    return BigInt.asUintN(63, id) | 1n;
  }
}
