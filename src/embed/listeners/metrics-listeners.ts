/** The ports of `--listen-metrics-urls`: health and metrics, for monitoring without access to the client port. */
import type { Server } from 'node:http';
import { createHttpServer } from '../../node/http/http-server.js';
import type { OpenConnections } from '../../node/net/open-connections.js';
import type { ReloadingFiles } from '../../node/tls/reloading-files.js';
import type { LogSink } from '../../platform/index.js';
import type { ServerConfig } from '../config/server-config.js';
import { HeldListeners } from './held-listeners.js';

const WAITING_METRICS = `# HELP etcd_server_has_leader Whether or not a leader exists. 1 is existence, 0 is not.
# TYPE etcd_server_has_leader gauge
etcd_server_has_leader 0
`;

export class MetricsListeners extends HeldListeners {
  #isWaiting = false;

  constructor(
    config: ServerConfig,
    tls: ReloadingFiles | undefined,
    log: LogSink,
    connections: OpenConnections,
  ) {
    super({
      urls: config.listenMetricsUrls,
      reusePort: config.reusePort,
      log,
      tls,
      side: 'client',
      connections,
      note: 'serving metrics',
      maxConcurrentStreams: 1,
      keepalive: { minTimeMs: 0, permitWithoutStream: false, intervalMs: 0, timeoutMs: 0 },
    });
  }

  /** A member that waits for its peers is alive, so a liveness probe must not have it killed. */
  answerWhileWaiting(reason = 'the member has no data and is waiting for its peers'): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    const headers = { 'Content-Type': 'text/plain; charset=utf-8', Connection: 'close' };
    const alive = { status: 200, headers, body: 'ok\n' };
    const waiting = { status: 503, headers, body: `${reason}\n` };
    const metrics = { status: 200, headers, body: WAITING_METRICS };
    const json = { ...headers, 'Content-Type': 'application/json' };
    const health = { status: 503, headers: json, body: '{"health":"false","reason":"RAFT NO LEADER"}' };
    const answers = new Map([
      ['/livez', alive],
      ['/metrics', metrics],
      ['/health', health],
    ]);
    this.answerEarly(createHttpServer(({ path }, respond) => respond(answers.get(path) ?? waiting)));
  }

  /** Serves plain HTTP alone. */
  serveHttp(http: Server): void {
    this.serve({
      options: { services: new Map(), maxRecvMessageBytes: 0, gunzip: () => undefined },
      http,
    });
  }
}
