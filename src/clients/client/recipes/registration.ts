/** A key that stays in the cluster while its process runs, through lost leases and deletions. */
import type { KeyValue } from '../../../rpc/wire/index.ts';
import { onAbort } from '../abort.ts';
import { EXPIRES, GUARDS, OptionRules } from '../checks/options.ts';
import { SECONDS } from '../checks/values.ts';
import { Emitter } from '../emitter.ts';
import { CALL_OPTIONS, CALL_RULES, type CallOptions } from '../engine/call-options.ts';
import { Deadline } from '../engine/deadline.ts';
import { retry } from '../engine/timers.ts';
import { isTransient, LeaseLostError } from '../errors.ts';
import type { ClientContext } from '../keys/context.ts';
import { quoted } from '../keys/key.ts';
import { whenLost } from './key-events.ts';
import { Tenure } from './tenure.ts';

export interface RegisterOptions extends CallOptions {
  /** If this process dies, the key is deleted after this many seconds. Default: 10. */
  readonly ttl?: number | undefined;
}

export const REGISTER_OPTIONS = new OptionRules({ ...CALL_RULES, ttl: SECONDS }, EXPIRES, GUARDS);

/** The events of a registration. */
export interface RegistrationEvents {
  /** The lease was lost or the key was deleted. The client is trying to write the key again. */
  lost: [error: Error];
  /** The key is back. */
  restored: [];
}

/** A key that the client writes again whenever it is lost. It ends when it is closed, or with the client. */
export class Registration<In> {
  readonly #context: ClientContext;
  readonly #key: Uint8Array;
  readonly #encode: (value: In) => Uint8Array | Promise<Uint8Array>;
  readonly #ttl: number | undefined;
  readonly #events: Emitter<RegistrationEvents>;
  readonly #ending = new AbortController();
  /** Those whose revocation is not confirmed yet. */
  readonly #tenures = new Set<Tenure>();
  #current: Tenure | undefined;
  #value: Uint8Array = new Uint8Array(0);
  /** Callers of `update` whose value has not been written yet. */
  #updates: (() => void)[] = [];
  /** Aborted when the key has to be written again. */
  #round = new AbortController();
  #error: Error | undefined;
  #unsubscribe: (() => void) | undefined;

  /** @internal */
  constructor(
    context: ClientContext,
    key: Uint8Array,
    encode: (value: In) => Uint8Array | Promise<Uint8Array>,
    { ttl }: RegisterOptions,
  ) {
    this.#context = context;
    this.#key = key;
    this.#encode = encode;
    this.#ttl = ttl;
    this.#events = new Emitter(context.engine.ports.clock, ['lost', 'restored']);
  }

  /** @internal Writes the key for the first time. */
  async start(value: In, options: CallOptions): Promise<this> {
    const { engine } = this.#context;
    this.#value = await this.#encode(value);
    await this.#within(options, (deadline) => deadline.retry((limits) => this.#write(limits)));
    this.#unsubscribe = onAbort(engine.closing, () => this.#ending.abort(engine.closing.reason));
    this.#keep().catch(() => {});
    return this;
  }

  /** True while the key is in the cluster, as far as the client knows. */
  get isRegistered(): boolean {
    return !this.#ending.signal.aborted && this.#error === undefined && this.#current?.lease.isAlive === true;
  }

  /** While the key is lost: why it was lost, or why the last attempt to write it failed. */
  get error(): Error | undefined {
    return this.#error;
  }

  /** Adds a listener for one of the {@link RegistrationEvents}. */
  on<E extends keyof RegistrationEvents>(
    event: E,
    listener: (...values: RegistrationEvents[E]) => void,
  ): this {
    this.#events.add(event, listener);
    return this;
  }

  /** Adds a listener that is called once. */
  once<E extends keyof RegistrationEvents>(
    event: E,
    listener: (...values: RegistrationEvents[E]) => void,
  ): this {
    this.#events.add(event, listener, true);
    return this;
  }

  /** Removes a listener. */
  off<E extends keyof RegistrationEvents>(
    event: E,
    listener: (...values: RegistrationEvents[E]) => void,
  ): this {
    this.#events.remove(event, listener);
    return this;
  }

