/** What locks, leaderships, permits and barriers have in common while they are held. */
import type { KeyValue } from '../../../rpc/wire/index.ts';
import { onAbort } from '../abort.ts';
import { CALL_OPTIONS, type CallOptions } from '../engine/call-options.ts';
import { LeaseLostError } from '../errors.ts';
import { isCreatedAt } from '../keys/guarded-writes.ts';
import { decodeKey } from '../keys/key.ts';
import type { Condition } from '../keys/txn.ts';
import type { Lease } from '../lease/lease.ts';
import { whenLost } from './key-events.ts';
import type { Tenure } from './tenure.ts';

export class Holding {
  /**
   * The fencing token: a number greater than that of every earlier holder of a lock or leadership. Send it with each request to an external resource,
   * and make the resource reject tokens below the greatest that it has seen.
   */
  readonly fence: number;
  /** The key that represents the holder, relative to the namespace. */
  readonly key: string;
  /** The lease that it is held under. */
  readonly lease: Lease;
  readonly #tenure: Tenure;
  readonly #ending = new AbortController();
  readonly #unsubscribe: () => void;
  #isReleased = false;

  /** @internal `skip` is the length of the namespace. */
  constructor(tenure: Tenure, skip: number) {
    const { context, lease, claims, revision } = tenure;
    this.#tenure = tenure;
    this.fence = claims[0]!.createRevision;
    this.key = decodeKey(claims[0]!.key, skip);
    this.lease = lease;
    this.#unsubscribe = onAbort(lease.signal, () => this.#ending.abort(lease.signal.reason));
    for (const claim of this.signal.aborted ? [] : claims) {
      const isIntact = async (kv: KeyValue | undefined): Promise<boolean> => {
        if (!claim.isIntact(kv)) return false;
        await tenure.repair?.(kv!);
        return true;
      };
      whenLost(context, claim.key, revision, isIntact, this.signal).then(
        () => {
          this.#end('was deleted');
          void tenure.free();
        },
        () => {},
      );
    }
  }

  /**
   * Aborted with a `LeaseLostError` when it is released or lost. If the lease cannot be renewed, that happens before another
   * client can acquire it. If someone deletes the key or revokes the lease, it happens as soon as the client learns of it.
   */
  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** True while it is held. After a pause of the process or a sleep of the machine, this is correct even before `signal` has fired. */
  get isHeld(): boolean {
    return this.lease.isAlive && !this.signal.aborted;
  }

  /** A condition for `txn` that is true while this holder's key exists. Other writes take `{ fence: lock }`. */
  get condition(): Condition {
    return isCreatedAt(this.#tenure.claims[0]!.key, this.fence);
  }

  #end(how: string): void {
    this.#unsubscribe();
    this.#ending.abort(new LeaseLostError(this.lease.id, `${this.key} ${how}`));
  }

  /**
   * Releases it, retrying through leader changes. If the cluster cannot be reached in time, this rejects and the client keeps
   * trying in the background. It can be called more than once.
   */
  async release(options?: CallOptions): Promise<void> {
    const { engine, cleanup } = this.#tenure.context;
    CALL_OPTIONS.check('release', options, engine.ports.warn);
    const freeing = this.#startReleasing(options);
    if (engine.isClosed) return;
    // What was lost before needs no confirmation: it ends with its lease.
    if (this.#isReleased) await cleanup.wait(`the release of ${JSON.stringify(this.key)}`, freeing, options);
    else await cleanup.waitBriefly(freeing);
  }

  #startReleasing(options?: CallOptions): Promise<void> {
    this.#isReleased ||= !this.signal.aborted;
    this.#end('was released');
    return this.#tenure.context.engine.isClosed ? Promise.resolve() : this.#tenure.free(options);
  }

  toJSON(): { key: string; fence: number; lease: string; isHeld: boolean } {
    return { key: this.key, fence: this.fence, lease: this.lease.id.toString(), isHeld: this.isHeld };
  }

  /** Like {@link release}, but waits for at most 2 seconds, and does not throw if the cluster cannot be reached. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { engine, cleanup } = this.#tenure.context;
    const freeing = this.#startReleasing();
    if (engine.isClosed) return;
    await (this.#isReleased ? cleanup.dispose(freeing) : cleanup.waitBriefly(freeing));
  }
}
