/** A lease that is kept alive, and that knows when it can no longer be sure of itself. */
import type { Timer } from '../../platform/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { EtcdError, LeaseLostError } from '../errors.js';
import type { ClientContext } from '../keys/context.js';
import type { Renewals } from './renewals.js';

/** A renewal is asked for when this part of the time has passed. */
const RENEW_AFTER = 1 / 3;
/** A member that has not answered after a further part is given up. */
const PATIENCE = 1 / 6;
/** So much before the end the lease counts as lost: clocks run differently, and a holder must let go of its work. */
const MARGIN = 1 / 10;

/**
 * Keys, locks and leadership end with their lease. `signal` is aborted, with a `LeaseLostError`, before the server can end
 * the lease: stop then what only its holder may do. A process that was stopped and goes on asks `isAlive` first, which is
 * right even before the signal can fire.
 */
export class Lease {
  readonly id: bigint;
  /** Seconds, as the server granted them. */
  readonly ttl: number;
  readonly #context: ClientContext;
  readonly #renewals: Renewals;
  readonly #ending = new AbortController();
  #expiresAt: number;
  #timer: Timer | undefined;

  /** `askedAt`: when the lease was asked for. */
  constructor(context: ClientContext, renewals: Renewals, id: bigint, ttl: number, askedAt: number) {
    this.id = id;
    this.ttl = ttl;
    this.#context = context;
    this.#renewals = renewals;
    this.#expiresAt = askedAt + ttl * 1000;
    context.engine.closing.addEventListener('abort', this.#onClientEnd);
    this.#waitToRenew();
  }

  /** Aborted when the lease is lost or revoked. */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** True as long as another client cannot have yet what this lease holds. */
  get isAlive(): boolean {
    if (!this.signal.aborted && this.#leftMs() <= 0) this.#lose('was not renewed in time');
    return !this.signal.aborted;
  }

  /** Milliseconds until it counts as lost, unless it is renewed. */
  get remainingMs(): number {
    return this.isAlive ? this.#leftMs() : 0;
  }

  #leftMs(): number {
    return this.#expiresAt - this.ttl * 1000 * MARGIN - this.#context.engine.ports.clock.now();
  }

  #waitToRenew(): void {
    const ttlMs = this.ttl * 1000;
    const dueMs = this.#expiresAt - ttlMs * (1 - RENEW_AFTER) - this.#context.engine.ports.clock.now();
    this.#after(dueMs, () => {
      this.#renewals.renew(this.id, (ttl, askedAt) => this.#onRenewed(ttl, askedAt));
      this.#waitForRenewal();
    });
  }

  #waitForRenewal(): void {
    const leftMs = this.#leftMs();
    const patienceMs = this.ttl * 1000 * PATIENCE;
    this.#after(Math.min(leftMs, patienceMs), () => {
      if (!this.isAlive) return;
      this.#renewals.goElsewhere();
      this.#waitForRenewal();
    });
  }

  #after(ms: number, fn: () => void): void {
    this.#timer?.cancel();
    this.#timer = this.#context.engine.ports.clock.setTimer(Math.max(0, ms), fn);
  }

  #onRenewed(ttl: number, askedAt: number): void {
    if (!this.isAlive) return;
    if (ttl <= 0) {
      this.#lose('has ended');
      return;
    }
    this.#expiresAt = Math.max(this.#expiresAt, askedAt + ttl * 1000);
    this.#waitToRenew();
  }

  #lose(what: string): void {
    this.#end(new LeaseLostError(this.id, `lease ${this.id.toString(16)} ${what}`));
  }

  readonly #onClientEnd = (): void => this.#lose('is no longer kept alive: the client is closed');

  #end(reason: unknown): void {
    this.#timer?.cancel();
    this.#context.engine.closing.removeEventListener('abort', this.#onClientEnd);
    this.#renewals.forget(this.id);
    if (!this.signal.aborted) this.#ending.abort(reason);
  }

  /** No more renewals: the lease, with what it holds, ends after its time. `signal` fires. */
  release(): void {
    this.#lose('is no longer kept alive');
  }

  /** Ends the lease now, and all keys with it. */
  async revoke(options?: CallOptions): Promise<void> {
    this.#lose('was revoked');
    try {
      await this.#context.rpc.lease.revoke({ id: this.id }, options);
    } catch (error) {
      if (!(error instanceof EtcdError) || error.reason !== 'LEASE_NOT_FOUND') throw error;
    }
  }

  /** {@link revoke}; without an error if no server can be reached, as the lease ends by itself then. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.revoke();
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
    }
  }
}
