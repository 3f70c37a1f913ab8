import { PREFETCH_OBJECTS } from '../limits.ts';

/** Yields each item with its read, in order, while the reads of the next few items are already in progress. */
export function* prefetched<T, R>(
  items: readonly T[],
  read: (item: T) => Promise<R>,
  readsMax = PREFETCH_OBJECTS,
): Generator<readonly [T, Promise<R>]> {
  const reads: Promise<R>[] = [];
  let started = 0;
  for (const item of items) {
    while (reads.length < readsMax && started < items.length) {
      const next = read(items[started++]!);
      // The consumer may stop before it reaches this read.
      next.catch(() => {});
      reads.push(next);
    }
    yield [item, reads.shift()!];
  }
}
