/** Observes and starts V8's garbage collections. */
import { constants, PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Calls `listener` soon after each collection of the whole heap. */
export function onMajorCollection(listener: () => void): void {
  const observer = new PerformanceObserver((list) => {
    const entries = list.getEntries() as readonly { readonly detail?: { readonly kind?: number } }[];
    if (entries.some(({ detail }) => detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR)) listener();
  });
  observer.observe({ entryTypes: ['gc'] });
}

/** Returns V8's function that collects at once. */
export function exposeGc(): (options?: object) => void {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc');
}
