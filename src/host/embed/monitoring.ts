/** The member's monitoring: health, metrics and `/debug/vars`, wired to where they are counted. */

import type { Endpoint } from '../../member/api/index.ts';
import {
  CallMetrics,
  conditionEndpoint,
  type DebugVariables,
  debugVarsEndpoint,
  type Exposition,
  HealthCounters,
  healthEndpoints,
  metricsEndpoint,
  raftVariables,
  whyNotReady,
  writeAnonymousMemoryMetrics,
  writeBuildInfo,
  writeConditionMetrics,
  writeHostMetrics,
  writeMemberMetrics,
} from '../../member/api/index.ts';
import { CallCounters } from '../../rpc/transport/index.ts';
import { API_VERSION } from '../../rpc/wire/index.ts';
import { shownCommandLine } from '../config/secrets.ts';
import type { ServerConfig } from '../config/server-config.ts';
import { PUBLIC_SETTINGS } from '../config/shared-settings.ts';
import { gzip } from '../node/gzip.ts';
import { AnonymousMemory } from '../node/runtime/anonymous-memory.ts';
import { fileDescriptorLimit, RuntimeMetrics } from '../node/runtime/runtime-metrics.ts';
import type { InspectionSetup } from './inspection.ts';
import type { OpenMember } from './open-member.ts';

export interface Monitoring {
  /** For the connections of the client port. */
  readonly calls: CallCounters;
  /** Writes the member's own metrics, without those of the process. */
  readonly writeMetrics: (out: Exposition) => void;
  /** Health and metrics. */
  readonly endpoints: readonly Endpoint[];
  /** Further endpoints of the client port. */
  readonly debugEndpoints: readonly Endpoint[];
}

export function openMonitoring(
  open: OpenMember,
  { actions, condition, host, refreshHost, backup, audit, closing }: InspectionSetup,
  config: Pick<ServerConfig, 'hasExtensiveMetrics' | 'featureGates' | 'autoCompaction' | 'sharedSettings'>,
): Monitoring {
  const { hasExtensiveMetrics, featureGates } = config;
  const { member, backend, watchable, network, wal, context, services, watchTimes } = open;
  const calls = new CallCounters(hasExtensiveMetrics);
  const health = new HealthCounters();
  const measured = {
    member,
    actions,
    storage: { backend, wal, watchable },
    network,
    calls: new CallMetrics(calls, services.keys()),
    health,
    traffic: context.traffic,
    logins: context.logins,
    watchTimes,
    version: API_VERSION,
    featureGates,
    hasAutoCompaction: config.autoCompaction !== undefined,
    settings: PUBLIC_SETTINGS.map((flag) => ({ flag, value: config.sharedSettings.get(flag)! })),
  };
  const runtime = new RuntimeMetrics();
  const anonymous = new AnonymousMemory();
  closing.add(() => anonymous.close());
  const writeMetrics = (out: Exposition): void => {
    writeMemberMetrics(out, measured);
    writeBuildInfo(out);
    writeConditionMetrics(out, condition(), member);
    writeHostMetrics(out, host());
    writeAnonymousMemoryMetrics(out, anonymous);
    backup?.writeMetrics(out);
    audit?.writeMetrics(out);
  };
  const metrics = metricsEndpoint(writeMetrics, () => refreshHost().then(() => runtime.text()), gzip);
  return {
    calls,
    writeMetrics,
    endpoints: [
      ...healthEndpoints(context, health, () => whyNotReady(condition())),
      metrics,
      conditionEndpoint(condition),
    ],
    debugEndpoints: [debugVarsEndpoint(() => debugVariables(open))],
  };
}

/** The names under `memstats` are those of Go that mean the same here; the last two are of Node.js. */
function debugVariables({ member }: OpenMember): DebugVariables {
  const { rss, heapUsed, heapTotal, external, arrayBuffers } = process.memoryUsage();
  return {
    cmdline: shownCommandLine([process.argv[1] ?? process.execPath, ...process.argv.slice(2)]),
    file_descriptor_limit: fileDescriptorLimit(),
    memstats: {
      Alloc: heapUsed,
      Sys: rss,
      HeapAlloc: heapUsed,
      HeapInuse: heapUsed,
      HeapSys: heapTotal,
      External: external,
      ArrayBuffers: arrayBuffers,
    },
    'raft.status': raftVariables(member.raftStatus()),
  };
}
