/** The ports of `--listen-metrics-urls`: health and metrics, for monitoring without access to the client port. */

import type { LogSink } from '../../../base/platform/index.ts';
import { type HostFacts, HttpRouter, notServingEndpoints } from '../../../member/api/index.ts';
import type { Condition } from '../../../member/lifecycle/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { gzip } from '../../node/gzip.ts';
import type { OpenConnections } from '../../node/net/open-connections.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { closingServer } from './closing-server.ts';
import { HeldListeners } from './held-listeners.ts';

export class MetricsListeners extends HeldListeners {
  /** The ports answer from `condition` until {@link serveHttp}. A standby has none. */
  constructor(
    config: ServerConfig,
    tls: ReloadingFiles | undefined,
    log: LogSink,
    connections: OpenConnections,
    condition: (() => Condition) | undefined,
    host?: () => HostFacts,
  ) {
    super({
      urls: config.listenMetricsUrls,
      reusePort: config.reusePort,
      log,
      tls,
      side: 'client',
      connections,
      isForProbes: true,
      note: 'serving metrics',
      maxConcurrentStreams: 1,
      keepalive: { minTimeMs: 0, permitWithoutStream: false, intervalMs: 0, timeoutMs: 0 },
    });
    if (condition !== undefined)
      this.respondEarly(closingServer(new HttpRouter(undefined, notServingEndpoints(condition, gzip, host))));
  }
}
