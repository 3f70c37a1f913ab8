/** How long a test waits for something that must happen. Only a failing test waits this long. */
export const WAIT_TIMEOUT_MS = 60_000;

/** Fine enough to aim a kill at a log line. */
const CONDITION_POLL_MS = 2;
/** An attempt that throws or is asynchronous usually sends a request or starts a process. */
const RETRY_MS = 100;

export interface WaitOptions {
  readonly timeoutMs?: number;
  readonly pollMs?: number;
  /** For a condition: describes it when the time is up. A condition must not throw, so an error then ends the wait at once. */
  readonly details?: () => string;
}

export function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/**
 * Repeats `attempt` until it neither throws nor returns `false`, and resolves with its result. When the time is up it
 * rejects, with the last error if there was one. A number as the second argument is the time-out.
 */
export async function eventually<R>(
  attempt: () => R | Promise<R>,
  options: number | WaitOptions = {},
): Promise<R> {
  const {
    timeoutMs = WAIT_TIMEOUT_MS,
    pollMs,
    details,
  }: WaitOptions = typeof options === 'number' ? { timeoutMs: options } : options;
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    let pauseMs = RETRY_MS;
    try {
      const pending = attempt();
      if (pending === false) pauseMs = CONDITION_POLL_MS;
      const result = await pending;
      if (result !== false) return result;
      if (Date.now() > deadline)
        throw new Error(`still false after ${timeoutMs} ms: ${attempt}\n${details?.() ?? ''}`);
    } catch (error) {
      if (details !== undefined || Date.now() > deadline) throw error;
    }
    await sleep(pollMs ?? pauseMs);
  }
}
