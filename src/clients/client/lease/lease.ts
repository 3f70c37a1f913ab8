/** A lease that is kept alive, and that knows when it can no longer be sure of itself. */

import type { Timer } from '../../../base/platform/index.ts';
import type { LeaseKeepAliveResponse } from '../../../rpc/wire/index.ts';
import { onAbort } from '../abort.ts';
import { CALL_OPTIONS, type CallOptions } from '../engine/call-options.ts';
import type { Engine } from '../engine/engine.ts';
import { LeaseLostError } from '../errors.ts';
import type { Rpcs } from '../rpc/rpc.ts';
import { type Cleanup, type Release, revocationOf } from './cleanup.ts';
import type { Fallback } from './fallback.ts';
import { leaseTime } from './lease-time.ts';
import type { OnBreak, Renewals, Renewed } from './renewals.ts';

export interface LeaseParts {
  readonly engine: Engine;
  readonly renewals: Renewals;
  readonly cleanup: Cleanup;
  readonly fallback: Fallback;
  /** The leases that the client renews, by id. */
  readonly alive: Map<bigint, Lease>;
}

/** Follows a lease that is renewed for somebody else. No work depends on it here, so it is tried until its whole TTL has passed. */
export interface LeaseObserver {
  onResponse(response: LeaseKeepAliveResponse): void;
  readonly onBreak: OnBreak;
}

/** A renewal is asked for when this part of the time has passed. */
const RENEW_AFTER = 1 / 3;
/** A member that has not answered after a further part is given up. */
const TIMEOUT_SHARE = 1 / 6;
/** So much before the end the lease counts as lost: clocks run differently, and a holder must let go of its work. */
const MARGIN = 1 / 10;

/**
 * A lease that the client renews until it is revoked or released. Its keys are deleted when it expires. If the client cannot
 * renew it, `signal` is aborted before the server can let it expire.
 */
export class Lease {
  readonly id: bigint;
  /** The time to live in seconds, as the server granted it. */
  readonly ttl: number;
  /** @internal If set, the other members renew the lease only while this resolves with true. */
  isWorthRenewing: ((rpc: Rpcs) => Promise<boolean>) | undefined;
  readonly #observer: LeaseObserver | undefined;
  readonly #context: LeaseParts;
  readonly #renewals: Renewals;
  readonly #ending = new AbortController();
  readonly #revocation: Release;
  #expiresAt: number;
  #isRenewing = false;
  #timer: Timer | undefined;
  #unsubscribe: (() => void) | undefined;

  /** @internal `askedAt` is the `leaseTime` of the request that granted or renewed it. */
  constructor(context: LeaseParts, id: bigint, ttl: number, askedAt: number, observer?: LeaseObserver) {
    this.#observer = observer;
    this.id = id;
    this.ttl = ttl;
    this.#context = context;
    this.#renewals = context.renewals;
    this.#revocation = revocationOf(id);
    this.#expiresAt = askedAt + ttl * 1000;
    this.#waitToRenew();
    this.#unsubscribe = onAbort(context.engine.closing, () =>
      this.#lose('is no longer kept alive: the client is closed'),
    );
  }

  /** Aborted with a `LeaseLostError` when the lease is lost, revoked or released. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** True while the lease certainly exists. After a pause of the process or a sleep of the machine, this is correct even before `signal` has fired. */
  get isAlive(): boolean {
    if (!this.signal.aborted && this.#leftMs() <= 0) this.#lose('was not renewed in time');
    return !this.signal.aborted;
  }

  /** The milliseconds until the lease counts as lost, unless it is renewed before. */
  get remainingMs(): number {
    return this.isAlive ? this.#leftMs() : 0;
  }

  #leftMs(): number {
    const marginMs = this.#observer === undefined ? this.ttl * 1000 * MARGIN : 0;
    return this.#expiresAt - marginMs - leaseTime(this.#context.engine.ports.clock);
  }

  #waitToRenew(): void {
    const ttlMs = this.ttl * 1000;
    const dueMs = this.#expiresAt - ttlMs * (1 - RENEW_AFTER) - leaseTime(this.#context.engine.ports.clock);
    this.#isRenewing = false;
    this.#after(dueMs, () => this.renewNow());
  }

  /** @internal */
  renewNow(): void {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    this.#renewals.renew(this.id, this.#onRenewed, this.#observer?.onBreak);
    this.#waitForRenewal();
  }

  #waitForRenewal(): void {
    const leftMs = this.#leftMs();
    const waitLimitMs = this.ttl * 1000 * TIMEOUT_SHARE;
    this.#after(Math.min(leftMs, waitLimitMs), () => {
      if (!this.isAlive) return;
      this.#renewals.goElsewhere();
      this.#waitForRenewal();
      void this.#askOtherMembers();
    });
  }

  /** The client's own endpoints are still asked, and the first response counts. */
  async #askOtherMembers(): Promise<void> {
    const { members } = this.#context.fallback;
    if (members === undefined) return;
    members.renewals.goElsewhere();
    const isWorthIt = (await this.isWorthRenewing?.(members.rpc).catch(() => false)) ?? true;
    if (isWorthIt && this.#isRenewing && this.isAlive) members.renewals.renew(this.id, this.#onRenewed);
  }

  #after(ms: number, fn: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#context.engine.ports.clock.setTimer(Math.max(0, ms), fn);
  }

  readonly #onRenewed: Renewed = (ttl, askedAt, response) => {
    if (!this.isAlive) return;
    this.#context.fallback.members?.renewals.forget(this.id);
    this.#observer?.onResponse(response);
    if (ttl <= 0) {
      this.#lose('has expired or was revoked');
      return;
    }
    this.#expiresAt = Math.max(this.#expiresAt, askedAt + ttl * 1000);
    this.#waitToRenew();
  };

  #lose(what: string): void {
    this.#end(new LeaseLostError(this.id, `lease ${this.id.toString(16)} ${what}`));
  }

  #end(reason: unknown): void {
    if (this.signal.aborted) return;
    this.#timer?.cancel();
    this.#unsubscribe?.();
    this.#renewals.forget(this.id);
    this.#context.fallback.members?.renewals.forget(this.id);
    this.#context.alive.delete(this.id);
    this.#ending.abort(reason);
  }

  /** Stops renewing the lease and aborts `signal`. The lease and its keys remain until the time to live is over. */
  release(): void {
    this.#lose('is no longer kept alive');
  }

  /**
   * Ends the lease now and deletes its keys. If the cluster cannot be reached in time, this rejects and the client keeps trying
   * in the background.
   */
  async revoke(options?: CallOptions): Promise<void> {
    const { engine, cleanup } = this.#context;
    CALL_OPTIONS.check('revoke', options, engine.ports.warn);
    await cleanup.wait(
      `the revocation of lease ${this.id.toString(16)}`,
      this.startRevoking(options),
      options,
    );
  }

  /** @internal Revokes it in the background. */
  startRevoking(options?: CallOptions): Promise<void> {
    this.#lose('was revoked');
    return this.#context.cleanup.start(this.#revocation, options);
  }

  toJSON(): { id: string; ttl: number; isAlive: boolean } {
    return { id: this.id.toString(), ttl: this.ttl, isAlive: this.isAlive };
  }

  /** Like {@link revoke}, but waits for at most 2 seconds, and does not throw if the cluster cannot be reached. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#context.cleanup.dispose(this.startRevoking());
  }
}