  /** Changes the value. If the cluster cannot be reached in time, this rejects and the value is written later. */
  async update(value: In, options: CallOptions = {}): Promise<void> {
    CALL_OPTIONS.check('update', options, this.#context.engine.ports.warn);
    this.#value = await this.#encode(value);
    const written = new Promise<void>((resolve) => void this.#updates.push(resolve));
    this.#round.abort();
    await this.#within(options, (deadline) => {
      deadline.endWith(this.#ending.signal);
      return deadline.race(written);
    });
  }

  /** Deletes the key. If the cluster cannot be reached in time, this rejects and the client keeps trying in the background. */
  async close(options?: CallOptions): Promise<void> {
    const { engine, cleanup } = this.#context;
    CALL_OPTIONS.check('close', options, engine.ports.warn);
    const freeing = this.#startClosing();
    if (!engine.isClosed) await cleanup.wait(`the deletion of ${quoted(this.#key)}`, freeing, options);
  }

  #startClosing(): Promise<void> {
    this.#unsubscribe?.();
    this.#ending.abort(new LeaseLostError(this.#current?.lease.id ?? 0n, 'the registration is closed'));
    if (this.#context.engine.isClosed) return Promise.resolve();
    const freeing = Promise.all([...this.#tenures].map((tenure) => this.#free(tenure))).then(() => {});
    freeing.catch(() => {});
    return freeing;
  }

  /** Like {@link close}, but waits for at most 2 seconds, and does not throw if the cluster cannot be reached. */
  async [Symbol.asyncDispose](): Promise<void> {
    const freeing = this.#startClosing();
    if (!this.#context.engine.isClosed) await this.#context.cleanup.dispose(freeing);
  }

  #within<T>(options: CallOptions, operation: (deadline: Deadline) => Promise<T>): Promise<T> {
    const { engine } = this.#context;
    const limits = { ...options, timeoutMs: options.timeoutMs ?? engine.timeoutMs };
    return Deadline.run(engine, `the registration of ${quoted(this.#key)}`, limits, operation);
  }

  /** Each write has a new lease. Revoking the old one then cancels every earlier write that may still be on its way. */
  async #write(options: CallOptions): Promise<void> {
    const { leases, rpc } = this.#context;
    const tenure = new Tenure(this.#context, await leases.grant({ ...options, ttl: this.#ttl }), false);
    this.#tenures.add(tenure);
    const updates = this.#updates.length;
    try {
      const { header } = await rpc.kv.put(
        { key: this.#key, value: this.#value, lease: tenure.lease.id },
        options,
      );
      tenure.revision = header?.revision ?? 0;
    } catch (error) {
      void this.#free(tenure);
      throw error;
    }
    if (this.#current !== undefined) void this.#free(this.#current);
    this.#current = tenure;
    for (const resolve of this.#updates.splice(0, updates)) resolve();
  }

  #free(tenure: Tenure): Promise<void> {
    const freeing = tenure.free();
    freeing.then(
      () => this.#tenures.delete(tenure),
      () => {},
    );
    return freeing;
  }

  async #keep(): Promise<void> {
    const { signal } = this.#ending;
    const onFailure = (error: unknown): boolean => {
      if (this.#error !== undefined) this.#error = error as Error;
      else if (!isTransient(error) || !this.isRegistered) this.#lose(error as Error);
      return true;
    };
    for (;;) {
      const cause = this.#updates.length > 0 ? undefined : await this.#interruption(this.#current!);
      signal.throwIfAborted();
      if (cause !== undefined) this.#lose(cause);
      await retry(this.#context.engine.ports, signal, () => this.#write({ signal }), onFailure);
      if (this.#error !== undefined) this.#events.emit('restored');
      this.#error = undefined;
    }
  }

  #lose(error: Error): void {
    this.#error = error;
    this.#events.emit('lost', error);
  }

  /** Resolves with an error when the key is lost, and with undefined when there is a new value or the registration ends. */
  async #interruption({ lease, revision }: Tenure): Promise<Error | undefined> {
    const round = new AbortController();
    this.#round = round;
    const subscriptions = [lease.signal, this.#ending.signal].map((signal) =>
      onAbort(signal, () => round.abort()),
    );
    // A restore can bring back an earlier value. A later one stays, because it may be a successor's.
    const isIntact = (kv: KeyValue | undefined): boolean =>
      kv !== undefined && (kv.lease === lease.id || kv.modRevision > revision);
    try {
      await whenLost(this.#context, this.#key, revision, isIntact, round.signal);
      return new LeaseLostError(lease.id, `the key ${quoted(this.#key)} was deleted`);
    } catch {
      return lease.signal.reason as Error | undefined;
    } finally {
      for (const unsubscribe of subscriptions) unsubscribe();
    }
  }
}
