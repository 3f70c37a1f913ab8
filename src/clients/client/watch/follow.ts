/**
 * Mirrors keys in a local map. The map always shows a state that the cluster really had, and moves atomically from one
 * revision to a later one. It survives lost connections. If the revisions that it has missed were compacted, or the
 * cluster was restored, it reads the keys again and compares them with its contents.
 */
import { onAbort } from '../abort.ts';
import { OptionRules } from '../checks/options.ts';
import { checkValue, FUNCTION, MILLISECONDS, SIGNAL } from '../checks/values.ts';
import { Emitter } from '../emitter.ts';
import type { CallOptions } from '../engine/call-options.ts';
import { Deadline } from '../engine/deadline.ts';
import type { Engine } from '../engine/engine.ts';
import { backOffMs, retry, sleep } from '../engine/timers.ts';
import { CancelledError, EtcdError, hasReason, type InvalidValueError } from '../errors.ts';
import type { Entry } from '../keys/entry.ts';
import { RETRY_MS_MAX } from '../limits.ts';
import { type Difference, type Step, StepReader, type Wait } from './steps.ts';
import type { Revision, Watch, WatchObserver } from './watch.ts';

const INSPECT = Symbol.for('nodejs.util.inspect.custom');
const UNTIL_OPTIONS = new OptionRules({ signal: SIGNAL, timeoutMs: MILLISECONDS });

/** The events of a followed map. */
export interface FollowEvents<V> {
  /** The map has changed. */
  change: [step: Step<V>];
  /** The map has lost its connection and may be missing changes. */
  stale: [];
  /** The map has caught up again. */
  fresh: [];
  /** The map no longer follows. `error` is undefined if it was closed. */
  end: [error: unknown];
}

/** Where the map gets its state from. */
export interface FollowSource<V> {
  /** For messages. */
  readonly name: string;
  /** False for an entry that does not belong in the map. */
  includes(entry: Entry<V>): boolean;
  list(signal: AbortSignal): Promise<{ readonly revision: number; readonly entries: readonly Entry<V>[] }>;
  watch(from: number, signal: AbortSignal, observer: WatchObserver): Watch<V>;
  /** The cluster's revision, its number of keys, and whether one of them was put after `revision`. */
  probe(
    revision: number,
    signal: AbortSignal,
  ): Promise<{ revision: number; count: number; hasNewer: boolean }>;
}

/**
 * A local copy of keys that the client keeps up to date. Its content is always a state that the cluster really had. Keys whose
 * values cannot be decoded are left out of `size`, `has` and iteration; {@link invalid} lists them. Iteration is in the order
 * in which the keys first appeared.
 */
export class Follow<V> implements ReadonlyMap<string, V> {
  readonly #engine: Engine;
  readonly #source: FollowSource<V>;
  readonly #ending = new AbortController();
  readonly #readers = new Set<StepReader<V>>();
  readonly #events: Emitter<FollowEvents<V>>;
  readonly #invalid = new Map<string, InvalidValueError>();
  readonly #subscriptions: (() => void)[] = [];
  #entries = new Map<string, Entry<V>>();
  /** The keys in the range that the source does not include. The cluster counts them too. */
  readonly #excluded = new Set<string>();
  #revision = 0;
  #error: unknown;
  #isStale = false;
  /** Aborted when the stream is lost during the check whether the map has caught up. */
  #catchingUp: AbortController | undefined;

  /** @internal */
  constructor(engine: Engine, source: FollowSource<V>) {
    this.#engine = engine;
    this.#source = source;
    this.#events = new Emitter(engine.ports.clock, ['change', 'stale', 'fresh', 'end']);
  }

