/** Waits until a key is first in a queue of keys. The same read checks that the key still exists. */

import { copyOf, EMPTY_BYTES } from '../../../../base/stdx/index.ts';
import {
  EVENT_DELETE,
  type WatchableStore,
  type Watcher,
  type WatchSink,
} from '../../../../store/mvcc/index.ts';
import { type CallerKv, firstFound, rangeOp, type TxnContinuation } from '../kv/caller-kv.ts';
import { type KeyInterval, youngestBefore } from './queue-keys.ts';

/** Events go no further than this member. */
const ALWAYS_READY = { ready: true };

export interface OwnKey {
  readonly key: Uint8Array;
  readonly createRevision: number;
}

export class PredecessorWait implements WatchSink {
  readonly reader = ALWAYS_READY;
  readonly #kv: CallerKv;
  readonly #store: WatchableStore;
  readonly #keys: KeyInterval;
  readonly #key: Uint8Array;
  readonly #createRevision: number;
  readonly #done: TxnContinuation;
  #watcher: Watcher | undefined;
  #isOver = false;
  #isAskingSoon = false;

  /**
   * Calls back when no key of the interval is older than the caller's. The second operation of the response is a range
   * of the caller's key.
   */
  constructor(kv: CallerKv, store: WatchableStore, keys: KeyInterval, own: OwnKey, done: TxnContinuation) {
    this.#kv = kv;
    this.#store = store;
    this.#keys = keys;
    this.#key = own.key;
    this.#createRevision = own.createRevision;
    this.#done = done;
    this.#askSoon();
  }

  cancel(): void {
    this.#isOver = true;
    this.#stopWatching();
  }

  deliver(): void {
    this.#askSoon();
  }

  /** The key's history is compacted, so its current state is read instead. */
  compacted(): void {
    this.#askSoon();
  }

  /** Defers the read, which must not run while entries are applied or events are delivered. */
  #askSoon(): void {
    if (this.#isAskingSoon) return;
    this.#isAskingSoon = true;
    this.#kv.context.member.clock.defer(() => {
      this.#isAskingSoon = false;
      if (this.#isOver) return;
      this.#stopWatching();
      this.#ask();
    });
  }

  #ask(): void {
    const before = youngestBefore(this.#keys, this.#createRevision);
    const request = { compare: [], success: [before, rangeOp({ key: this.#key })], failure: [] };
    this.#kv.txn(request, (response) => {
      if (this.#isOver) return;
      const found = firstFound(response, 0);
      if (found !== undefined) return this.#watch(copyOf(found.key), response.header!.revision + 1);
      this.#isOver = true;
      this.#done(response);
    });
  }

  #watch(key: Uint8Array, startRevision: number): void {
    const spec = { key, rangeEnd: EMPTY_BYTES, startRevision, eventMask: EVENT_DELETE, prevKv: false };
    this.#watcher = this.#store.watch(spec, this);
  }

  #stopWatching(): void {
    if (this.#watcher !== undefined) this.#store.cancel(this.#watcher);
    this.#watcher = undefined;
  }
}
