/**
 * Locks and elections share one mechanism: keys under a common prefix, each attached to its creator's lease and ordered
 * by create revision. The owner of the oldest key holds the lock, or leads. Every other owner waits for the deletion of
 * the key just before its own, so one deletion wakes one waiter and waiters are served in order of arrival.
 *
 * As in etcd, the key is the prefix plus the lease id in hex, so Go clients with their own sessions share one queue
 * with the callers of these services.
 */
import type { WatchableStore } from '../../../mvcc/index.js';
import { concatBytes, encodeUtf8 } from '../../../stdx/index.js';
import type { RequestOp, TxnResponse } from '../../../wire/index.js';
import { type CallerKv, createRevisionIs, deleteOp, firstFound, putOp, rangeOp } from '../kv/caller-kv.js';
import { SESSION_TTL_SECONDS } from '../limits.js';
import { PredecessorWait } from './predecessor-wait.js';
import type { KeyInterval } from './queue-keys.js';

/** Continues with the caller's lease, or with a new one if it gave none. */
export function withLease(kv: CallerKv, lease: bigint, next: (lease: bigint) => void): void {
  if (lease !== 0n) next(lease);
  else kv.grant(SESSION_TTL_SECONDS, next);
}

export class Candidacy {
  readonly key: Uint8Array;
  readonly lease: bigint;
  /** Set once the candidate has entered the queue. */
  createRevision = 0;
  readonly #kv: CallerKv;
  readonly #store: WatchableStore;
  readonly #keys: KeyInterval;
  #wait: PredecessorWait | undefined;

  constructor(kv: CallerKv, store: WatchableStore, keys: KeyInterval, lease: bigint) {
    this.#kv = kv;
    this.#store = store;
    this.#keys = keys;
    this.lease = lease;
    this.key = concatBytes([keys.key, encodeUtf8(lease.toString(16))]);
  }

  /**
   * Enters the queue, or finds the place that the lease already has. If the key existed, the first operation of the
   * response is a range of it. The results of `also` follow. From now on, cancelling the call gives up the place.
   */
  enter(value: Uint8Array, also: readonly RequestOp[], done: (response: TxnResponse) => void): void {
    const { call } = this.#kv;
    const request = {
      compare: [createRevisionIs(this.key, 0)],
      success: [putOp(this.key, value, this.lease), ...also],
      failure: [rangeOp({ key: this.key }), ...also],
    };
    this.#kv.txn(request, (response) => {
      const found = response.succeeded ? undefined : firstFound(response, 0);
      this.createRevision = found?.createRevision ?? response.header!.revision;
      if (!call.finished) {
        call.onCancel = () => this.leave();
        done(response);
      } else if (response.succeeded) {
        // The client will never learn of this new place. A place that already existed also belongs to another call.
        this.leave();
      }
    });
  }

  /** Calls back once there is no older key, with whether the candidate's own key still exists. */
  awaitTurn(done: (isThere: boolean, response: TxnResponse) => void): void {
    this.#wait = new PredecessorWait(this.#kv, this.#store, this.#keys, this, (response) => {
      if (this.#kv.call.finished) return;
      done(firstFound(response, 1)?.createRevision === this.createRevision, response);
    });
  }

  /** Deletes the candidate's key, unless it has been recreated since. */
  leave(): void {
    this.#wait?.cancel();
    const request = {
      compare: [createRevisionIs(this.key, this.createRevision)],
      success: [deleteOp(this.key)],
      failure: [],
    };
    // If this fails, the key goes when its lease expires.
    this.#kv.cleanUp(request);
  }
}
