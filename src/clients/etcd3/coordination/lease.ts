/** A lease as an event emitter, kept alive until it is revoked or released. */
import { EventEmitter } from 'node:events';
import type { Timer } from '../../../base/platform/index.ts';
import { LeaseKeepAliveResponse } from '../../../rpc/wire/index.ts';
import { leaseTime, onAbort, type Renewed, type EtcdError as RequestError } from '../../client/index.ts';
import { PutBuilder } from '../builders/put-builder.ts';
import type { CallOptions } from '../call-options.ts';
import {
  ClientClosedError,
  EtcdLeaseInvalidError,
  errorOf,
  GRPCDeadlineExceededError,
  GRPCUnavailableError,
} from '../errors.ts';
import { LeaseState } from '../messages/enums.ts';
import type { ILeaseKeepAliveResponse } from '../messages/lease.ts';
import { KVClient } from '../rpc/kv-client.ts';
import { plainOf } from '../rpc/plain-messages.ts';
import type { Scope } from '../scope.ts';

export interface ILeaseOptions extends CallOptions {
  /** Default: true. */
  autoKeepAlive?: boolean | undefined;
}

interface LeaseEvents {
  /** The lease is gone, and not by {@link Lease.revoke}; or it could not be had. */
  lost: [error: Error];
  keepaliveFired: [];
  keepaliveSucceeded: [response: ILeaseKeepAliveResponse];
  /** The lease may still be renewed in time: it is not over before `lost`. */
  keepaliveFailed: [error: Error];
  keepaliveEstablished: [];
}

/** A renewal is asked for each time this part of the lease's time has passed. */
const RENEW_AFTER = 1 / 3;
/** In intervals: a renewal fails if it has no response shortly after the next one is due. */
const TIMEOUT_SHARE = 1.1;
/** Timers cannot wait for as long as leases can last. */
const RENEW_MS_MAX = 3_600_000;

/** As in `etcd3`. */
const RETRY_MS = 100;
const LOST_CONNECTION = 'We lost connection to etcd and our lease has expired.';

/** A lease, which is renewed until it is revoked or released. */
export class Lease extends EventEmitter<LeaseEvents> {
  readonly #scope: Scope;
  readonly #ttlMs: number;
  readonly #callOptions: CallOptions;
  readonly #granted: Promise<string>;
  #state: LeaseState = LeaseState.Pending;
  readonly #intervalMs: number;
  #id: bigint | undefined;
  #isKeptAlive = false;
  /** An automatic renewal has no response yet. */
  #isWaiting = false;
  #subscriptions: (() => void)[] = [];
  #expiresAt = 0;
  #renewing: Promise<ILeaseKeepAliveResponse> | undefined;
  #timer: Timer | undefined;

  /** `ttl` in seconds. */
  constructor(scope: Scope, ttl: number, options: ILeaseOptions = {}) {
    super();
    if (!(ttl >= 1)) throw new RangeError(`The TTL in an etcd lease must be at least 1 second. Got: ${ttl}`);
    const { autoKeepAlive = true, ...callOptions } = options;
    this.#scope = scope;
    this.#ttlMs = ttl * 1000;
    this.#intervalMs = Math.min(this.#ttlMs * RENEW_AFTER, RENEW_MS_MAX);
    this.#callOptions = callOptions;
    this.#granted = this.#grant(ttl, autoKeepAlive);
    // Users of the lease get the error, and `lost` reports it.
    this.#granted.catch((error: Error) => this.#lose(error));
  }

  get state(): LeaseState {
    return this.#state;
  }

  /** True once the lease is known to be revoked, released or lost. */
  revoked(): boolean {
    return this.#state === LeaseState.Revoked;
  }

  /** Resolves with the lease's id once there is one. */
  grant(): Promise<string> {
    return this.#granted;
  }

  /** Revokes the lease, which deletes its keys. */
  async revoke(options: CallOptions = this.#callOptions): Promise<void> {
    this.release();
    const id = await this.#granted.catch(() => undefined);
    if (id === undefined) return;
    try {
      await this.#scope.leaseClient.leaseRevoke({ ID: id }, options);
    } catch (error) {
      if (!(error instanceof EtcdLeaseInvalidError)) throw error;
    }
  }

  /** Stops renewing the lease, so that it expires. */
  release(): void {
    this.#state = LeaseState.Revoked;
    this.#stop();
  }

  /** Writes a key that is attached to this lease. */
  put(key: string | Buffer): PutBuilder {
    const { connections, prefix } = this.#scope;
    const kv = new KVClient({
      exec: (...call) =>
        connections.exec<never>(...call).catch((error: Error) => {
          if (error instanceof EtcdLeaseInvalidError) this.#lose(error);
          throw error;
        }),
    });
    return new PutBuilder(kv, prefix, key).lease(this.#granted).options(this.#callOptions);
  }

  /** Renews the lease now. */
  async keepaliveOnce(options: CallOptions = this.#callOptions): Promise<ILeaseKeepAliveResponse> {
    try {
      return await this.#scope.connections.engine.busy(
        'the renewal of a lease',
        this.#within(options, this.#renew()),
      );
    } catch (error) {
      if (error instanceof EtcdLeaseInvalidError) this.#lose(error);
      throw error;
    }
  }

