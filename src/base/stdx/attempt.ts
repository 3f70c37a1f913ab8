/**
 * Lets synchronous code find out that a read would wait for the disk, so that it can wait without the thread
 * (docs/decisions/0027-cold-pages.md).
 *
 * Within {@link attempt}, such a read starts a load and throws. The work must therefore change nothing before a read that it
 * could not do twice. Outside of an attempt, every read simply waits.
 */

/** Resolves when it is worth repeating the work, and never rejects. Undefined if nothing was missing. */
export type Loading = Promise<void> | undefined;

const INTERRUPTION = new Error('a read was interrupted outside of an attempt');

let isInAttempt = false;
let awaited: Loading;

/** Returns undefined if `work` has run to its end. */
export function attempt(work: () => void): Loading {
  const wasInAttempt = isInAttempt;
  isInAttempt = true;
  try {
    work();
    return undefined;
  } catch (error) {
    if (error !== INTERRUPTION) throw error;
    return awaited;
  } finally {
    isInAttempt = wasInAttempt;
  }
}

/** Repeats `work` until it has run to its end. */
export async function whenLoaded<T>(work: () => T): Promise<T> {
  for (;;) {
    let result!: T;
    const loading = attempt(() => {
      result = work();
    });
    if (loading === undefined) return result;
    await loading;
  }
}

/** True if a read may call {@link interruptFor}. */
export function isAttempting(): boolean {
  return isInAttempt;
}

export function interruptFor(load: Promise<void>): never {
  awaited = load;
  throw INTERRUPTION;
}