  /** @internal Resolves when the map has its first state. */
  async start(signal: AbortSignal | undefined): Promise<this> {
    const { closing } = this.#engine;
    this.#subscriptions.push(onAbort(signal, () => this.#end(new CancelledError(signal?.reason))));
    if (this.#error !== undefined) throw this.#error;
    this.#subscriptions.push(onAbort(closing, () => this.#end(closing.reason)));
    try {
      this.#take(await this.#source.list(this.#ending.signal));
    } catch (error) {
      this.#end(error);
      throw this.#error ?? error;
    }
    void this.#run();
    return this;
  }

  /** The revision of the last change, or of the last time that the map was read as a whole. */
  get revision(): number {
    return this.#revision;
  }

  /** Why the map no longer follows: its signal was aborted, the user lost the permission, or the client was closed. */
  get error(): unknown {
    return this.#error;
  }

  /** True from the loss of the connection until the map has caught up again, and after the map has ended. */
  get isStale(): boolean {
    return this.#isStale;
  }

  /** The keys whose values the codec or schema rejects, each with its error. */
  get invalid(): ReadonlyMap<string, InvalidValueError> {
    return this.#invalid;
  }

  get size(): number {
    return this.#entries.size - this.#invalid.size;
  }

  has(key: string): boolean {
    return this.#entries.has(key) && !this.#invalid.has(key);
  }

  /** The key's value. Throws an `InvalidValueError` if the key is one of {@link invalid}. */
  get(key: string): V | undefined {
    return this.#entries.get(key)?.value;
  }

  /** The key's value with its revisions. */
  entry(key: string): Entry<V> | undefined {
    return this.#entries.get(key);
  }

  forEach(callback: (value: V, key: string, map: ReadonlyMap<string, V>) => void, thisArg?: unknown): void {
    for (const [key, value] of this) callback.call(thisArg, value, key, this);
  }

  *keys(): MapIterator<string> {
    for (const [key] of this.entries()) yield key;
  }

  *values(): MapIterator<V> {
    for (const entry of this.#entries.values()) if (entry.error === undefined) yield entry.value;
  }

  *entries(): MapIterator<[string, V]> {
    for (const entry of this.#entries.values()) if (entry.error === undefined) yield [entry.key, entry.value];
  }

  [Symbol.iterator](): MapIterator<[string, V]> {
    return this.entries();
  }

  toJSON(): Record<string, V> {
    return Object.fromEntries(this);
  }

  // This is what `console.log` shows. As a declared member, its symbol would make the types of two copies of the client differ.
  static {
    const inspect = function (this: Follow<unknown>) {
      return new Map(this);
    };
    Object.defineProperty(Follow.prototype, INSPECT, { value: inspect });
  }

  /** Adds a listener for one of the {@link FollowEvents}. */
  on<E extends keyof FollowEvents<V>>(event: E, listener: (...values: FollowEvents<V>[E]) => void): this {
    this.#events.add(event, listener);
    return this;
  }

  /** Adds a listener that is called once. */
  once<E extends keyof FollowEvents<V>>(event: E, listener: (...values: FollowEvents<V>[E]) => void): this {
    this.#events.add(event, listener, true);
    return this;
  }

  /** Removes a listener. */
  off<E extends keyof FollowEvents<V>>(event: E, listener: (...values: FollowEvents<V>[E]) => void): this {
    this.#events.remove(event, listener);
    return this;
  }

  /** Iterates over the changes of the map from now on. A reader that falls far behind gets several steps merged into one. */
  changes(): AsyncIterableIterator<Step<V>, undefined> {
    const what = `a change of the followed map ${this.#source.name}`;
    return this.#newReader((next, loop) => this.#engine.wait(what, next, loop));
  }

  /** @internal Like {@link changes}, for a caller that tells the simulation itself what it waits for. */
  steps(): AsyncIterableIterator<Step<V>, undefined> {
    return this.#newReader((next) => next);
  }

  #newReader(wait: Wait): StepReader<V> {
    const reader = new StepReader<V>((gone) => this.#readers.delete(gone), wait);
    if (this.#ending.signal.aborted) reader.end(this.#error);
    else this.#readers.add(reader);
    return reader;
  }

  /** Resolves with the map as soon as `condition` returns true. The condition is checked now and after each change. */
  async until(
    condition: (map: this) => boolean,
    options?: Pick<CallOptions, 'signal' | 'timeoutMs'>,
  ): Promise<this> {
    checkValue('until: the condition', condition, FUNCTION);
    UNTIL_OPTIONS.check('until', options, this.#engine.ports.warn);
    if (condition(this)) return this;
    const steps = this.steps();
    const what = `a condition on the followed map ${this.#source.name}`;
    return Deadline.run(this.#engine, what, options ?? {}, async (deadline) => {
      do {
        if ((await deadline.race(steps.next())).done === true) throw new CancelledError('the map is closed');
      } while (!condition(this));
      return this;
    }).finally(() => steps.return?.());
  }

  async #run(): Promise<void> {
    const { ports } = this.#engine;
    const { signal } = this.#ending;
    const read = () => this.#source.list(signal);
    try {
      for (;;) {
        const error = await this.#watch();
        if (signal.aborted || error === undefined) return;
        this.#onDisconnected();
        if (!isHistoryLost(error)) await sleep(ports.clock, RETRY_MS_MAX, signal);
        this.#take(await retry(ports, signal, read, isPassing), hasReason(error, 'HISTORY_CHANGED'));
        this.#setStale(false);
      }
    } catch (error) {
      this.#end(error);
    }
  }

  /** Applies changes until the map is closed, or resolves with the error after which the map has to be read again. */
  async #watch(): Promise<unknown> {
    const watch = this.#source.watch(this.#revision + 1, this.#ending.signal, {
      onConnected: () => void (this.#isStale && this.#catchUp()),
      onDisconnected: () => this.#onDisconnected(),
    });
    try {
      for await (const revision of watch.revisions()) if (!this.#ending.signal.aborted) this.#apply(revision);
      return undefined;
    } catch (error) {
      if (isPassing(error)) return error;
      throw error;
    }
  }

  #onDisconnected(): void {
    this.#catchingUp?.abort();
    this.#setStale(true);
  }

  /** A watch does not say when it has delivered its backlog, so the map compares itself with the cluster. */
  async #catchUp(): Promise<void> {
    const { ports } = this.#engine;
    this.#catchingUp?.abort();
    this.#catchingUp = new AbortController();
    const { signal } = this.#catchingUp;
    for (let attempts = 0; !signal.aborted; attempts++) {
      const [revision, size] = [this.#revision, this.#entries.size + this.#excluded.size];
      const cluster = await this.#source.probe(revision, signal).catch(() => undefined);
      const isEqual = cluster?.hasNewer === false && cluster.count === size && cluster.revision >= revision;
      if (!isEqual) await sleep(ports.clock, backOffMs(ports, attempts), signal);
      const hasPassed =
        cluster !== undefined && cluster.revision > revision && this.#revision >= cluster.revision;
      if (signal.aborted || !(isEqual || hasPassed)) continue;
      this.#setStale(false);
      return;
    }
  }

  #setStale(isStale: boolean): void {
    if (isStale === this.#isStale || this.#ending.signal.aborted) return;
    this.#isStale = isStale;
    this.#events.emit(isStale ? 'stale' : 'fresh');
  }

  #apply({ revision, changes }: Revision<V>): void {
    const differences = changes.flatMap(({ key, entry }) => {
      const before = this.#entries.get(key);
      this.#excluded.delete(key);
      const after = entry !== undefined && this.#admit(entry) ? entry : undefined;
      if (after === undefined) this.#entries.delete(key);
      else this.#entries.set(key, after);
      return before === undefined && after === undefined ? [] : { key, before, after };
    });
    this.#step(revision, differences);
  }