  async #grant(ttl: number, autoKeepAlive: boolean): Promise<string> {
    const { engine } = this.#scope.connections;
    const askedAt = leaseTime(engine.ports.clock);
    const { ID } = await this.#scope.leaseClient.leaseGrant({ TTL: ttl }, this.#callOptions);
    this.#id = BigInt(ID);
    if (this.#state === LeaseState.Revoked) return ID;
    this.#state = LeaseState.Alive;
    this.#expiresAt = askedAt + this.#ttlMs;
    if (autoKeepAlive && !engine.isClosed) {
      this.#isKeptAlive = true;
      this.#subscriptions = [
        onAbort(engine.closing, () => this.#stop()),
        // A restored cluster may not have the lease.
        this.#scope.watches.onHistoryChange(() => this.#renewAfter(0, ID)),
      ];
      engine.ports.clock.defer(() => this.#keepAlive(ID, true));
    }
    return ID;
  }

  /** Renewals start at a fixed interval, however long their responses take. */
  #keepAlive(id: string, isFirst = false): void {
    if (!this.#isKeptAlive) return;
    const { connections } = this.#scope;
    this.#renewAfter(this.#intervalMs, id);
    if (isFirst) this.emit('keepaliveEstablished');
    if (connections.isMocked || !this.#isKeptAlive) return;
    this.emit('keepaliveFired');
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    this.#renew().then(
      (response) => {
        this.#isWaiting = false;
        if (this.#isKeptAlive) this.emit('keepaliveSucceeded', response);
      },
      (error: Error) => {
        this.#isWaiting = false;
        this.#onFailure(id, error);
      },
    );
  }

  #onFailure(id: string, error: Error): void {
    if (!this.#isKeptAlive) return;
    const isInvalid = error instanceof EtcdLeaseInvalidError;
    const isOver = isInvalid || leaseTime(this.#scope.connections.engine.ports.clock) >= this.#expiresAt;
    if (!isOver) this.#renewAfter(RETRY_MS, id);
    this.emit('keepaliveFailed', error);
    if (isOver) this.#lose(isInvalid ? error : new EtcdLeaseInvalidError(LOST_CONNECTION));
  }

  #onBreak(id: string, error: RequestError | undefined): void {
    const cause =
      error === undefined
        ? new GRPCUnavailableError('14 UNAVAILABLE: the stream was ended')
        : errorOf(error, 'Lease');
    // A listener that throws must not interrupt the connection's own work.
    this.#scope.connections.engine.ports.clock.defer(() => this.#onFailure(id, cause));
  }

  /** One renewal at a time serves all callers. */
  #renew(): Promise<ILeaseKeepAliveResponse> {
    this.#renewing ??= this.#askForRenewal().finally(() => {
      this.#renewing = undefined;
      this.#leaveStream();
    });
    return this.#renewing;
  }

  /** An open stream of renewals would keep the process alive. */
  #leaveStream(): void {
    if (this.#isKeptAlive || this.#renewing !== undefined || this.#id === undefined) return;
    this.#scope.renewals.forget(this.#id);
  }

  async #askForRenewal(): Promise<ILeaseKeepAliveResponse> {
    const id = await this.#granted;
    const { renewals, connections } = this.#scope;
    const { closing, isClosed, ports } = connections.engine;
    if (isClosed) throw new ClientClosedError('Lease');
    return new Promise((resolve, reject) => {
      const end = (): void => {
        timer.cancel();
        unsubscribe();
      };
      const unsubscribe = onAbort(closing, () => {
        end();
        reject(new ClientClosedError('Lease'));
      });
      const leftMs = this.#isKeptAlive ? this.#expiresAt - leaseTime(ports.clock) : 0;
      const waitLimitMs = Math.min(
        this.#intervalMs * TIMEOUT_SHARE,
        leftMs > 0 ? leftMs : Number.POSITIVE_INFINITY,
      );
      const timer = ports.clock.setTimer(waitLimitMs, () => {
        end();
        renewals.goElsewhere();
        renewals.forget(BigInt(id));
        reject(new GRPCUnavailableError('14 UNAVAILABLE: the lease keep-alive got no response'));
      });
      const onRenewed: Renewed = (ttl, askedAt, response) => {
        end();
        if (ttl <= 0) {
          reject(new EtcdLeaseInvalidError(id));
          return;
        }
        this.#expiresAt = askedAt + ttl * 1000;
        resolve(plainOf(LeaseKeepAliveResponse, response) as unknown as ILeaseKeepAliveResponse);
      };
      renewals.renew(BigInt(id), onRenewed, (error) => this.#onBreak(id, error));
    });
  }

  #within<T>({ deadline }: CallOptions, work: Promise<T>): Promise<T> {
    if (deadline === undefined || deadline === Number.POSITIVE_INFINITY) return work;
    const { clock } = this.#scope.connections.engine.ports;
    return new Promise((resolve, reject) => {
      const timer = clock.setTimer(Math.max(0, Number(deadline) - clock.wallTime()), () =>
        reject(new GRPCDeadlineExceededError('4 DEADLINE_EXCEEDED: Deadline exceeded')),
      );
      work.then(resolve, reject).finally(() => timer.cancel());
    });
  }

  #lose(error: Error): void {
    this.release();
    this.emit('lost', error);
  }

  #renewAfter(ms: number, id: string): void {
    this.#timer?.cancel();
    this.#timer = this.#scope.connections.engine.ports.clock.setTimer(ms, () => this.#keepAlive(id));
  }

  #stop(): void {
    this.#isKeptAlive = false;
    this.#timer?.cancel();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#leaveStream();
  }
}
