/** Changes of keys as an async iterator. */
import { type Event, EventType } from '../../../rpc/wire/index.ts';
import { interruptible, onAbort } from '../abort.ts';
import type { Engine } from '../engine/engine.ts';
import { CancelledError, type EtcdError, withCallerStack } from '../errors.ts';
import { isPromise } from '../keys/codec.ts';
import type { Entry, EntryReader } from '../keys/entry.ts';
import { decodeKey } from '../keys/key.ts';
import { WATCH_EVENTS_MAX } from '../limits.ts';
import { Queue } from '../queue.ts';
import type { Watcher, WatchHub, WatchSink, WatchSpec } from './watch-hub.ts';

interface WatchParts {
  readonly engine: Engine;
  readonly watches: WatchHub;
}

/** A key was created or overwritten. */
export interface PutChange<V> {
  readonly type: 'put';
  readonly key: string;
  readonly revision: number;
  readonly entry: Entry<V>;
  /** The entry before the change, if the watch has `previous: true` and that revision has not been compacted. */
  readonly previous: Entry<V> | undefined;
}

/** A key was deleted, or its lease expired. */
export interface DeleteChange<V> {
  readonly type: 'delete';
  readonly key: string;
  readonly revision: number;
  readonly entry: undefined;
  readonly previous: Entry<V> | undefined;
}

export type Change<V> = PutChange<V> | DeleteChange<V>;

/** All changes of the watched keys in one revision, that is, by one request or transaction. */
export interface Revision<V> {
  readonly revision: number;
  readonly changes: readonly Change<V>[];
}

/** The client's own use of a watch. It is told when the watch loses its stream, and when it has one again. */
export interface WatchObserver {
  onConnected(): void;
  onDisconnected(): void;
}

export interface WatchSettings {
  readonly spec: WatchSpec;
  readonly from: number;
  readonly signal: AbortSignal | undefined;
  readonly observer?: WatchObserver;
  /** See {@link WatchHub.watch}. */
  readonly continuesRead?: boolean;
}

/**
 * The changes of keys, as an async iterator. It survives lost connections and leader changes without missing or repeating a
 * change. It throws a `CompactedError` if it falls so far behind that the next revision has been compacted.
 */
export class Watch<V> implements AsyncIterableIterator<Change<V>, undefined> {
  /** Resolves with the first revision that the watch covers, once the server has confirmed it. Rejects if it ends before. */
  readonly started: Promise<number>;
  readonly #context: WatchParts;
  readonly #reader: EntryReader<V>;
  readonly #watcher: Watcher;
  readonly #batches = new Queue<readonly Event[]>();
  readonly #fail: (error: EtcdError) => void;
  /** What a reader waits for; undefined if the reader is the client itself. */
  readonly #what: string | undefined;
  #loop: object | undefined;
  #unsubscribe: (() => void) | undefined;
  /** Events that wait. */
  #waiting = 0;
  /** Taken from the queue, and not yet by the reader. */
  #events: readonly Event[] = [];
  #at = 0;

  /** @internal */
  constructor(context: WatchParts, reader: EntryReader<V>, settings: WatchSettings) {
    const { spec, from, signal, observer, continuesRead = false } = settings;
    this.#context = context;
    this.#reader = reader;
    const name = spec.key.length === 1 && spec.key[0] === 0 ? 'any key' : JSON.stringify(decodeKey(spec.key));
    this.#what = observer === undefined ? `a change of ${name} (watch)` : undefined;
    const { promise: started, resolve: onStart, reject: onFailure } = Promise.withResolvers<number>();
    this.started =
      observer === undefined ? context.engine.busy(`the start of the watch of ${name}`, started) : started;
    // The iterator gets the error.
    this.started.catch(() => {});
    const sink: WatchSink = {
      ...observer,
      onStart,
      onEvents: (events) => this.#onEvents(events),
      onError: (error) => {
        onFailure(error);
        this.#finish(error);
      },
    };
    this.#watcher = context.watches.watch(spec, from, sink, continuesRead);
    this.#fail = onFailure;
    this.#unsubscribe = onAbort(signal, () => this.#stop(new CancelledError(signal?.reason)));
  }

  #onEvents(events: readonly Event[]): void {
    this.#waiting += events.length;
    this.#batches.push(events);
    if (this.#waiting > WATCH_EVENTS_MAX) this.#context.watches.rest(this.#watcher);
  }

  /** The next change. */
  async next(): Promise<IteratorResult<Change<V>, undefined>> {
    while (this.#at === this.#events.length)
      if (!(await this.#take())) return { done: true, value: undefined };
    const change = changeOf(this.#events[this.#at++]!, this.#reader);
    return { done: false, value: isPromise(change) ? await change : change };
  }

  /** Iterates over revisions instead of changes, so that all changes of a transaction arrive together. */
  revisions(): AsyncGenerator<Revision<V>, void> {
    this.#loop = {};
    return interruptible(this.#revisions(), () => this.close());
  }

  async *#revisions(): AsyncGenerator<Revision<V>, void> {
    try {
      for (;;) {
        if (this.#at === this.#events.length && !(await this.#take())) return;
        if (this.#at === this.#events.length) continue;
        const revision = revisionOf(this.#events[this.#at]!);
        const changes: Change<V>[] = [];
        while (this.#at < this.#events.length && revisionOf(this.#events[this.#at]!) === revision) {
          const change = changeOf(this.#events[this.#at++]!, this.#reader);
          changes.push(isPromise(change) ? await change : change);
        }
        yield { revision, changes };
      }
    } finally {
      this.close();
    }
  }

  async #take(): Promise<boolean> {
    let events: readonly Event[] | undefined;
    try {
      const next = this.#batches.next();
      events = (
        await (this.#what === undefined ? next : this.#context.engine.wait(this.#what, next, this.#loop))
      ).value;
    } catch (error) {
      throw withCallerStack(error);
    }
    if (events === undefined) return false;
    this.#events = events;
    this.#at = 0;
    this.#waiting -= events.length;
    if (this.#waiting < WATCH_EVENTS_MAX / 2) this.#context.watches.wake(this.#watcher);
    return true;
  }

  #stop(error?: EtcdError): void {
    this.#context.watches.cancel(this.#watcher);
    this.#batches.clear();
    this.#events = [];
    this.#at = 0;
    this.#finish(error);
    this.#fail(error ?? new CancelledError('the watch was closed'));
  }

  #finish(error?: EtcdError): void {
    this.#unsubscribe?.();
    this.#batches.end(error);
  }

  /** Ends the watch and its iterator. */
  close(): void {
    this.#stop();
  }

  async return(): Promise<IteratorResult<Change<V>, undefined>> {
    this.close();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
    this.#loop = {};
    return this;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}

export function revisionOf(event: Event): number {
  return event.kv?.modRevision ?? 0;
}

function changeOf<V>(event: Event, reader: EntryReader<V>): Change<V> | Promise<Change<V>> {
  const kv = event.kv!;
  const key = reader.key(kv);
  const revision = kv.modRevision;
  const previous = event.prevKv === undefined ? undefined : reader.read(event.prevKv);
  const entry = event.type === EventType.PUT ? reader.read(kv) : undefined;
  const change = (before: Entry<V> | undefined, after: Entry<V> | undefined): Change<V> =>
    after === undefined
      ? { type: 'delete', key, revision, entry: undefined, previous: before }
      : { type: 'put', key, revision, entry: after, previous: before };
  if (!isPromise(previous) && !isPromise(entry)) return change(previous, entry);
  return Promise.all([previous, entry]).then(([before, after]) => change(before, after));
}
