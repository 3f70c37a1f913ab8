/** The limits of an operation that consists of several requests and waits. */
import type { Timer } from '../../../base/platform/index.ts';
import { Status } from '../../../base/stdx/index.ts';
import { onAbort, unlessAborted } from '../abort.ts';
import { CancelledError, EtcdError, hasReason, isTransient, withCallerStack } from '../errors.ts';
import { RETRY_MS_MIN } from '../limits.ts';
import type { CallOptions } from './call-options.ts';
import type { Engine } from './engine.ts';
import { outlastsRequest, waitForLink, waitsLonger } from './link-wait.ts';
import { retry, sleep } from './timers.ts';

/** Its signal is aborted, with the error to throw, when the caller's signal is, the time is up, or the client is closed. */
export class Deadline {
  /** For the requests that belong to the operation. */
  readonly options: CallOptions;
  /** The last failure of a request that was retried. It explains a timeout. */
  lastError: EtcdError | undefined;
  readonly #engine: Engine;
  readonly #given: CallOptions;
  readonly #ending = new AbortController();
  readonly #subscriptions: (() => void)[] = [];
  readonly #timer: Timer | undefined;

  private constructor(engine: Engine, what: string, options: CallOptions) {
    const { timeoutMs = 0, signal, metadata, endpoint, requireLeader } = options;
    this.#engine = engine;
    this.#given = options;
    this.options = { signal: this.signal, metadata, endpoint, requireLeader };
    this.#subscriptions.push(onAbort(signal, () => this.#ending.abort(new CancelledError(signal?.reason))));
    this.endWith(engine.closing);
    if (timeoutMs === 0 || timeoutMs === Number.POSITIVE_INFINITY) return;
    this.#timer = engine.ports.clock.setTimer(timeoutMs, () => {
      // A request's own error would name a limit that did not end this wait.
      const cause = hasReason(this.lastError, 'UNREACHABLE')
        ? engine.unreachableError(endpoint === undefined ? undefined : engine.linkOf(endpoint))
        : this.lastError;
      const text = `timed out after ${timeoutMs} ms while waiting for ${what} (timeoutMs)`;
      const message = cause === undefined ? text : `${text}: ${cause.message}`;
      this.#ending.abort(new EtcdError(Status.DEADLINE_EXCEEDED, message, { cause }));
    });
  }

  /** Runs an operation. `what` completes "waiting for ...". Without `options.timeoutMs` there is no time limit. */
  static async run<T>(
    engine: Engine,
    what: string,
    options: CallOptions,
    operation: (deadline: Deadline) => Promise<T>,
  ): Promise<T> {
    const deadline = new Deadline(engine, what, options);
    const { signal } = deadline;
    try {
      signal.throwIfAborted();
      const work = operation(deadline);
      return await (deadline.#timer === undefined ? engine.wait(what, work) : engine.busy(what, work));
    } catch (error) {
      const thrown =
        signal.aborted && error instanceof CancelledError && !error.mayHaveBeenDone ? signal.reason : error;
      deadline.#ending.abort(thrown);
      throw withCallerStack(thrown);
    } finally {
      deadline.#timer?.cancel();
      for (const unsubscribe of deadline.#subscriptions) unsubscribe();
    }
  }

  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /** The operation also fails when this signal is aborted, with its reason. */
  endWith(signal: AbortSignal): void {
    this.#subscriptions.push(onAbort(signal, () => this.#ending.abort(signal.reason)));
  }

  /** Waits for work that continues even if the operation ends. */
  race<T>(work: Promise<T>): Promise<T> {
    return unlessAborted(work, this.signal);
  }

  /** Makes a request that may wait for a connection for as long as the operation's own time limit allows. */
  async whenConnected<T>(request: (options: CallOptions) => Promise<T>): Promise<T> {
    for (;;) {
      if (waitsLonger(this.#engine, this.#given)) await this.#engine.busy('a connection', this.#connect());
      try {
        return await request(this.options);
      } catch (error) {
        if (!outlastsRequest(this.#engine, this.#given, error)) throw error;
        await sleep(this.#engine.ports.clock, RETRY_MS_MIN, this.signal);
      }
    }
  }

  async #connect(): Promise<void> {
    const engine = this.#engine;
    const { endpoint } = this.#given;
    const link = endpoint === undefined ? undefined : engine.linkOf(endpoint);
    if ((link ?? engine.links.pick())?.connection !== undefined) return;
    this.lastError = engine.unreachableError(link);
    let wait: Timer | undefined;
    const connected = new Promise<void>((resolve, reject) => {
      const done = (error?: EtcdError): void => (error === undefined ? resolve() : reject(error));
      wait = waitForLink(engine, link, this.#given, Number.POSITIVE_INFINITY, done);
    });
    await this.race(connected).finally(() => wait?.cancel());
    this.lastError = undefined;
  }

  /** Repeats a request that does no harm when it is applied twice, until it succeeds or the operation ends. */
  retry<T>(request: (options: CallOptions) => Promise<T>): Promise<T> {
    const mayRetry = (error: unknown): boolean => {
      if (isTransient(error)) this.lastError = error;
      return isTransient(error);
    };
    const work = retry(this.#engine.ports, this.signal, () => request(this.options), mayRetry);
    return this.#engine.busy('a response from the cluster', work);
  }
}
