/** Opens a starting member's backend, and builds its store from it. */

import { type MemoryPlan, memoryPlan } from '../../base/memory/index.ts';
import {
  DiskError,
  databaseSizeFields,
  defragmentationFields,
  durationText,
  type LogSink,
} from '../../base/platform/index.ts';
import { MalformedError } from '../../base/stdx/index.ts';
import { type Backend, type ReplaceableBackend, Store, type StoreBuilder } from '../../store/mvcc/index.ts';
import { memoryFields, type PeerNetwork } from '../server/index.ts';
import type { AssemblyPorts, BackendHooks, MemberLimits, MemberSettings } from './inputs.ts';

type Ports<B extends ReplaceableBackend = ReplaceableBackend> = Pick<
  AssemblyPorts<B, PeerNetwork>,
  'clock' | 'sink' | 'image' | 'openBackend'
>;

export async function openStore<B extends ReplaceableBackend>(
  settings: MemberSettings,
  limits: MemberLimits,
  ports: Ports<B>,
  hooks: BackendHooks,
  currentPlan: () => MemoryPlan | undefined,
): Promise<{ readonly backend: B; readonly store: Store }> {
  const { backendPath: path, defragmentAboveBytes = 0, hashSeed } = settings;
  const { clock, sink } = ports;
  let began = clock.now();
  const backend = await ports.openBackend(hooks);
  sink.log('info', 'opened backend db', { path, took: durationText(clock.now() - began) });
  if (defragmentAboveBytes > 0) await defragment(backend, path, defragmentAboveBytes, ports);
  began = clock.now();
  const plan = limits.readMemory && memoryPlan(limits.readMemory());
  const ringBytesNow = plan && (() => (currentPlan() ?? plan).recordCacheBytes);
  const store = new Store(backend, { ...limits, ringBytesNow, hashSeed });
  const onGrowth = plan && warningOfShortMemory(backend, plan, sink);
  const newBuilder = (): StoreBuilder => Object.assign(store.builder(), { onGrowth });
  // The first builder is garbage before the second begins, because there may be memory for only one.
  if (!(await restoreWithImage(store, newBuilder(), ports))) store.restore(newBuilder());
  const took = durationText(clock.now() - began);
  sink.log('info', 'kvstore restored', { 'current-rev': store.revision, took });
  return { backend, store };
}

/** Defragments the backend before anything reads it. A failure leaves it unchanged. */
async function defragment(
  backend: ReplaceableBackend,
  path: string,
  thresholdBytes: number,
  { clock, sink }: Ports,
): Promise<void> {
  const before = backend.size();
  if (before.allocatedBytes - before.inUseBytes < thresholdBytes) {
    sink.log('info', 'Skipping defragmentation', {
      path,
      ...databaseSizeFields(before),
      'bootstrap-defrag-threshold-bytes': thresholdBytes,
    });
    return;
  }
  const began = clock.now();
  try {
    await backend.defragment?.();
  } catch (error) {
    // There may be too little free disk space for the new file, which is no reason not to serve.
    if (!(error instanceof DiskError)) throw error;
    sink.log('warn', 'failed to defragment directory', { path, error: error.message });
    return;
  }
  sink.log('info', 'finished defragmenting directory', {
    path,
    ...defragmentationFields(before, backend.size()),
    took: durationText(clock.now() - began),
  });
}

/** Uses the index image if there is one. Resolves with false if it is bad, which never prevents a start. */
async function restoreWithImage(
  store: Store,
  builder: StoreBuilder,
  { image, sink: log }: Ports,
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
function warningOfShortMemory(backend: Backend, plan: MemoryPlan, log: LogSink): StoreBuilder['onGrowth'] {
  let hasWarned = false;
  return (neededBytes, records) => {
    if (hasWarned || neededBytes <= plan.dataBytes) return;
    hasWarned = true;
    const estimate = neededBytes * Math.max(1, (backend.integrity?.revisionCount() ?? 0) / records);
    log.log(
      'warn',
      'the data needs more memory than this member has; trying to start anyway',
      memoryFields(estimate, plan),
    );
  };
}
