/**
 * The recipe behind locks and elections, the same that etcd's own clients and its lock service use, so that all of them
 * exclude one another: each candidate puts a key that ends with its lease; the oldest key is first.
 */
import { concatBytes } from '../../stdx/index.js';
import {
  CompareResult,
  CompareTarget,
  FilterType,
  type KeyValue,
  SortOrder,
  SortTarget,
} from '../../wire/index.js';
import type { CallOptions } from '../engine/call-options.js';
import { CancelledError, ConflictError, EtcdError, LeaseLostError } from '../errors.js';
import type { ClientContext } from '../keys/context.js';
import { encodeKey, type Key, prefixEnd } from '../keys/key.js';
import type { Lease } from '../lease/lease.js';

const SLASH = Uint8Array.of(0x2f);
const ATTEMPTS_MAX = 5;

/** A key in a line. */
export interface Place {
  readonly key: Uint8Array;
  /** Revision of the put that took the place: greater than that of all places before it. */
  readonly createRevision: number;
}

export class WaitingLine {
  readonly #context: ClientContext;
  readonly #prefix: Uint8Array;

  constructor(context: ClientContext, name: Key) {
    this.#context = context;
    this.#prefix = concatBytes([encodeKey(name), SLASH]);
  }

  #keyOf(lease: Lease): Uint8Array {
    return concatBytes([this.#prefix, encodeKey(lease.id.toString(16))]);
  }

  /** Takes a place at the end. A lease has one at most. */
  async join(lease: Lease, value: Uint8Array, options: CallOptions): Promise<Place> {
    const key = this.#keyOf(lease);
    const request = {
      compare: [{ key, target: CompareTarget.CREATE, result: CompareResult.EQUAL, createRevision: 0 }],
      success: [{ requestPut: { key, value, lease: lease.id } }],
      failure: [{ requestRange: { key } }],
    };
    for (let attempt = 1; ; attempt++) {
      try {
        const { header, responses, succeeded } = await this.#context.rpc.kv.txn(request, options);
        if (!succeeded && attempt === 1)
          throw new ConflictError('the lease has a place in this line already');
        const there = responses[0]?.responseRange?.kvs[0]?.createRevision;
        return { key, createRevision: succeeded ? (header?.revision ?? 0) : (there ?? 0) };
      } catch (error) {
        // Done twice, it finds the place that it took the first time.
        const isUndecided =
          error instanceof EtcdError && error.mayHaveBeenDone && error.reason !== 'CANCELLED';
        if (!isUndecided || error.reason === 'CLOSED' || attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }

  /** The key before ours, and whether ours still stands: both of one revision. */
  async look(
    place: Place,
    options: CallOptions,
  ): Promise<{ before: KeyValue | undefined; revision: number }> {
    const earlier = {
      key: this.#prefix,
      rangeEnd: prefixEnd(this.#prefix),
      maxCreateRevision: place.createRevision - 1,
      sortTarget: SortTarget.CREATE,
      sortOrder: SortOrder.DESCEND,
      limit: 1,
    };
    const success = [{ requestRange: { key: place.key } }, { requestRange: earlier }];
    const { header, responses } = await this.#context.rpc.kv.txn({ success }, options);
    const ours = responses[0]?.responseRange?.kvs[0];
    if (ours?.createRevision !== place.createRevision)
      throw new LeaseLostError(0n, 'the place in line is lost');
    return { before: responses[1]?.responseRange?.kvs[0], revision: header?.revision ?? 0 };
  }

  /** Resolves when the place is the first one. */
  async wait(place: Place, lease: Lease, options: CallOptions): Promise<void> {
    for (;;) {
      const { before, revision } = await this.look(place, options);
      if (before === undefined) {
        if (!lease.isAlive) throw lease.signal.reason;
        return;
      }
      await this.#gone(before.key, revision + 1, [lease.signal, options.signal]);
    }
  }

  /** Resolves when a key is deleted; early if the history is compacted, as the line is looked at again then. */
  #gone(key: Uint8Array, from: number, signals: readonly (AbortSignal | undefined)[]): Promise<void> {
    const { watches } = this.#context;
    return new Promise((resolve, reject) => {
      const spec = { key, rangeEnd: new Uint8Array(0), filters: [FilterType.NOPUT] };
      const end = (error?: unknown): void => {
        watches.cancel(watcher);
        for (const signal of signals) signal?.removeEventListener('abort', onAbort);
        if (error === undefined) resolve();
        else reject(error);
      };
      const onAbort = (): void => {
        const aborted = signals.find((signal) => signal?.aborted === true);
        const reason = aborted?.reason;
        end(reason instanceof LeaseLostError ? reason : new CancelledError(reason));
      };
      const watcher = watches.watch(spec, from, {
        onStart: () => {},
        onEvents: () => end(),
        onError: (error) => end(error.reason === 'COMPACTED' ? undefined : error),
      });
      for (const signal of signals) signal?.addEventListener('abort', onAbort);
      if (signals.some((signal) => signal?.aborted === true)) onAbort();
    });
  }

  /** Calls `onLost` when the place's key is deleted by another client, until the function that this gives is called. */
  guard(place: Place, onLost: () => void): () => void {
    const { watches } = this.#context;
    const spec = { key: place.key, rangeEnd: new Uint8Array(0), filters: [FilterType.NOPUT] };
    const watcher = watches.watch(spec, place.createRevision + 1, {
      onStart: () => {},
      onEvents: onLost,
      // The lease decides then.
      onError: () => {},
    });
    return () => watches.cancel(watcher);
  }

  /** Leaves the line, or gives up what came of it. */
  async leave(place: Place, options?: CallOptions): Promise<void> {
    const ours = {
      key: place.key,
      target: CompareTarget.CREATE,
      result: CompareResult.EQUAL,
      createRevision: place.createRevision,
    };
    const success = [{ requestDeleteRange: { key: place.key } }];
    await this.#context.rpc.kv.txn({ compare: [ours], success }, options);
  }

  /** Leaves the line when it is not known whether a place was taken. */
  async withdraw(lease: Lease): Promise<void> {
    await this.#context.rpc.kv.deleteRange({ key: this.#keyOf(lease) });
  }

  /** The first in line. */
  async first(options?: CallOptions): Promise<KeyValue | undefined> {
    const request = {
      key: this.#prefix,
      rangeEnd: prefixEnd(this.#prefix),
      sortTarget: SortTarget.CREATE,
      sortOrder: SortOrder.ASCEND,
      limit: 1,
    };
    return (await this.#context.rpc.kv.range(request, options)).kvs[0];
  }
}
