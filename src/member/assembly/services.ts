/** etcd's gRPC services on one member. */
import type { Random } from '../../base/platform/index.ts';
import type { ServiceTable } from '../../rpc/transport/index.ts';
import type { ReplaceableBackend, WatchableStore } from '../../store/mvcc/index.ts';
import {
  type ApiContext,
  authService,
  clusterService,
  type Digest,
  electionService,
  healthService,
  kvService,
  leaseService,
  lockService,
  maintenanceService,
  rateLimited,
  snapshotService,
  type WatchTimes,
  watchService,
} from '../api/index.ts';
import type { MemberSettings } from './inputs.ts';

export interface ServiceParts {
  readonly context: ApiContext;
  readonly backend: ReplaceableBackend;
  readonly watchable: WatchableStore;
  readonly watchTimes: WatchTimes;
  readonly random: Random;
  readonly newSha256: ((fileBytes: number) => Digest) | undefined;
}

export function servicesOf(settings: MemberSettings, parts: ServiceParts): ServiceTable {
  const { context, backend, watchable, watchTimes: times, random, newSha256 } = parts;
  const { rateLimits } = settings;
  const kv = kvService(context);
  return new Map([
    ...(rateLimits === undefined ? kv : rateLimited(context, kv, rateLimits)),
    ...leaseService(context),
    ...watchService(context, watchable, { clock: context.member.clock, random, config: settings, times }),
    ...clusterService(context),
    ...authService(context),
    ...lockService(context, watchable),
    ...electionService(context, watchable),
    ...maintenanceService(context, {
      path: settings.backendPath,
      size: () => backend.size(),
      snapshot: () => backend.snapshot(),
    }),
    ...(newSha256 === undefined ? [] : snapshotService(context, { backend, newSha256 })),
    ...healthService(context),
  ]);
}
