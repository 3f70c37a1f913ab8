/**
 * The client ports. With `--listen-client-http-urls` those are for HTTP alone, and the others for gRPC alone, so that
 * neither need be recognized.
 */

import type { LogSink } from '../../../base/platform/index.ts';
import { conditionEndpoint, HttpRouter } from '../../../member/api/index.ts';
import type { Condition } from '../../../member/lifecycle/index.ts';
import { CONDITION_PATH } from '../../../rpc/wire/index.ts';
import type { ServerConfig } from '../../config/server-config.ts';
import { isSecure, type MemberUrl } from '../../config/urls.ts';
import type { OpenConnections } from '../../node/net/open-connections.ts';
import type { ReloadingFiles } from '../../node/tls/reloading-files.ts';
import { closingServer } from './closing-server.ts';
import { HeldListeners, type Serving, type Traffic } from './held-listeners.ts';

function trafficOf(config: ServerConfig, url: MemberUrl): Traffic {
  if (config.listenClientHttpUrls.length === 0) return 'grpc+http';
  return config.listenClientHttpUrls.includes(url) ? 'http' : 'grpc';
}

export class ClientListeners extends HeldListeners {
  readonly #config: ServerConfig;
  readonly #log: LogSink;

  /** `condition` is served until the member is. A standby has none, because it serves as soon as it listens. */
  constructor(
    config: ServerConfig,
    tls: ReloadingFiles | undefined,
    log: LogSink,
    connections: OpenConnections,
    condition: (() => Condition) | undefined,
  ) {
    const pings = { intervalMs: config.keepaliveIntervalMs, timeoutMs: config.keepaliveTimeoutMs };
    super({
      urls: [...config.listenClientUrls, ...config.listenClientHttpUrls],
      trafficOf: (url) => trafficOf(config, url),
      reusePort: config.reusePort,
      log,
      tls,
      answersAllByHttp2: true,
      side: 'client',
      connections,
      unheld: condition && {
        path: CONDITION_PATH,
        http: closingServer(new HttpRouter(config, [conditionEndpoint(condition)])),
      },
      note: 'listening for clients',
      maxConcurrentStreams: config.maxConcurrentStreams,
      keepalive: { ...pings, minTimeMs: config.keepaliveMinTimeMs, permitWithoutStream: false },
      // etcd serves such a port with Go's HTTP server, which disconnects nobody because of pings.
      keepaliveBesideHttp: { ...pings, minTimeMs: 0, permitWithoutStream: true, toleratesSilence: true },
    });
    this.#config = config;
    this.#log = log;
  }

  override serve(serving: Serving): void {
    super.serve(serving);
    for (const url of [...this.#config.listenClientUrls, ...this.#config.listenClientHttpUrls]) {
      const message = isSecure(url)
        ? 'serving client traffic securely'
        : 'serving client traffic insecurely; this is strongly discouraged!';
      this.#log.log('info', message, {
        traffic: trafficOf(this.#config, url),
        address: this.boundAddress(url),
      });
    }
  }
}
