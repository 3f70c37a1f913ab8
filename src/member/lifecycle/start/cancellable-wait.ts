/** Waiting that ends at once when the server closes, and that explains itself in the log. */
import { type Clock, type LogSink, Notable } from '../../../base/platform/index.ts';
import { WAIT_LOG_MS, WAIT_PAUSE_MS_MAX, WAIT_PAUSE_MS_MIN, WAIT_PAUSE_SHARE } from '../limits.ts';

/** The server was closed while it was waiting. */
export class AbandonedError extends Error {
  override readonly name = 'AbandonedError';
}

export class CancellableWait {
  readonly #clock: Clock;
  readonly #sink: LogSink;
  readonly #waits = new Set<() => void>();
  readonly #onWait: ((reason: string) => void) | undefined;
  #isStopped = false;
  #reason = '';
  #reasonSince = 0;
  #loggedAt = 0;

  constructor(clock: Clock, sink: LogSink, onWait?: (reason: string) => void) {
    this.#onWait = onWait;
    this.#clock = clock;
    this.#sink = sink;
  }

  /** Resolves with the result of `work`, or with undefined after `ms`. Rejects with {@link AbandonedError}. */
  within<T>(ms: number, work?: Promise<T>): Promise<T | undefined> {
    return new Promise((resolve, reject) => {
      const end = (settle: () => void): void => {
        timer.cancel();
        this.#waits.delete(abandon);
        settle();
      };
      const abandon = (): void => end(() => reject(new AbandonedError('the server is closing')));
      const timer = this.#clock.setTimer(ms, () => end(() => resolve(undefined)));
      this.#waits.add(abandon);
      work?.then(
        (value) => end(() => resolve(value)),
        (error: unknown) => end(() => reject(error)),
      );
      if (this.#isStopped) abandon();
    });
  }

  /** Like {@link within}, without a time limit. */
  until<T>(work: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      const abandon = (): void => reject(new AbandonedError('the server is closing'));
      this.#waits.add(abandon);
      void work.then(resolve, reject).then(() => this.#waits.delete(abandon));
      if (this.#isStopped) abandon();
    });
  }

  /** Resolves with whether a request to the member has succeeded in time. */
  async succeeds(ms: number, begin: (done: (refusal: unknown) => void) => void): Promise<boolean> {
    const request = new Promise<boolean>((resolve) => begin((refusal) => resolve(refusal === undefined)));
    return (await this.within(ms, request)) === true;
  }

  /** Logs why a member without data cannot start yet, and pauses. The pauses grow while the reason stays the same. */
  async waitBecause(reason: string): Promise<void> {
    const now = this.#clock.now();
    this.#onWait?.(reason);
    const isNew = reason !== this.#reason;
    if (isNew) [this.#reason, this.#reasonSince] = [reason, now];
    if (isNew || now - this.#loggedAt >= WAIT_LOG_MS) {
      this.#loggedAt = now;
      this.#sink.log(isNew ? 'info' : 'warn', Notable.WAITING_FOR_PEERS, {
        reason,
      });
    }
    const pauseMs = WAIT_PAUSE_MS_MIN + (now - this.#reasonSince) * WAIT_PAUSE_SHARE;
    await this.within(Math.min(pauseMs, WAIT_PAUSE_MS_MAX));
  }

  stop(): void {
    this.#isStopped = true;
    for (const abandon of [...this.#waits]) abandon();
  }
}