  #admit(entry: Entry<V>): boolean {
    const isIncluded = this.#source.includes(entry);
    if (!isIncluded) this.#excluded.add(entry.key);
    return isIncluded;
  }

  /** A whole state takes the place of the one there is. */
  #take(
    { revision, entries }: { readonly revision: number; readonly entries: readonly Entry<V>[] },
    isRestored = false,
  ): void {
    const former = this.#entries;
    this.#excluded.clear();
    const present = new Map(entries.filter((entry) => this.#admit(entry)).map((entry) => [entry.key, entry]));
    const differences: Difference<V>[] = [];
    for (const [key, before] of former)
      if (!present.has(key)) differences.push({ key, before, after: undefined });
    for (const [key, after] of present) {
      const before = former.get(key);
      // After a restore, the same revision can stand for another value.
      const isSame =
        before?.modRevision === after.modRevision &&
        ((!isRestored && revision >= this.#revision) || hasSameContent(before, after));
      if (!isSame) differences.push({ key, before, after });
    }
    this.#entries = present;
    this.#step(revision, differences);
  }

  #step(revision: number, changes: readonly Difference<V>[]): void {
    this.#revision = revision;
    if (changes.length === 0) return;
    for (const { key, after } of changes) {
      if (after?.error === undefined) this.#invalid.delete(key);
      else this.#invalid.set(key, after.error);
    }
    for (const reader of this.#readers) reader.push({ revision, changes });
    this.#events.emit('change', { revision, changes });
  }

  #end(error?: unknown): void {
    if (this.#ending.signal.aborted) return;
    this.#error = error;
    this.#isStale = true;
    this.#catchingUp?.abort();
    this.#ending.abort(error);
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    for (const reader of this.#readers) reader.end(error);
    this.#readers.clear();
    this.#events.emit('end', error);
  }

  /** Stops following. The map keeps its current content. */
  close(): void {
    this.#end();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}

/** Values that are objects count as different, because only their codec knows how to compare them. */
function hasSameContent<V>(one: Entry<V>, other: Entry<V>): boolean {
  if (one.error !== undefined || other.error !== undefined) return false;
  return (
    one.value === other.value && one.lease === other.lease && one.createRevision === other.createRevision
  );
}

function isHistoryLost(error: unknown): boolean {
  return error instanceof EtcdError && (error.reason === 'COMPACTED' || error.reason === 'HISTORY_CHANGED');
}

/** A later attempt may succeed. */
function isPassing(error: unknown): boolean {
  if (!(error instanceof EtcdError)) return false;
  return !['CLOSED', 'CANCELLED', 'PERMISSION_DENIED', 'AUTH_FAILED', 'INVALID_ARGUMENT'].includes(
    error.reason,
  );
}
