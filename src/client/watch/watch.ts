/** Changes of keys as an async iterator. */
import { type Event, EventType } from '../../wire/index.js';
import { CancelledError, type EtcdError } from '../errors.js';
import { isPromise } from '../keys/codec.js';
import type { ClientContext } from '../keys/context.js';
import type { Entry, EntryReader } from '../keys/entry.js';
import { WATCH_EVENTS_MAX } from '../limits.js';
import { Queue } from '../queue.js';
import type { Watcher, WatchSpec } from './watch-hub.js';

export interface PutChange<V> {
  readonly type: 'put';
  readonly key: string;
  readonly revision: number;
  readonly entry: Entry<V>;
  /** The entry before the change, if the watch asked for it and it is not compacted. */
  readonly previous: Entry<V> | undefined;
}

export interface DeleteChange<V> {
  readonly type: 'delete';
  readonly key: string;
  readonly revision: number;
  readonly entry: undefined;
  readonly previous: Entry<V> | undefined;
}

export type Change<V> = PutChange<V> | DeleteChange<V>;

/** All that happened to the watched keys in one revision: one transaction's work. */
export interface Revision<V> {
  readonly revision: number;
  readonly changes: readonly Change<V>[];
}

/**
 * Ends when it is closed or its signal is aborted. It goes on over lost connections and changes of leader without losing
 * or doubling anything. If it fell so far behind that its next revision is compacted, it throws a `CompactedError`.
 */
export class Watch<V> implements AsyncIterableIterator<Change<V>, undefined> {
  /** The first revision it delivers; from here on nothing is missed. */
  readonly started: Promise<number>;
  readonly #context: ClientContext;
  readonly #reader: EntryReader<V>;
  readonly #watcher: Watcher;
  readonly #signal: AbortSignal | undefined;
  readonly #batches = new Queue<readonly Event[]>();
  readonly #fail: (error: EtcdError) => void;
  /** Events that wait. */
  #waiting = 0;
  /** Taken from the queue, and not yet by the reader. */
  #events: readonly Event[] = [];
  #at = 0;

  constructor(
    context: ClientContext,
    spec: WatchSpec,
    from: number,
    reader: EntryReader<V>,
    signal: AbortSignal | undefined,
  ) {
    this.#context = context;
    this.#reader = reader;
    this.#signal = signal;
    let onStart: (revision: number) => void = () => {};
    let onFailure: (error: EtcdError) => void = () => {};
    this.started = new Promise((resolve, reject) => {
      onStart = resolve;
      onFailure = reject;
    });
    // The iterator gets the error.
    this.started.catch(() => {});
    this.#watcher = context.watches.watch(spec, from, {
      onStart,
      onEvents: (events) => this.#onEvents(events),
      onError: (error) => {
        onFailure(error);
        this.#finish(error);
      },
    });
    this.#fail = onFailure;
    if (signal?.aborted === true) this.#onAbort();
    else signal?.addEventListener('abort', this.#onAbort);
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

  /** The changes by revisions: all of one transaction together. */
  async *revisions(): AsyncGenerator<Revision<V>, void> {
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
    const { value: events } = await this.#batches.next();
    if (events === undefined) return false;
    this.#events = events;
    this.#at = 0;
    this.#waiting -= events.length;
    if (this.#waiting < WATCH_EVENTS_MAX / 2) this.#context.watches.wake(this.#watcher);
    return true;
  }

  readonly #onAbort = (): void => {
    const error = new CancelledError(this.#signal?.reason);
    this.#context.watches.cancel(this.#watcher);
    this.#batches.clear();
    this.#finish(error);
    this.#fail(error);
  };

  #finish(error?: EtcdError): void {
    this.#signal?.removeEventListener('abort', this.#onAbort);
    this.#batches.end(error);
  }

  /** Ends the watch; the iterator is done. */
  close(): void {
    this.#context.watches.cancel(this.#watcher);
    this.#batches.clear();
    this.#events = [];
    this.#at = 0;
    this.#finish();
  }

  async return(): Promise<IteratorResult<Change<V>, undefined>> {
    this.close();
    return { done: true, value: undefined };
  }

  [Symbol.asyncIterator](): this {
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
