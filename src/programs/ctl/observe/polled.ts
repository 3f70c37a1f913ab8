import { setTimeout as sleep } from 'node:timers/promises';

/** An observation waits this long for anything that failed the last time, or that it can do without. */
export const BRIEF_WAIT_MS = 100;
/** Each authentication request that fails costs a member a password check and a line in its log. */
export const DENIED_RETRY_MS = 3000;

/** A fact that is read again and again, with at most one request in flight. */
export class Polled<T> {
  value: T | undefined;
  #pending: Promise<void> | undefined;
  #beganAt = Number.NEGATIVE_INFINITY;

  /** Starts a reading unless one began within `periodMs`, and waits for it for at most `waitMs`. */
  async refresh(read: () => Promise<T | undefined>, waitMs?: number, periodMs = 0): Promise<T | undefined> {
    if (this.#pending === undefined && performance.now() - this.#beganAt >= periodMs) {
      this.#beganAt = performance.now();
      this.#pending = read()
        .then((value) => {
          this.value = value;
        })
        .finally(() => {
          this.#pending = undefined;
        });
    }
    await Promise.race([this.#pending, ...(waitMs === undefined ? [] : [sleep(waitMs)])]);
    return this.value;
  }
}
