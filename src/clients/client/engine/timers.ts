/** Timers and retries. */
import type { Clock, Timer } from '../../../base/platform/index.ts';
import { onAbort } from '../abort.ts';
import { isTransient } from '../errors.ts';
import { RETRY_MS_MAX, RETRY_MS_MIN } from '../limits.ts';
import type { ClientPorts } from './ports.ts';

const STEPS = 8;

/**
 * A timer that hardly counts the time in which the process is blocked. After a long synchronous task, a plain timer would
 * fire before the event loop has read the response that arrived meanwhile.
 */
export function setPatientTimer(clock: Clock, ms: number, fn: () => void): Timer {
  let timer: Timer | undefined;
  const step = (left: number): void => {
    timer = clock.setTimer(ms / STEPS, left === 1 ? fn : () => step(left - 1));
  };
  if (ms !== Number.POSITIVE_INFINITY) step(STEPS);
  return { cancel: () => timer?.cancel() };
}

/** Resolves after `ms`, or early when the signal is aborted. */
export function sleep(clock: Clock, ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const timer = clock.setTimer(ms, () => {
      unsubscribe();
      resolve();
    });
    const unsubscribe = onAbort(signal, () => {
      timer.cancel();
      resolve();
    });
  });
}

/** The pause before a retry: exponential, with jitter. */
export function backOffMs({ random }: ClientPorts, failures: number): number {
  return Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** failures) * (0.5 + random.float());
}

/**
 * Repeats a request that does no harm when it is applied twice. Rejects when `mayRetry` returns false for an error, or with
 * the signal's reason.
 */
export async function retry<T>(
  ports: ClientPorts,
  signal: AbortSignal,
  request: (failures: number) => Promise<T>,
  mayRetry: (error: unknown) => boolean = isTransient,
): Promise<T> {
  for (let failures = 0; ; failures++) {
    signal.throwIfAborted();
    try {
      return await request(failures);
    } catch (error) {
      signal.throwIfAborted();
      if (!mayRetry(error)) throw error;
    }
    await sleep(ports.clock, backOffMs(ports, failures), signal);
  }
}

/** A pause before a retry, which ends early when the client is closed. */
export function pauseUnlessClosed(
  host: { readonly ports: ClientPorts; readonly closing: AbortSignal },
  ms: number,
  fn: () => void,
): Timer {
  const { clock } = host.ports;
  const cancel = (): void => {
    timer.cancel();
    unsubscribe();
  };
  const end = (): void => {
    cancel();
    fn();
  };
  const timer = clock.setTimer(host.closing.aborted ? 0 : ms, end);
  const unsubscribe = onAbort(host.closing.aborted ? undefined : host.closing, end);
  return { cancel };
}
