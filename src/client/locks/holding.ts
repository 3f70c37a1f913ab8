/** The first place in a line, held: what a lock and a leadership have in common. */
import { CompareResult, CompareTarget } from '../../wire/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { EtcdError, LeaseLostError } from '../errors.js';
import { decodeKey } from '../keys/key.js';
import type { Condition } from '../keys/txn.js';
import type { Lease } from '../lease/lease.js';
import type { Place, WaitingLine } from './waiting-line.js';

export class Holding {
  /**
   * Greater than that of every earlier holder. Hand it on with each request to what the lock protects, and have that refuse
   * numbers below the greatest it has seen: then a holder that has lost the lock without noticing can do no harm.
   */
  readonly fence: number;
  /** The key that stands for the holder in etcd. */
  readonly key: string;
  readonly lease: Lease;
  protected readonly line: WaitingLine;
  protected readonly place: Place;
  readonly #ending = new AbortController();
  readonly #ownsLease: boolean;
  readonly #stopGuard: () => void;

  constructor(line: WaitingLine, place: Place, lease: Lease, ownsLease: boolean) {
    this.line = line;
    this.place = place;
    this.fence = place.createRevision;
    this.key = decodeKey(place.key);
    this.lease = lease;
    this.#ownsLease = ownsLease;
    this.#stopGuard = line.guard(place, () =>
      this.#end(new LeaseLostError(lease.id, `${this.key} was deleted`)),
    );
    const onLeaseEnd = (): void => this.#end(lease.signal.reason);
    lease.signal.addEventListener('abort', onLeaseEnd, { once: true });
    if (lease.signal.aborted) onLeaseEnd();
  }

  /**
   * Aborted before another client can be the holder, unless the key is deleted by hand: then as soon as that is known.
   */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** True while it is held. Right also in a process that was stopped for a while, before `signal` can fire. */
  get isHeld(): boolean {
    return this.lease.isAlive && !this.signal.aborted;
  }

  /** For `txn`: holds as long as this holder is the holder. Writes with this condition need no further fence. */
  get condition(): Condition {
    return {
      key: this.place.key,
      target: CompareTarget.CREATE,
      result: CompareResult.EQUAL,
      createRevision: this.place.createRevision,
    };
  }

  #end(reason: unknown): void {
    this.#stopGuard();
    if (!this.signal.aborted) this.#ending.abort(reason);
  }

  /** Gives it up; the next in line has it then. */
  async release(options?: CallOptions): Promise<void> {
    if (this.signal.aborted) return;
    this.#end(new LeaseLostError(this.lease.id, `${this.key} was released`));
    if (this.#ownsLease) await this.lease.revoke(options);
    else await this.line.leave(this.place, options);
  }

  /** {@link release}; if no server can be reached, the lease ends by itself. */
  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.release();
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
    }
  }
}
