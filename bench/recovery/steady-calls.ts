import { Histogram } from '../../src/clients/bench/index.ts';

/**
 * Makes calls at a fixed rate, whether or not the earlier ones have returned, so that a stall counts in full. Returns the function
 * that ends them and gives their latencies. A call that fails counts with the time until then.
 */
export function steadyCalls(perSecond: number, one: () => Promise<unknown>): () => Promise<Histogram> {
  const latencies = new Histogram();
  const pending = new Set<Promise<void>>();
  const timer = setInterval(() => {
    const began = performance.now();
    const end = (): void => {
      latencies.record(performance.now() - began);
      pending.delete(call);
    };
    const call = one().then(end, end);
    pending.add(call);
  }, 1000 / perSecond);
  return async () => {
    clearInterval(timer);
    await Promise.all(pending);
    return latencies;
  };
}
