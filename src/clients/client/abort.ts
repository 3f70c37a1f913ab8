/** Reactions to an `AbortSignal`. All of them share one listener, because Node.js reports a leak at the eleventh. */

interface Reactions {
  readonly all: Set<{ readonly run: () => void }>;
  readonly listener: () => void;
}

const bySignal = new WeakMap<AbortSignal, Reactions>();

const nothing = (): void => {};

/** Calls `run` when the signal is aborted, or at once if it is already. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal | undefined, run: () => void): () => void {
  if (signal === undefined) return nothing;
  if (signal.aborted) {
    run();
    return nothing;
  }
  const { all, listener } = bySignal.get(signal) ?? subscribe(signal);
  const reaction = { run };
  all.add(reaction);
  return () => {
    if (!all.delete(reaction) || all.size > 0) return;
    bySignal.delete(signal);
    signal.removeEventListener('abort', listener);
  };
}

function subscribe(signal: AbortSignal): Reactions {
  const all: Reactions['all'] = new Set();
  const listener = (): void => {
    for (const reaction of all) reaction.run();
    all.clear();
  };
  signal.addEventListener('abort', listener, { once: true });
  bySignal.set(signal, { all, listener });
  return { all, listener };
}

/** Settles like `work`, or rejects with the signal's reason if that comes first. The work itself continues. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  return new Promise((resolve, reject) => {
    const unsubscribe = onAbort(signal, () => reject(signal?.reason));
    work.then(resolve, reject).finally(unsubscribe);
  });
}

/** Makes `return()` call `stop` first. Without that, it would wait until the generator has produced its next value. */
export function interruptible<T>(
  generator: AsyncGenerator<T, void>,
  stop: () => void,
): AsyncGenerator<T, void> {
  const finish = generator.return.bind(generator);
  generator.return = (value) => {
    stop();
    return finish(value);
  };
  return generator;
}
