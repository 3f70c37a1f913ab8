/** Decides whether a failed request to a bucket is repeated, and after what pause. */
import { setTimeout as sleep } from 'node:timers/promises';

export interface RetryOptions {
  /** Whether to wait for the end of an outage, which is the default. A member does not, because it tries again itself. */
  readonly isPatient?: boolean;
  /** Called before each pause of a patient request. */
  readonly onRetry?: (message: string) => void;
}

export interface Timing {
  /** Milliseconds on a clock that never steps. */
  now(): number;
  /** Rejects when the signal is aborted. */
  pause(ms: number, signal: AbortSignal): Promise<void>;
}

export const REAL_TIMING: Timing = {
  now: () => performance.now(),
  pause: (ms, signal) => sleep(ms, undefined, { signal }),
};

/** A restore that gives up starts again from nothing, so it waits longer than a bucket needs to scale up or restart. */
const WAIT_MS = 100_000;

/** If the bucket has never worked, the settings are more likely to be wrong than the bucket to be down. */
const FIRST_CONTACT_MS = 2000;

/** The longest pause before each retry. The last one is repeated. */
const PATIENT_PAUSES_MS = [200, 400, 800, 1600, 3200, 5000];

/** The second pause outlasts the limit of R2 and Google, which is one write a second to one name. */
const BRIEF_PAUSES_MS = [200, 1800];
const BRIEF_ATTEMPTS = BRIEF_PAUSES_MS.length + 1;

/** The retries of one request. */
export class Retries {
  readonly #options: RetryOptions;
  readonly #timing: Timing;
  readonly #beganAt: number;
  #failedAt: number | undefined;
  #attempts = 0;

  constructor(options: RetryOptions, timing: Timing) {
    this.#options = options;
    this.#timing = timing;
    this.#beganAt = timing.now();
  }

  /**
   * Returns the pause before the next attempt, or undefined if there is none. `isOutage` is false if the settings may
   * be wrong.
   */
  pauseAfter(problem: string, isOutage: boolean): number | undefined {
    const { isPatient = true, onRetry } = this.#options;
    const now = this.#timing.now();
    this.#failedAt ??= now;
    this.#attempts++;
    if (!isOutage && this.#attempts >= BRIEF_ATTEMPTS && now - this.#beganAt >= FIRST_CONTACT_MS)
      return undefined;
    const attemptsMax = configuredAttempts() ?? (isPatient ? undefined : BRIEF_ATTEMPTS);
    const isOver =
      attemptsMax === undefined ? now - this.#failedAt >= WAIT_MS : this.#attempts >= attemptsMax;
    if (isOver) return undefined;
    if (isPatient && isOutage) {
      const limit =
        attemptsMax === undefined ? `${WAIT_MS / 1000} s` : `${attemptsMax} attempts (AWS_MAX_ATTEMPTS)`;
      onRetry?.(`${problem}; trying again, for up to ${limit}`);
    }
    const pauses = isPatient ? PATIENT_PAUSES_MS : BRIEF_PAUSES_MS;
    // Half of the pause is random, so that requests that failed together do not return together.
    return ((pauses[this.#attempts - 1] ?? pauses.at(-1)!) * (1 + Math.random())) / 2;
  }
}

function configuredAttempts(): number | undefined {
  const attempts = Number(process.env['AWS_MAX_ATTEMPTS']);
  return Number.isInteger(attempts) && attempts > 0 ? attempts : undefined;
}
