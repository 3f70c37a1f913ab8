/**
 * Locks and elections share one mechanism: keys under a common prefix, each attached to its creator's lease and ordered
 * by create revision. The owner of the oldest key holds the lock, or leads. Every other owner waits for the deletion of
 * the key just before its own, so one deletion wakes one waiter and waiters are served in order of arrival.
 *
 * As in etcd, the key is the prefix plus the lease id in hex, so Go clients with their own sessions share one queue
 * with the callers of these services.
 *
 * All calls with one lease share that key, on whichever member they run, and no call knows of the others. So a call that ends
 * without a response deletes the key only while an older key exists: until then no call can have reported that it is first.
 * The call that created a first key leaves the decision to the leader (`abandoned-locks.ts`).
 */

import { concatBytes, EMPTY_BYTES, encodeUtf8, equalBytes } from '../../../../base/stdx/index.ts';
import { PutRequest, RequestOp, type TxnResponse } from '../../../../rpc/wire/index.ts';
import type { WatchableStore } from '../../../../store/mvcc/index.ts';
import { deleteIfUnchanged } from '../../../server/index.ts';
import { type CallerKv, createRevisionIs, firstFound, putOp, rangeOp } from '../kv/caller-kv.ts';
import { SESSION_TTL_SECONDS } from '../limits.ts';
import { PredecessorWait } from './predecessor-wait.ts';
import { type KeyInterval, noneOlderThan, oldestIn } from './queue-keys.ts';

/** Continues with the caller's lease, or with a new one if it gave none. */
export function withLease(kv: CallerKv, lease: bigint, next: (lease: bigint) => void): void {
  if (lease !== 0n) next(lease);
  else kv.grant(SESSION_TTL_SECONDS, next);
}

export interface Candidate {
  readonly keys: KeyInterval;
  readonly lease: bigint;
  /** True if the lease was granted for this call, so that no other call can share the key. */
  readonly isLeaseNew: boolean;
  /** Without one, an existing key keeps its value. */
  readonly value?: Uint8Array;
}

export class Candidacy {
  readonly key: Uint8Array;
  /** Set once the candidate has entered the queue. */
  createRevision = 0;
  readonly #kv: CallerKv;
  readonly #store: WatchableStore;
  readonly #candidate: Candidate;
  /** The revision at which this call wrote the key, or 0. */
  #modRevision = 0;
  #wait: PredecessorWait | undefined;

  constructor(kv: CallerKv, store: WatchableStore, candidate: Candidate) {
    this.#kv = kv;
    this.#store = store;
    this.#candidate = candidate;
    this.key = concatBytes([candidate.keys.key, encodeUtf8(candidate.lease.toString(16))]);
  }

  /** Enters the queue, or takes over the place that the lease already has. From then on, cancelling the call leaves the queue. */
  enter(done: (isFirst: boolean, response: TxnResponse) => void): void {
    const { key } = this;
    const { call } = this.#kv;
    const { keys, lease, value } = this.#candidate;
    const request = {
      compare: [createRevisionIs(key, 0)],
      success: [putOp(key, value ?? EMPTY_BYTES, lease), oldestIn(keys)],
      failure: [rangeOp({ key }), oldestIn(keys)],
    };
    this.#kv.txn(request, (response) => {
      const found = response.succeeded ? undefined : firstFound(response, 0);
      this.createRevision = found?.createRevision ?? response.header!.revision;
      const isFirst = firstFound(response, 1)?.createRevision === this.createRevision;
      const entered = (modRevision: number): void => {
        this.#modRevision = modRevision;
        call.notePut?.(this.#candidate.lease);
        if (call.finished) return this.leave();
        call.onCancel = () => this.leave();
        done(isFirst, response);
      };
      if (found === undefined) return entered(this.createRevision);
      const keepsValue = value === undefined || equalBytes(found.value, value);
      if (call.finished) return entered(0);
      // Writing the key again keeps the clean-up of an earlier call from deleting this call's place.
      const requestPut = PutRequest.create(
        keepsValue ? { key, lease, ignoreValue: true } : { key, lease, value },
      );
      const success = [RequestOp.create({ requestPut })];
      const rewrite = { compare: [createRevisionIs(key, this.createRevision)], success, failure: [] };
      this.#kv.txn(rewrite, ({ succeeded, header }) => {
        if (succeeded) entered(header!.revision);
        else if (!call.finished) this.enter(done);
      });
    });
  }

  /** Calls back once there is no older key, with whether the candidate's own key still exists. */
  awaitTurn(done: (isThere: boolean, response: TxnResponse) => void): void {
    this.#wait = new PredecessorWait(this.#kv, this.#store, this.#candidate.keys, this, (response) => {
      if (this.#kv.call.finished) return;
      done(firstFound(response, 1)?.createRevision === this.createRevision, response);
    });
  }

  /** Deletes the key if this call wrote it last and no client can hold it. Otherwise, or if that fails, it is left to its lease. */
  leave(): void {
    this.#wait?.cancel();
    const { key } = this;
    const modRevision = this.#modRevision;
    if (modRevision === 0) return;
    const deletion = deleteIfUnchanged(key, modRevision);
    const { keys, isLeaseNew } = this.#candidate;
    if (isLeaseNew) return this.#kv.cleanUp(deletion);
    const { locks, turningAway } = this.#kv.context.member;
    const isCreator = modRevision === this.createRevision;
    // A member with a stalled disk would never learn that the key has become the first.
    if (isCreator && turningAway.cause === 'disk') locks.release(key, modRevision);
    const compare = [noneOlderThan(keys, this.createRevision)];
    this.#kv.cleanUp(
      { compare, success: [], failure: [RequestOp.create({ requestTxn: deletion })] },
      ({ succeeded: isFirst }) => {
        if (isFirst && isCreator) locks.release(key, modRevision);
      },
    );
  }
}
