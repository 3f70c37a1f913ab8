/** Builds a starting member's store from its backend. */

import { DiskError, durationText, type LogSink } from '../../base/platform/index.js';
import { MalformedError } from '../../base/stdx/index.js';
import { dataBytesMax, memoryFields } from '../../member/server/index.js';
import { type Backend, Store, type StoreBuilder } from '../../store/mvcc/index.js';
import type { IndexImageFile } from '../../store/storage/index.js';
import { serverClock } from '../node/clock.js';
import { systemRandom } from '../node/random.js';
import { cacheBytes, memoryBytes } from '../node/runtime/memory-limit.js';

/** Records kept in memory beside the backend's pages, which the system caches too. */
const RING_BYTES = 64 * 1024 * 1024;

/** Uses the index image if it is valid. A bad image never prevents a start. */
export async function restoreStore(
  backend: Backend,
  image: IndexImageFile | undefined,
  log: LogSink,
): Promise<Store> {
  const began = serverClock.now();
  const memory = memoryBytes();
  const store = new Store(backend, {
    ringBytes: cacheBytes(RING_BYTES, 2, memory),
    ringBytesBeside: (indexBytes) => cacheBytes(RING_BYTES, 2, memory - indexBytes),
    hashSeed: Math.floor(systemRandom.float() * 2 ** 32),
  });
  const onGrowth = warningOfShortMemory(backend, memory, log);
  const newBuilder = (): StoreBuilder => Object.assign(store.builder(), { onGrowth });
  // The first builder is garbage before the second begins, because there may be memory for only one.
  if (!(await restoreWithImage(store, newBuilder(), image, log))) store.restore(newBuilder());
  const took = durationText(serverClock.now() - began);
  log.log('info', 'kvstore restored', { 'current-rev': store.revision, took });
  return store;
}

/** Resolves with false if the image cannot be used. */
async function restoreWithImage(
  store: Store,
  builder: StoreBuilder,
  image: IndexImageFile | undefined,
  log: LogSink,
): Promise<boolean> {
  let isImaged = false;
  try {
    await image?.read((chunk) => {
      isImaged = true;
      builder.addImage(chunk);
    });
    store.restore(builder);
    return true;
  } catch (error) {
    if (!isImaged && !(error instanceof MalformedError || error instanceof DiskError)) throw error;
    log.log('info', 'the image of the index is of no use', { reason: (error as Error).message });
    return false;
  }
}

/** Warns while the index is still being built, because the kernel may kill the member before it is complete. */
function warningOfShortMemory(backend: Backend, memory: number, log: LogSink): StoreBuilder['onGrowth'] {
  let hasWarned = false;
  return (neededBytes, records) => {
    if (hasWarned || neededBytes <= dataBytesMax(memory)) return;
    hasWarned = true;
    const estimate = neededBytes * Math.max(1, (backend.integrity?.revisionCount() ?? 0) / records);
    log.log(
      'warn',
      'the data needs more memory than this member has; trying to start anyway',
      memoryFields(estimate, memory),
    );
  };
}
